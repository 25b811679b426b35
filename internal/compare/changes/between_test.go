package changes

import (
	"slices"
	"strings"
	"testing"
)

func TestBetween(t *testing.T) {
	old := strings.Fields("a b c d e f g h i j k l m n o")
	now := strings.Fields("x y a c d e f g h i j k l z z n")
	files := func(lines []string) map[string][]byte {
		return map[string][]byte{"f": []byte(strings.Join(lines, "\n") + "\n")}
	}
	c := Between(files(old), files(now))
	for i, text := range old {
		if got, want := c.Renumber("f", i+1), slices.Index(now, text)+1; got != want {
			t.Errorf("%s is on line %d, want %d", text, got, want)
		}
	}
}
