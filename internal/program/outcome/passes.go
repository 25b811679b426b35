package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// PassesError reports whether the error of a call is, on some path, an argument of the call to in
// the same function. It does not follow an error that is wrapped or stored.
func PassesError(from ir.Call, to *ir.Node) bool { return passes(from, to, code.Error) }

// PassesContext is like [PassesError] for the context that a call returns.
func PassesContext(from ir.Call, to *ir.Node) bool { return passes(from, to, code.Context) }

func passes(from ir.Call, to *ir.Node, class code.Class) bool {
	if from.Func.Code.Packed == "" {
		return false
	}
	instrs := from.Func.Code.Unpack()
	isSource := func(at int) bool { return instrs[at].Op == code.Call && instrs[at].Node == from.Node.ID }
	copied := func(at int) []int {
		switch in := instrs[at]; in.Op {
		case code.Phi, code.Copy, code.Field:
			return in.Args
		default:
			return nil
		}
	}
	isPassed := func(arg int) bool { return instrs[arg].Class() == class && cfg.Reaches(isSource, copied, arg) }
	return slices.ContainsFunc(instrs, func(in code.Instr) bool {
		return (in.Op == code.Call || in.Op == code.Go) && in.Node == to.ID && slices.ContainsFunc(in.Args, isPassed)
	})
}
