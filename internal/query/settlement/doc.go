// Package settlement answers one question: if this call fails, does the message come again?
//
// It evaluates the handler under that assumption with package outcome. Package settle says what each
// event on a path means for the message, and a [Settlement] sums up the paths. Most callers need only
// its [Fate]. A message is said to come again only if all paths were followed; guesses never show that.
//
// The files follow the steps:
//
//	fate.go          reduces a settlement to a fate, for one route or for all
//	reaction.go      sums up the fates for all work of a handler
//	settlement.go    finds the function that settles the message, and reuses earlier results
//	evaluation.go    runs the evaluator, and sums up the endings of its paths
//	delivery.go      follows one path, and says whether its ending acknowledges the message
//	modes.go         says what a library or dispatcher does when the handler returns
//	results.go       reads a status, or a list of failures, from the handler's result
//	outages.go       tells an outage from the errors that a handler drops on purpose
//	contextends.go   asks the same for a timeout and a shutdown
//	attempts.go      recognizes a loop that retries in place
//	compensation.go  guesses whether other work makes up for the failure
//	work.go          tells the work of a message from logs and records
package settlement
