package compare

import "testing"

// TestSlowMeaning compares the revisions in testdata/meaning.txtar, which change a key, a guard or an order.
func TestSlowMeaning(t *testing.T) { checkChanges(t, "meaning.txtar") }

// TestSlowDuplicates compares the revisions in testdata/duplicates.txtar, which change a claim, an outbox row or the start of a relay.
func TestSlowDuplicates(t *testing.T) { checkChanges(t, "duplicates.txtar") }

// TestSlowRetries compares the revisions in testdata/retries.txtar, which lie on either side of what is excused as ordinary work.
func TestSlowRetries(t *testing.T) { checkChanges(t, "retries.txtar") }
