package driver

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestNextStepAfterLeftOutFix checks that a run does not offer the fix that it has just left out.
func TestNextStepAfterLeftOutFix(t *testing.T) {
	out := &deliverylint.Report{Findings: []deliverylint.Finding{{Fixes: []deliverylint.Fix{{Applicability: deliverylint.ApplicabilityUnsafe}}}}}
	for isLeftOut, want := range map[bool]string{false: "-fix -unsafe-fixes -diff", true: "-plan"} {
		var text strings.Builder
		printNextStep(&text, options{fix: true, unsafeFixes: true, hasLeftOutFix: isLeftOut}, out)
		if !strings.Contains(text.String(), want) {
			t.Errorf("left out: %v: want %q in %q", isLeftOut, want, &text)
		}
	}
}
