package fix

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/finding"
)

// A story identifies a finding across the fixes of others. Those may change its callee and
// category, as when a new transaction turns a dual write into a publish after the commit.
type story struct{ rule, pkg, function string }

func storyOf(f *finding.Finding) story {
	return story{f.Rule, f.Package, declaredFunc(f)}
}

// declaredFunc returns the function of f without the number of a literal or the suffix
// Context, since a fix may move code into a callback or a variant that takes a context.
func declaredFunc(f *finding.Finding) string {
	name, _, _ := strings.Cut(f.Function, "$")
	return strings.TrimSuffix(name, "Context")
}

// Unhelpful returns the fingerprints of the fixed findings that leave or cause a finding.
// It blames the fixes in or of the function of that finding, or else those in a package from
// which the finding may have moved, or else all.
func Unhelpful(fixed, before, after []finding.Finding) map[string]bool {
	expected := map[story]int{}
	for i := range before {
		expected[storyOf(&before[i])]++
	}
	for i := range fixed {
		expected[storyOf(&fixed[i])]--
	}
	for i := range after {
		expected[storyOf(&after[i])]--
	}
	vanished := map[story]bool{} // by rule and package
	for s, n := range expected {
		if n > 0 {
			vanished[story{rule: s.rule, pkg: s.pkg}] = true
		}
	}
	bad := map[string]bool{}
	blame := func(match func(*finding.Finding) bool) (found bool) {
		for i := range fixed {
			if match(&fixed[i]) {
				bad[fixed[i].Fingerprint], found = true, true
			}
		}
		return found
	}
	for s, n := range expected {
		if n < 0 && !blame(func(f *finding.Finding) bool { return f.Package == s.pkg && declaredFunc(f) == s.function }) &&
			!blame(func(f *finding.Finding) bool { return addsVariant(f, s.function) }) &&
			!blame(func(f *finding.Finding) bool { return vanished[story{rule: s.rule, pkg: f.Package}] }) {
			blame(func(*finding.Finding) bool { return true })
		}
	}
	return bad
}

// addsVariant reports whether the fix of f gives a function a variant with a context.
func addsVariant(f *finding.Finding, function string) bool {
	call := function[strings.LastIndexByte(function, '.')+1:] + "Context("
	for _, fix := range f.Fixes {
		for _, e := range fix.Edits {
			if strings.Contains(e.NewText, call) {
				return true
			}
		}
	}
	return false
}
