package heuristic

// This file holds the rules about guards, callbacks and goroutines.

// ReferenceColumn recognizes a reference to a row.
var ReferenceColumn = define(Rule{
	ID: "reference-column", Subject: Column, Label: "a reference to a row",
	fold:     NormalizeColumn,
	match:    patterns{suffix("id")},
	examples: "_id OrderID", counterexamples: "status",
})

// PrimaryKeyColumn recognizes a primary key.
var PrimaryKeyColumn = define(Rule{
	ID: "primary-key-column", Subject: Column, Label: "a primary key",
	fold:     NormalizeColumn,
	match:    patterns{exact("id")},
	examples: "_id ID", counterexamples: "order_id",
})

// WorkerPoolCall recognizes a call that passes work to a pool of goroutines.
var WorkerPoolCall = define(Rule{
	ID: "worker-pool-call", Subject: Function, Label: "a call that passes work to a pool of goroutines",
	match:    patterns{suffix(".Go .Submit")},
	examples: "group.Go pool.Submit", counterexamples: "form.SubmitAll",
})

// GoroutineCall recognizes a call that runs its argument in a new goroutine.
var GoroutineCall = define(Rule{
	ID: "goroutine-call", Subject: Function, Label: "a call that runs its argument in a new goroutine",
	match:    patterns{suffix(".Go .TryGo"), exact("time.AfterFunc")},
	examples: "group.TryGo time.AfterFunc", counterexamples: "retry.Do",
})

// WaitCall recognizes a call that waits for goroutines.
var WaitCall = define(Rule{
	ID: "wait-call", Subject: Function, Label: "a call that waits for goroutines",
	match:    patterns{suffix(".Wait")},
	examples: "wg.Wait", counterexamples: "db.WaitReady",
})

// CallbackRunner recognizes a function that runs its callback instead of storing it.
var CallbackRunner = define(Rule{
	ID: "callback-runner", Subject: Function, Label: "a function that runs its callback instead of storing it",
	fold: unqualified,
	match: patterns{prefix(`Do Go Retry Run Submit Each ForEach Map Once Exec With Wrap In Try Execute Call
		Invoke Trace Measure Walk Range Poll Wait`)},
	examples: "retry.Do WithLock", counterexamples: "router.Post",
})

// StateTimeColumn recognizes, among the columns that are named like a state, the time at
// which the state was reached.
var StateTimeColumn = define(Rule{
	ID: "state-time-column", Subject: Column, Label: "the time at which a state was reached",
	fold:     NormalizeColumn,
	match:    patterns{suffix("at")},
	examples: "paid_at ClosedAt", counterexamples: "status",
})
