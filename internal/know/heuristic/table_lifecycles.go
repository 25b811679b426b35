package heuristic

// This file holds the usual names of the states of payments, orders and pieces of work. The rules
// match whole names, because a qualifier can change the stage, as in refund_pending.

// A Stage is a step in the life of a row, under any of its usual names.
type Stage uint8

// The stages.
const (
	UnknownStage Stage = iota
	StageWaiting
	StageRunning
	StageFailed
	StageExpired
	StageCancelled
	StageConfirmed
	StagePaid
	StageSucceeded
	StageShipped
	StageDelivered
	StageCompleted
	StageRefunded
	// StageAlternating is a state that a row can leave and enter again, such as active.
	StageAlternating
)

func stage(id, names, example, counterexample string) *Rule {
	return define(id+"-stage", Rule{fold: Normalize, match: patterns{exact(names)}, examples: example, counterexamples: counterexample})
}

var stages = [...]*Rule{
	StageWaiting: stage("waiting", `pending queued waiting new created initiated reserved unpaid pendingpayment paymentpending
		awaitingpayment waitingpayment`, "PENDING awaiting_payment", "refund_pending"),
	StageRunning:     stage("running", "processing running inprogress started", "in_progress", "processed"),
	StageFailed:      stage("failed", "failed fail failure declined denied deny paymentfailed", "FAILED", "refund_failed"),
	StageExpired:     stage("expired", "expired expire", "expired", "expiring"),
	StageCancelled:   stage("cancelled", "cancelled canceled", "canceled", "cancel_requested"),
	StageConfirmed:   stage("confirmed", "confirmed", "CONFIRMED", "unconfirmed"),
	StagePaid:        stage("paid", "paid captured paymentcaptured settled settlement", "paid", "partially_paid"),
	StageSucceeded:   stage("succeeded", "succeeded success successful", "SUCCESS", "partial_success"),
	StageShipped:     stage("shipped", "shipped", "shipped", "ready_to_ship"),
	StageDelivered:   stage("delivered", "delivered fulfilled", "delivered", "undelivered"),
	StageCompleted:   stage("completed", "completed complete done finished", "DONE", "payment_completed"),
	StageRefunded:    stage("refunded", "refunded refund partiallyrefunded partialrefund chargeback", "refunded", "refund_pending"),
	StageAlternating: stage("alternating", "active inactive suspended paused pastdue trialing idle online offline", "past_due", "activated"),
}

// StageOf returns the stage that the name of a state suggests.
func StageOf(state string) Stage {
	for i, r := range stages {
		if r != nil && r.Matches(state) {
			return Stage(i)
		}
	}
	return UnknownStage
}
