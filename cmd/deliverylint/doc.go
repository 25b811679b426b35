// Deliverylint finds Go code where a crash, retry or delay can lose a message,
// apply it twice, or let it overwrite newer state.
//
// Usage:
//
//	deliverylint [command] [flags] [packages]
//	go vet -vettool=$(which deliverylint) ./...
//
// Run "deliverylint help" for an overview, and "deliverylint explain" for
// the rules. The full reference is docs/reference/commands.md in the repository.
package main
