package fix

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/finding"
)

// A story identifies a finding across the fixes of others. Those may change its callee and
// category, as when a new transaction turns a dual write into a publish after the commit.
type story struct{ rule, pkg, function string }

func storyOf(f *finding.Finding) story {
	return story{f.Rule, f.Package, declaredFunc(f)}
}

// declaredFunc returns the function of f without the number of a literal, since a fix may
// move code into a callback.
func declaredFunc(f *finding.Finding) string {
	name, _, _ := strings.Cut(f.Function, "$")
	return name
}

// Unhelpful are the fixed findings, by fingerprint, in whose function there is more
// than there would be if all had helped; where something is new elsewhere, all.
func Unhelpful(fixed, before, after []finding.Finding) map[string]bool {
	expected := map[story]int{}
	for i := range before {
		expected[storyOf(&before[i])]++
	}
	for i := range fixed {
		expected[storyOf(&fixed[i])]--
	}
	bad := map[string]bool{}
	for i := range after {
		s := storyOf(&after[i])
		expected[s]--
		if expected[s] >= 0 {
			continue
		}
		here := slices.DeleteFunc(slices.Clone(fixed), func(f finding.Finding) bool {
			return f.Package != s.pkg || declaredFunc(&f) != s.function
		})
		if len(here) == 0 {
			here = fixed
		}
		for _, f := range here {
			bad[f.Fingerprint] = true
		}
	}
	return bad
}
