package fix

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A findingKey identifies a finding across the fixes of others. Those may change its callee and
// category, as when a new transaction turns a dual write into a publish after the commit.
type findingKey struct{ rule, pkg, function string }

func keyOf(f *finding.Finding) findingKey {
	return findingKey{f.Rule, f.Package, declaredFunc(f.Function)}
}

// declaredFunc returns function without the number of a literal or the suffix
// Context, since a fix may move code into a callback or a variant that takes a context.
func declaredFunc(function string) string {
	name, _, _ := strings.Cut(function, "$")
	return strings.TrimSuffix(name, "Context")
}

// Unhelpful returns the fingerprints of the fixed findings that leave or cause a finding.
// For each such finding, it blames the nearest fixes that there are.
func Unhelpful(fixed, before, after []finding.Finding) map[string]bool {
	expected := map[findingKey]int{}
	for i := range before {
		expected[keyOf(&before[i])]++
	}
	for i := range fixed {
		expected[keyOf(&fixed[i])]--
	}
	for i := range after {
		expected[keyOf(&after[i])]--
	}
	vanished := map[findingKey]bool{} // by rule and package
	for s, n := range expected {
		if n > 0 {
			vanished[findingKey{rule: s.rule, pkg: s.pkg}] = true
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
		if n >= 0 {
			continue
		}
		suspects := []func(*finding.Finding) bool{
			func(f *finding.Finding) bool { return f.Package == s.pkg && declaredFunc(f.Function) == s.function },
			func(f *finding.Finding) bool { return addsVariant(f, s.function) },
			func(f *finding.Finding) bool { return f.Package == s.pkg },
			// The finding may have moved here from the package of the fix.
			func(f *finding.Finding) bool { return vanished[findingKey{rule: s.rule, pkg: f.Package}] },
			func(f *finding.Finding) bool { return f.Rule == s.rule },
			func(*finding.Finding) bool { return true },
		}
		for _, match := range suspects {
			if blame(match) {
				break
			}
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

// An Analysis holds the results for one version of the code.
type Analysis struct {
	Findings []finding.Finding
	Sites    []verdict.Result
}

// Hidden returns the findings that were not fixed and are no longer reported. It omits one
// whose site has become safe through a fix for the same rule in the same package.
func Hidden(fixed []finding.Finding, before, after Analysis) []finding.Finding {
	gone := slices.DeleteFunc(slices.Clone(before.Findings), func(f finding.Finding) bool {
		return f.Rule == finding.DirectiveRule || slices.ContainsFunc(fixed, func(g finding.Finding) bool { return g.Fingerprint == f.Fingerprint })
	})
	// Pair each remaining finding with an earlier one, preferably of the same call.
	left := slices.Clone(after.Findings)
	for _, sameCall := range []bool{true, false} {
		left = slices.DeleteFunc(left, func(f finding.Finding) bool {
			i := slices.IndexFunc(gone, func(g finding.Finding) bool { return keyOf(&g) == keyOf(&f) && (!sameCall || g.Callee == f.Callee) })
			if i >= 0 {
				gone = slices.Delete(gone, i, i+1)
			}
			return i >= 0
		})
	}
	return slices.DeleteFunc(gone, func(f finding.Finding) bool {
		return becameSafe(&f, before.Sites, after.Sites) &&
			slices.ContainsFunc(fixed, func(g finding.Finding) bool { return g.Rule == f.Rule && g.Package == f.Package })
	})
}

// becameSafe reports whether the site of f still exists and is safe. Fixes move code, so
// this must hold for all calls of that callee in the function.
func becameSafe(f *finding.Finding, before, after []verdict.Result) bool {
	i := slices.IndexFunc(before, func(r verdict.Result) bool { return r.Rule == f.Rule && r.Site == f.Pos })
	if i < 0 {
		return false
	}
	alike := func(sites []verdict.Result) []verdict.Result {
		return slices.DeleteFunc(slices.Clone(sites), func(r verdict.Result) bool {
			return r.Callee != before[i].Callee || findingKey{r.Rule, r.Package, declaredFunc(r.Function)} != findingKey{f.Rule, before[i].Package, declaredFunc(before[i].Function)}
		})
	}
	now := alike(after)
	return len(now) >= len(alike(before)) && verdict.Count(now).Safe == len(now)
}
