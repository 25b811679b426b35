package words

import (
	"regexp"
	"testing"
)

// TestLists checks that each word list matches its examples, and matches neither its
// counterexamples nor the empty name.
func TestLists(t *testing.T) {
	for _, l := range lists {
		if len(l.examples) == 0 || len(l.counterexamples) == 0 {
			t.Errorf("%s needs examples and counterexamples", l.pattern)
		}
		pattern := regexp.MustCompile(l.pattern)
		for _, name := range l.examples {
			if !pattern.MatchString(name) {
				t.Errorf("%s does not match its example %q", pattern, name)
			}
		}
		for _, name := range append([]string{""}, l.counterexamples...) {
			if pattern.MatchString(name) {
				t.Errorf("%s matches its counterexample %q", pattern, name)
			}
		}
	}
}
