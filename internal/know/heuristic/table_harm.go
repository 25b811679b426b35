package heuristic

// This file holds the rules that rank findings. None of them changes a verdict.

// ValuableName recognizes work on money or stock.
var ValuableName = define("valuable-name", Rule{
	match: patterns{word(`payment pay paid refund balance wallet credit debit charge billing invoice deposit withdraw withdrawal
		transfer ledger payout settle settlement topup fund purchase checkout subscription order stock inventory inventories
		reserve reservation booking saga trade amount price`)},
	examples: "SettleInvoice wallets", counterexamples: "payload border",
})

// OptionalWorkName recognizes work that a service can usually do without.
var OptionalWorkName = define("optional-work-name", Rule{
	match: patterns{word(`notify notification notif notice email mail sms alert reminder digest log audit history progress metric
		stat statistic analytic telemetry trace span cache cached invalidate refresh reindex index search presence heartbeat
		online ping websocket ws broadcast activity unread snapshot summary thumbnail seed seeder fixture`)},
	examples: "s.notifyOwner audit_logs", counterexamples: "Login status",
})

// PeriodicWorkName recognizes a job whose next run makes up for a failed one.
var PeriodicWorkName = define("periodic-work-name", Rule{
	match: patterns{word(`sync poll poller sweep sweeper cron scheduler scheduled periodic daily weekly hourly flush reconcile
		reconciliation scan tick cleanup monitor`)},
	examples: "SyncAccounts cron", counterexamples: "async Ticket",
})
