package cache

import (
	"strings"
	"testing"
)

func TestHashExecutable(t *testing.T) {
	hash := func(head, rest string) string {
		sum, err := hashExecutable(strings.NewReader(head + strings.Repeat("\x00", headSize) + rest))
		must(t, err)
		return string(sum)
	}
	const id = "aaaaaaaaaaaaaaaaaa-_/bbbbbbbbbbbbbbbbbbbb/cccccccccccccccccccc/dddddddddddddddddddd"
	for _, marker := range []string{"Go\x00\x00", "\xff Go build ID: \""} {
		if hash(marker+id, "") == hash(marker+strings.ToUpper(id), "") {
			t.Errorf("%q: two build IDs have one hash", marker)
		}
		if hash(marker+id, "a") != hash(marker+id, "b") {
			t.Errorf("%q: the rest is read in spite of a build ID", marker)
		}
		if hash(marker+"redacted", "a") == hash(marker+"redacted", "b") {
			t.Errorf("%q: two programs with a constant ID have one hash", marker)
		}
	}
}
