package verdict

import (
	"strings"
	"testing"
)

// TestAdviceHasPlaceholder checks that a comment which is pasted as it is has the word that gets a warning.
func TestAdviceHasPlaceholder(t *testing.T) {
	for _, c := range codes {
		if strings.Contains(c.advice, " reason`") {
			t.Errorf("%s: want REASON in %q", c.name, c.advice)
		}
	}
}
