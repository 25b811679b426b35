// Deliverylint finds Go code where a crash, retry or delay can lose a message,
// apply it twice, or let it overwrite newer state.
//
// Usage:
//
//	deliverylint [command] [flags] [packages]
//	go vet -vettool=$(which deliverylint) ./...
//
// Run "deliverylint help" for an overview, and "deliverylint explain" for
// the rules. The full reference is at
// https://github.com/deliverylint/deliverylint/blob/main/docs/reference/commands.md.
package main
