package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsTestDouble reports whether t is named like a mock, fake, stub or spy, and its methods do no real
// work. A type that does some, such as a store of pay stubs, is analyzed like any other.
func (lw *Lowerer) IsTestDouble(t types.Type) bool {
	named := ssax.NamedOf(t)
	return named != nil && memo.Get(&lw.abstract.doubles, named, lw.isDouble)
}

func (lw *Lowerer) isDouble(t *types.Named) bool {
	if s := ssax.TypeSymbol(t); !heuristic.TestDoubleType.Matches(s.Name) && !heuristic.TestDoublePackage.Matches(s.Package) {
		return false
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if fn := lw.SSA.FuncValue(m.Obj().(*types.Func).Origin()); fn != nil && cfg.Reaches(lw.doesWork, funcsUsedBy, fn) {
			return false
		}
	}
	return true
}

// funcsUsedBy returns the function literals and static callees of fn.
func funcsUsedBy(fn *ssa.Function) (used []*ssa.Function) {
	for call := range ssax.Instrs[ssa.CallInstruction](fn) {
		if callee := call.Common().StaticCallee(); callee != nil {
			used = append(used, callee)
		}
	}
	return append(used, fn.AnonFuncs...)
}

// doesWork reports whether fn uses a database, broker or service, or leaves a step that can fail to
// an interface of the module.
func (lw *Lowerer) doesWork(fn *ssa.Function) bool {
	for send := range ssax.Instrs[*ssa.Send](fn) {
		if _, isBorrowed := send.Chan.(*ssa.Call); isBorrowed { // such as the input of a producer
			return true
		}
	}
	for call := range ssax.Instrs[ssa.CallInstruction](fn) {
		c := call.Common()
		switch {
		case c.IsInvoke() && lw.abstract.isOwn(c.Value.Type()): // its entry would depend on which types are doubles
			if ssax.CanFail(c.Signature()) {
				return true
			}
		case lw.entries.callsRedis(c), leavesProcess(lw.entries.ofCallee(c)):
			return true
		}
	}
	return false
}

// leavesProcess reports whether e, which may be nil, describes a request to another system.
func leavesProcess(e *catalog.Entry) bool {
	if e == nil {
		return false
	}
	switch e.Kind {
	case catalog.SQL, catalog.Read, catalog.Write, catalog.OutboxWrite, catalog.Begin, catalog.Commit, catalog.RunInTx,
		catalog.Publish, catalog.PublishChannel, catalog.Receive, catalog.Handler, catalog.Ack, catalog.SideEffect:
		return true
	}
	return false
}
