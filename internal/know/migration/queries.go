package migration

import (
	"iter"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// NamedQueries returns the statements that follow a "-- name: x" line in the SQL files below
// root. A file that is one query is named by each ending of its path, with and without the
// extension. A name that has several different statements is left out.
func NamedQueries(files *textfile.Reader, root string) map[string]string {
	queries, ambiguous := map[string]string{}, map[string]bool{}
	files.Walk(root, sqlFiles, func(file, text string) {
		named := splitNamed(text)
		if len(named) == 0 && isOneQuery(text) {
			for name := range endings(filepath.ToSlash(file)) {
				named[name], named[strings.TrimSuffix(name, filepath.Ext(name))] = text, text
			}
		}
		for name, query := range named {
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

// endings yields the parts of a path that follow a slash.
func endings(file string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, rest, ok := strings.Cut(file, "/"); ok && yield(rest); {
			_, rest, ok = strings.Cut(rest, "/")
		}
	}
}

// startsWithDDL matches most migrations, which are not worth parsing as queries.
var startsWithDDL = regexp.MustCompile(`(?i)^(\s|--.*\n)*(create|alter|drop)\s+(table|(unique\s+)?index)\s`)

// isOneQuery reports whether a script is a single statement that reads or changes rows.
func isOneQuery(script string) bool {
	if len(script) > limit.TextBytes.Max() || startsWithDDL.MatchString(script) {
		return false
	}
	statements := sqltext.ParseText(script)
	return len(statements) == 1 && statements[0].AccessesRows()
}

func splitNamed(script string) map[string]string {
	queries, current := map[string]string{}, ""
	for line := range strings.Lines(script) {
		comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "--")
		if label, name, _ := strings.Cut(strings.TrimSpace(comment), ":"); isComment && (label == "name" || label == "query") {
			current, _, _ = strings.Cut(strings.TrimSpace(name), " ")
		} else if current != "" {
			queries[current] += line
		}
	}
	return queries
}
