// Package worker finds the functions that take their work from a table.
//
// Such work has three parts: the query that selects a row, the work itself, and the write after
// which the query no longer selects the row. That write, the mark, is the acknowledgement.
// A [Worker] holds the three. Package recovery selects relays, forwarders, pollers and sweepers
// from these records, and package handlers selects the workers of job queues.
//
// # Algorithm
//
// Each database call becomes a [Statement], once for every caller that completes its SQL text.
// From each statement that returns rows, one search climbs the call graph. A function on the way
// is a worker if it gets the rows of a scan, or adds a send or a write of the same table.
// Neither the name of the table nor its other readers matter.
//
// # Soundness
//
// A record proves nothing: its users check the order of its parts, and what follows a failure.
// Without SQL text, a table is identified by its entity or its store. The climb from one statement
// is bounded, and does not follow rows through channels.
package worker
