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

// PaymentEntity recognizes a row that stands for one payment by a customer. A payout or a transfer is
// none, because a bank can return it after it is paid.
var PaymentEntity = define("payment-entity", Rule{
	match:    patterns{lastWord("payment transaction charge invoice donation topup paymentintent paymentorder")},
	examples: "payments BookingPayment", counterexamples: "payment_methods payouts",
})

// OrderEntity recognizes a row that is paid and fulfilled once.
var OrderEntity = define("order-entity", Rule{
	match:    patterns{lastWord("order booking reservation purchase")},
	examples: "orders InstallationBooking", counterexamples: "order_items subscriptions",
})

// WorkEntity recognizes a row for which a worker does one piece of work.
var WorkEntity = define("work-entity", Rule{
	match:    patterns{lastWord("job task execution upload export video")},
	examples: "jobs ContentTask", counterexamples: "monitors job_types",
})

// RecurrenceColumn recognizes a column that shows that the work of a row is done again and again.
var RecurrenceColumn = define("recurrence-column", Rule{
	match:    patterns{word("cron schedule interval nextrun lastrun recurr* repeat* renew*")},
	examples: "cron_expr NextRunAt", counterexamples: "scheduled_at attempts",
})

// BackwardStep recognizes an event that takes a row back to an earlier stage.
var BackwardStep = define("backward-step", Rule{
	match:    patterns{word("revers* restor* reinstat* renew* resubscri* reopen* disput* rerun reprocess*")},
	examples: "handleRefundReversed DID_FAIL_TO_RENEW", counterexamples: "handlePaymentFailed",
})

// OwnStateColumn recognizes the state of the row itself, and PaymentStateColumn that of its payment.
var (
	OwnStateColumn = define("own-state-column", Rule{
		fold:     NormalizeColumn,
		match:    patterns{exact("status state orderstatus bookingstatus jobstatus taskstatus")},
		examples: "status OrderStatus", counterexamples: "sync_status",
	})
	PaymentStateColumn = define("payment-state-column", Rule{
		fold:     NormalizeColumn,
		match:    patterns{exact("paymentstatus paymentstate paystatus transactionstatus")},
		examples: "payment_status", counterexamples: "last_payment_status",
	})
)
