package catalog

import "strings"

// This file holds the properties of whole brokers and libraries, which no single
// function entry can state.

// DetectsWriteConflicts reports whether the store of e aborts one of two transactions
// that read and then update the same record, even without a lock.
func (e *Entry) DetectsWriteConflicts() bool { return conflictDetectors.Has(e.Library) }

// WatermillTransport returns the broker for which the function with the given symbol
// creates a Watermill subscriber, or "".
func WatermillTransport(symbol string) string {
	rest, ok := strings.CutPrefix(symbol, "github.com/ThreeDotsLabs/watermill-")
	if !ok || !strings.HasSuffix(rest, ".NewSubscriber") {
		return ""
	}
	name, _, _ := strings.Cut(rest, "/")
	return name
}
