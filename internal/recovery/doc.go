// Package recovery finds the code that compensates for a lost publish.
//
// # Algorithm
//
// It matches loops and their callees against these patterns:
//
//   - A relay reads the rows of an outbox table and marks or deletes them.
//   - A forwarder scans a table, sends the rows and marks them. A table that other
//     code only appends to is then an outbox, whatever its name.
//   - A poller reads many rows of a table, publishes each and then marks it.
//   - A sweeper runs on a timer and passes rows to code that a handler also runs.
//   - A refiller reads rows and sends them on an in-process channel.
//
// A rule then asks whether one of them would find the row that a given write
// leaves. The constants that the write assigns are
// compared with those in the query's condition. The package also recognizes
// non-persistent messages whose subscribers only display them, which need no
// recovery.
//
// # Soundness
//
// Recovery is over-approximated within the analyzed code. Tables are matched by
// name, an unresolved condition is assumed to select the row, and an unresolved
// topic is assumed to match.
// Recovery in another module, or by change data capture, is not seen.
package recovery
