// Package settle says what an event means for the message that is being handled.
//
// To settle a message is to tell its sender what to do with it: forget it, deliver it again, or give it up.
// Code does that by a call such as m.Ack(), an HTTP status, a returned constant, or by taking the next
// message of a stream whose offsets are cumulative.
//
// The evaluator of package outcome reports the events on a path, and this package turns each into marks.
// It knows nothing of handlers but their [Mode], so that their discovery can use it too. Package settlement
// draws the conclusion from all paths.
package settle
