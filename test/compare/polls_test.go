package compare

import "testing"

// TestSlowPolls checks changes to the way in which a relay takes its rows.
func TestSlowPolls(t *testing.T) { checkChanges(t, "polls.txtar") }
