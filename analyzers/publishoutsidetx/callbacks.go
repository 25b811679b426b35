package publishoutsidetx

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// restoreTransactions reclassifies the dual writes in the callback of a transaction
// helper whose handle the walk could not follow, for example through a wrapped driver.
func (c *checker) restoreTransactions() {
	commits := c.pass.NewSearch(nil, func(at paths.Frame) verdict.Reason {
		if at.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit }) {
			return verdict.CallerTransaction.Reason()
		}
		return verdict.Reason{}
	})
	for i := range c.candidates {
		s := &c.candidates[i]
		parent := c.prog.IR.Funcs[s.Func.Parent]
		if s.Category != dualWrite || s.Bits&wroteViaPool != 0 || parent == nil || !c.walker.EnteredOutsideTx(s.Func) {
			continue
		}
		for n := range parent.All() {
			// The only callees are the helper and this callback.
			if callees := c.pass.Callees(n); len(callees) == 2 && callees[1] == s.Func && commits.Within(callees[0]).IsValid() {
				s.Category = insideTx
			}
		}
	}
}
