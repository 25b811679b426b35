package ssax

import (
	"slices"
	"testing"
)

func TestSplitFormat(t *testing.T) {
	verbs, rest := SplitFormat("a.%[2]s.%%s%03d.%[1]v!")
	if want := []Verb{{"a.", "%[2]s", 1}, {".%%s", "%03d", 2}, {".", "%[1]v", 0}}; !slices.Equal(verbs, want) || rest != "!" {
		t.Errorf("got %v and %q, want %v and !", verbs, rest, want)
	}
}
