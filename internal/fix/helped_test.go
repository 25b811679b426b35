package fix

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/finding"
)

func TestUnhelpfulBlamesThePackageOfAMovedFinding(t *testing.T) {
	at := func(rule, pkg string) finding.Finding {
		return finding.Finding{Rule: rule, Package: pkg, Function: rule, Fingerprint: pkg}
	}
	fixed := []finding.Finding{at("missinginbox", "billing"), at("missinginbox", "spam")}
	before := append(slices.Clone(fixed), at("earlyack", "spam"))
	bad := Unhelpful(fixed, before, []finding.Finding{at("earlyack", "consumer")})
	if len(bad) != 1 || !bad["spam"] {
		t.Errorf("blamed %v, want only spam", bad)
	}
}
