package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
)

// ownWork says that a statement notes how the work of the handler itself goes, whatever else
// its row gets: it sets a state that tells of a failure, or one of several that the same
// delivery sets. No other message is about that row. "" for others.
func (r *rule) ownWork(s *story, o *store.Overwrite) string {
	if slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool { return c.Op == "=" && namesMessage(c.Name) }) {
		return "the row is about this message alone"
	}
	for i := range o.Sets {
		set := &o.Sets[i]
		if set.From != ir.FromConst || len(set.Consts) == 0 || !isState(set) {
			continue
		}
		if r.w.RecordsFailure(&s.way) {
			return "it notes that the handler's own work has failed"
		}
		if r.w.BranchesOnRemoteState(&s.way) {
			return "another service was asked how things are now"
		}
		if slices.ContainsFunc(r.w.CompetingWrites(s.home(), s.table, set), func(x guard.ColumnWrite) bool {
			return x.Chain != nil && x.Differs(set) && guard.SameDelivery(x.Chain, &s.way)
		}) {
			return "the handler notes how far its own work is"
		}
	}
	return ""
}

// namesMessage tells by its name a column that holds the id of a message, or of a request and
// its answer.
func namesMessage(column string) bool {
	return slices.Contains([]string{"eventid", "messageid", "msgid", "correlationid", "deliveryid"}, heuristic.NormalizeColumn(column))
}

// home is the package of the statement.
func (s *story) home() string { return s.way.Path[s.level].Func.Package }
