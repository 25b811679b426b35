package compare

import "testing"

// TestSlowExemptions checks that the exemptions for harmless changes pass no similar break.
func TestSlowExemptions(t *testing.T) { checkChanges(t, "exemptions.txtar") }
