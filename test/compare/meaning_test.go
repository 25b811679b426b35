package compare

import "testing"

// TestSlowMeaning compares the revisions in testdata/meaning.txtar, which change a key, a guard or an order.
func TestSlowMeaning(t *testing.T) { checkChanges(t, "meaning.txtar") }
