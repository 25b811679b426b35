package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// drawnNumber recognizes a counter whose next value is returned and given to another write:
//
//	UPDATE sequences SET last = last + 1 WHERE name = $1 RETURNING last
//
// It is likely a sequence, in which a repeat only leaves a gap. The write that takes the
// number is checked on its own.
func (c *checker) drawnNumber(s statement) verdict.Reason {
	column := advancedColumn(s.e.Statement)
	if column == "" || !c.feedsWrite(s.chain) {
		return verdict.Reason{}
	}
	return verdict.ReadModifyWrite.With(column + ", which appears to be a sequence")
}

// advancedColumn returns the column to which s adds 1, if s returns a row and changes nothing
// else but timestamps. Otherwise it returns "".
func advancedColumn(s *sqltext.Statement) string {
	if s == nil || !s.Returning {
		return ""
	}
	set := slices.DeleteFunc(slices.Clone(s.Updates()), func(c sqltext.Column) bool { return c.From == sqltext.FromNow })
	if len(set) != 1 || !set[0].Successor {
		return ""
	}
	return set[0].Name
}

// feedsWrite reports whether the result of the last call of chain is an argument of a call that
// writes, in its own function or in a caller to which it is returned.
func (c *checker) feedsWrite(chain *paths.Chain) bool {
	for _, at := range slices.Backward(chain.Path) {
		isResult := func(o *ir.Lineage) bool {
			return o != nil && slices.ContainsFunc(o.Flatten().Refs, func(r ir.LineageRef) bool {
				return (r.Kind == ir.RefCall || r.Kind == ir.RefRead) && r.Index == at.Node.ID
			})
		}
		for n := range at.Func.Calls() {
			if n != at.Node && slices.ContainsFunc(n.ArgLineage, isResult) && summary.CallReaches(c.pass.Prog.Summary, n, ir.Writes) {
				return true
			}
		}
		if !slices.ContainsFunc(at.Func.ResultLineage, isResult) {
			break
		}
	}
	return false
}
