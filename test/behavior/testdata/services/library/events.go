package main

import "time"

const TopicLoanReturned = "library.loan_returned"

type LoanOverdue struct {
	PatronID string `json:"patron_id"`
	Days     int64  `json:"days"`
}

type CopiesAcquired struct {
	EventID string `json:"-"`
	Isbn    string `json:"isbn"`
	Copies  int64  `json:"copies"`
}

type ContactChanged struct {
	PatronID  string    `json:"patron_id"`
	Email     string    `json:"email"`
	ChangedAt time.Time `json:"changed_at"`
}
