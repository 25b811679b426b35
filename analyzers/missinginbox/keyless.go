package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// keylessInsert returns the repeat of an insert of an unwired handler without a schema, if neither its
// columns nor the handling of its error suggest a unique key. Otherwise it returns nil.
func (c *checker) keylessInsert(w statement) *store.Repeat {
	s := w.e.Statement
	if !w.chain.Handler.Unwired || s == nil || s.Partial || len(s.Set) == 0 {
		return nil
	}
	isInbox := heuristic.InboxTable.Matches(s.Table)
	for _, column := range s.Set {
		isFresh := column.IsRandom() || w.chain.Sources(w.e.LineageOf(column)).Has(ir.FromNondeterministic)
		switch {
		case !heuristic.MayBeKeyOf(column.Name, s.Table):
		case !isFresh:
			return nil
		case heuristic.MessageIDColumn.Matches(column.Name) && isInbox:
			return &store.Repeat{Kind: store.RepeatKey, Table: s.Table, Column: column.Name}
		}
	}
	hasPrecaution := s.Conflict != sqltext.ConflictNone || len(s.Compared) > 0 || slices.ContainsFunc(w.chain.Path, inspectsErrors)
	if hasPrecaution || isInbox || w.e.IsAuxiliary() {
		return nil
	}
	return &store.Repeat{Kind: store.RepeatInsert, Table: s.Table}
}

// inspectsErrors reports whether a call that yields a bool may tell a unique violation from other errors.
func inspectsErrors(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool { return n.IsCall() && n.BoolResult && !n.ErrResult && !n.DataResult })
}
