package ir

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// Columns are those that a write sets; all is false where there may be others. The fields of
// an entity are told by where they are assigned.
func (e *Effect) Columns() (names []string, all bool) {
	if s := e.Statement; s != nil {
		for _, c := range append(slices.Clone(s.Set), s.ConflictSet...) {
			names = append(names, c.Name)
		}
		return names, s.Verb == sqltext.VerbDelete || !s.Partial && len(names) > 0 && !slices.Contains(names, "")
	}
	for _, c := range e.Data.Clauses {
		if c.Kind == "set" {
			name, _, _ := strings.Cut(c.Text, "=")
			names = append(names, strings.TrimSpace(name))
		}
	}
	names = append(names, e.Data.Whole.FieldNames()...)
	return names, e.Op == catalog.Delete || len(names) > 0 && !slices.Contains(names, "")
}
