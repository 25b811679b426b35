package main

const TopicPaymentCaptured = "wallet.payment_captured"

type DepositSettled struct {
	EventID   string `json:"event_id"`
	AccountID string `json:"account_id"`
	Amount    int64  `json:"amount"`
}

type PurchaseCleared struct {
	EventID   string `json:"event_id"`
	AccountID string `json:"account_id"`
	Total     int64  `json:"total"`
}

type ProfileUpdated struct {
	EventID   string `json:"event_id"`
	AccountID string `json:"account_id"`
	Name      string `json:"name"`
	Version   int64  `json:"version"`
}
