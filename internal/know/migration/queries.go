package migration

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// NamedQueries returns the statements that follow a "-- name: x" line in the SQL files below
// root. A name that has several different statements is left out.
func NamedQueries(files *textfile.Reader, root string) map[string]string {
	queries, ambiguous := map[string]string{}, map[string]bool{}
	files.Walk(root, sqlFiles, func(_, text string) {
		for name, query := range splitNamed(text) {
			if other, ok := queries[name]; ok && other != query {
				ambiguous[name] = true
			}
			queries[name] = query
		}
	})
	for name := range ambiguous {
		delete(queries, name)
	}
	return queries
}

func splitNamed(script string) map[string]string {
	queries, current := map[string]string{}, ""
	for line := range strings.Lines(script) {
		comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "--")
		if name, ok := strings.CutPrefix(strings.TrimSpace(comment), "name:"); isComment && ok {
			current, _, _ = strings.Cut(strings.TrimSpace(name), " ")
		} else if current != "" {
			queries[current] += line
		}
	}
	return queries
}
