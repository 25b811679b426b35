package lower

import (
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// notesLife: the same of a builder's chain: Update("last_seen", now).
func notesLife(e *ir.Effect) bool {
	if e.Op != catalog.Update || len(e.Data.Clauses) == 0 {
		return false
	}
	s, _ := e.Chained()
	return s != nil && heuristic.SignsOfLife(s.Set)
}
