package changes

import (
	"strings"

	"github.com/rogpeppe/go-internal/diff"
)

// Between returns the changes from one content of some files to another. It does not need git.
func Between(old, now map[string][]byte) *Changes {
	c := &Changes{files: map[string]*file{}}
	for name, text := range now {
		f := &file{whole: old[name] == nil}
		c.files[name] = f
		var e edit // the run of changed lines that is being read
		continueAt := func(line int) {
			if e.gone+e.come > 0 {
				f.add(e)
			}
			e = edit{start: line}
		}
		_, hunks, _ := strings.Cut(string(diff.Diff("old", old[name], "new", text)), "+++ new\n")
		for line := range strings.Lines(hunks) {
			switch line[0] {
			case '@':
				continueAt(max(1, number(hunk.FindStringSubmatch(line)[2])))
			case ' ':
				continueAt(e.start + e.come + 1)
			case '-':
				e.gone++
			case '+':
				e.come++
			}
		}
		continueAt(0)
	}
	return c
}
