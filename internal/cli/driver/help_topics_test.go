package driver

import (
	"strings"
	"testing"
)

// An agent reads its instructions with each task, so they must stay short.
func TestAgentsHelpIsShort(t *testing.T) {
	if n := len(strings.Fields(agentsHelp)); n > 500 {
		t.Errorf("the instructions have %d words", n)
	}
}
