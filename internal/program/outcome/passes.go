package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// PassesError reports whether the error of a call is, on some path, an argument of the call to in
// the same function. It does not follow an error that is wrapped or stored.
func PassesError(from ir.Call, to *ir.Node) bool {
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
	isError := func(arg int) bool { return instrs[arg].Class() == code.Error && cfg.Reaches(isSource, copied, arg) }
	return slices.ContainsFunc(instrs, func(in code.Instr) bool {
		return in.Op == code.Call && in.Node == to.ID && slices.ContainsFunc(in.Args, isError)
	})
}
