// Package producer determines whether the broker confirms each publish, and by which
// key it orders the message.
//
// # Algorithm
//
// Lowering records the expressions that create clients, with their options, and
// traces the receiver of each publish to them. [Find] links the two. If a receiver
// cannot be traced, as with dependency injection, it may be any client of its kind in
// the same binary. The clients section of the catalog gives options their meaning,
// and names the methods that enable, read and flush confirmations.
//
// [Index.CheckAlwaysSends] examines the program's own code around a client; see drops.go.
// [Index.CheckAlwaysStores] does so for the code above a client that a wired outbox wraps.
//
// # Soundness
//
// The analysis is flow-insensitive: a call that enables or reads confirmations counts
// wherever it is, provided that it may have the same receiver. All clients that one
// expression creates are treated as one. A fault needs constant options, and
// [Confirmed] needs every option that could prevent it to be known. Whether the
// program acts on a confirmation that it has read is left to the rules.
package producer
