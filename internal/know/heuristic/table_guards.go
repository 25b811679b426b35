package heuristic

// This file holds the rules about guards, callbacks and goroutines.

// ReferenceColumn recognizes a reference to a row.
var ReferenceColumn = define("reference-column", Rule{
	fold:     NormalizeColumn,
	match:    patterns{suffix("id")},
	except:   patterns{lastWord("paid unpaid prepaid valid invalid void")},
	examples: "_id OrderID userid spa_id", counterexamples: "status amount_paid IsValid",
})

// PrimaryKeyColumn recognizes a primary key.
var PrimaryKeyColumn = define("primary-key-column", Rule{
	fold:     NormalizeColumn,
	match:    patterns{exact("id")},
	examples: "_id ID", counterexamples: "order_id",
})

// WorkerPoolCall recognizes a call that passes work to a pool of goroutines.
var WorkerPoolCall = define("worker-pool-call", Rule{
	match:    patterns{suffix(".Go .Submit")},
	examples: "group.Go pool.Submit", counterexamples: "form.SubmitAll",
})

// GoroutineCall recognizes a call that runs its argument in a new goroutine.
var GoroutineCall = define("goroutine-call", Rule{
	match:    patterns{suffix(".Go .TryGo")},
	examples: "group.TryGo", counterexamples: "retry.Do",
})

// WaitCall recognizes a call that waits for goroutines.
var WaitCall = define("wait-call", Rule{
	match:    patterns{suffix(".Wait")},
	examples: "wg.Wait", counterexamples: "db.WaitReady",
})

// CallbackRunner recognizes a function that runs its callback instead of storing it.
var CallbackRunner = define("callback-runner", Rule{
	fold: Unqualified,
	match: patterns{prefix(`Do Go Retry Run Submit Each ForEach Map Once Exec With Wrap In Try Execute Call
		Invoke Trace Measure Walk Range Poll Wait`)},
	examples: "retry.Do WithLock", counterexamples: "router.Post",
})

// StateTimeColumn recognizes, among the columns that are named like a state, the time at
// which the state was reached.
var StateTimeColumn = define("state-time-column", Rule{
	fold:     NormalizeColumn,
	match:    patterns{suffix("at")},
	examples: "paid_at ClosedAt", counterexamples: "status",
})
