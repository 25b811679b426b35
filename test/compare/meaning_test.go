package compare

import "testing"

// TestMeaning compares the revisions in testdata/meaning.txtar, which change a key, a guard or an order.
func TestMeaning(t *testing.T) { checkChanges(t, "meaning.txtar") }
