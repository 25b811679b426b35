package changes

import (
	"strings"
	"testing"
)

func TestShows(t *testing.T) {
	file := func(lines string) map[string][]byte {
		return map[string][]byte{"a.go": []byte(strings.Join(strings.Split(lines, ""), "\n") + "\n")}
	}
	// The change edits lines 5 and 12, and deletes the line that followed line 20.
	c := Between(file("abcdefghijklmnopqrst-uvwxyz"), file("abcdEfghijkLmnopqrstuvwxyz"))
	for lines, want := range map[Place]bool{
		{2, 15}: true, {1, 5}: false, {12, 16}: false, {15, 18}: false, {17, 17}: false, {18, 23}: true, {21, 24}: false,
	} {
		if got := c.Shows("a.go", lines); got != want {
			t.Errorf("Shows(%v) = %v, want %v", lines, got, want)
		}
	}
	if c.Shows("b.go", Place{1, 1}) {
		t.Error("the diff shows an unchanged file")
	}
}
