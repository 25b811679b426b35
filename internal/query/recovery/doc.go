// Package recovery finds the code that compensates for a lost publish.
//
// # Algorithm
//
// Package worker finds the functions that take rows from a table. Four kinds are selected from them:
//
//   - A relay delivers the waiting rows of an outbox and marks or deletes them. On another
//     table of messages, it is recognized by its bookkeeping.
//   - A forwarder scans a table, sends the rows and marks them. A table that other
//     code only appends to is then an outbox, whatever its name.
//   - A poller reads rows of a table and publishes each, until it or other code moves the row on.
//   - A sweeper runs on a timer and passes rows to code that a handler also runs.
//
// A rule then asks whether one of them would find the row that a given write leaves:
// see [Index.Polling] and [Index.Sweeping]. The constants that the
// write assigns are compared with those in the query's condition. The answer is a reason,
// which is safe only if the row meets every comparison and stays selected after a failure.
// [Index.CatchingUp] asks the same for work that a consumer loses.
// The package also recognizes non-persistent messages
// whose subscribers only display them, which need no recovery.
//
// Each must be started ([Index.IsStarted]), run again and again, and mark a row only after a successful publish
// ([Steps.Marking]). That check asks package outcome whether the mark, or the commit of an earlier
// mark, follows a failure. If it never does, the work is retried: see [Index.Repeating]. The result has a
// [FaultSet], which also holds the faults that only a comparison of two revisions reports.
//
// For a generated outbox, [Index.Unsent] follows the calls of its entry points instead; see generated.go.
//
// [Index.Mailboxes] lists the outbox and inbox tables, and [Index.RetryPolicy] matches the
// options that limit redelivery with a handler's subscription. Before either concludes
// that something is absent, it searches the other files of the repository.
//
// # Soundness
//
// Recovery is over-approximated within the analyzed code. Tables are matched by
// name, and an unresolved topic is assumed to match. An unresolved condition makes the
// answer unknown.
// A poller or relay in a command of its own is assumed to be run regularly. Without a schema,
// each column but a due time is assumed to have a default.
// Recovery in another module, or by change data capture, is not seen.
package recovery
