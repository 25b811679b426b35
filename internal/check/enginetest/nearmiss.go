package enginetest

import (
	"regexp"
	"slices"
	"testing"
)

var alternatives = regexp.MustCompile(`(?s)<<(.*?)~(.*?)>>`)

// NearMiss tests that the named case applies to one program and not to a similar one.
// src describes both: each <<a~b>> in it is a in the first and b in the second. answered
// analyzes a program and returns the names of the cases that applied.
func NearMiss(t *testing.T, name, src string, answered func(t *testing.T, src string) []string) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		if got := answered(t, alternatives.ReplaceAllString(src, "$1")); !slices.Contains(got, name) {
			t.Errorf("the case does not apply; got %q", got)
		}
		if got := answered(t, alternatives.ReplaceAllString(src, "$2")); slices.Contains(got, name) {
			t.Errorf("the case applies to its near miss; got %q", got)
		}
	})
}
