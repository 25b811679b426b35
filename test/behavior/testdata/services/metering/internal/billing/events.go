package billing

const TopicInvoiceFinalized = "metering.invoice_finalized"

type UsageReported struct {
	EventID  string `json:"event_id"`
	TenantID string `json:"tenant_id"`
	Units    int64  `json:"units"`
}

type CreditPurchased struct {
	EventID  string `json:"event_id"`
	TenantID string `json:"tenant_id"`
	Cents    int64  `json:"cents"`
}

type PlanChanged struct {
	EventID  string `json:"event_id"`
	TenantID string `json:"tenant_id"`
	Plan     string `json:"plan"`
	Version  int64  `json:"version"`
}
