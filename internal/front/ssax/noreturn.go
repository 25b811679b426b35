package ssax

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// TruncateAtFatal removes the control flow after the calls that satisfy exits. It modifies fn.
func TruncateAtFatal(fn *ssa.Function, exits func(*ssa.Call) bool) {
	for _, block := range fn.Blocks {
		for i, instr := range block.Instrs {
			if call, ok := instr.(*ssa.Call); ok && exits(call) {
				block.Instrs = block.Instrs[:i+1]
				removeSuccs(fn, block)
				break
			}
		}
	}
}

// IsFatalLog reports whether call emits a log entry that was started at the fatal
// or panic level, as in log.Fatal().Err(err).Msg("..."). The SSA builder cannot know that,
// because the last method of the chain returns at other levels.
func IsFatalLog(call *ssa.Call) bool {
	callee := call.Call.StaticCallee()
	if callee == nil || !isLogEntryMethod(callee) || callee.Signature.Results().Len() > 0 {
		return false
	}
	for {
		next, ok := call.Call.Args[0].(*ssa.Call) // the receiver
		if !ok {
			return false
		}
		if callee := next.Call.StaticCallee(); callee == nil || !isLogEntryMethod(callee) {
			return catalog.FatalLevels.Has(CalleeName(&next.Call)) && isLogEntry(next.Type())
		}
		call = next
	}
}

// AbortsRequest reports whether c calls a method that satisfies [catalog.AbortsRequest].
func AbortsRequest(c *ssa.CallCommon) bool {
	fn := CalledFunc(c)
	if fn == nil || fn.Signature().Recv() == nil {
		return false
	}
	owner := TypeSymbol(fn.Signature().Recv().Type())
	return catalog.AbortsRequest(catalog.Symbol{Package: owner.Package, Type: owner.Name, Name: fn.Name()})
}

// isLogEntryMethod reports whether fn is a method of a chained log entry.
func isLogEntryMethod(fn *ssa.Function) bool {
	recv := fn.Signature.Recv()
	return recv != nil && isLogEntry(recv.Type())
}

// isLogEntry reports whether t is the entry type of a chaining logger.
func isLogEntry(t types.Type) bool { return catalog.LogEntries.Has(QualifiedName(t)) }

// removeSuccs removes the outgoing edges of block and of the blocks that lose their
// last predecessor as a result.
func removeSuccs(fn *ssa.Function, block *ssa.BasicBlock) {
	succs := block.Succs
	block.Succs = nil
	for _, s := range succs {
		i := slices.Index(s.Preds, block)
		if i < 0 {
			continue
		}
		s.Preds = slices.Delete(s.Preds, i, i+1)
		for _, instr := range s.Instrs {
			if phi, ok := instr.(*ssa.Phi); ok {
				phi.Edges = slices.Delete(phi.Edges, i, i+1)
			}
		}
		if len(s.Preds) == 0 && s != fn.Blocks[0] && s != fn.Recover {
			removeSuccs(fn, s)
		}
	}
}

// HasErrorField reports whether t is a struct, or a pointer to one, with an error
// field, or a slice of errors.
func HasErrorField(t types.Type) bool {
	return IsSlice(t) && IsError(ItemType(t)) || HasField(t, IsError)
}

// NormalSuccs returns the successors of block, omitting a branch that is taken only
// after recovering from a panic, or that a constant condition rules out.
func NormalSuccs(block *ssa.BasicBlock) []*ssa.BasicBlock {
	if len(block.Succs) != 2 {
		return block.Succs
	}
	if holds, ok := constantCondition(Cond(block)); ok {
		if holds {
			return block.Succs[:1]
		}
		return block.Succs[1:]
	}
	x, ok := Cond(block).(*ssa.BinOp)
	if !ok || !IsNil(x.Y) {
		return block.Succs
	}
	if c, ok := x.X.(*ssa.Call); !ok || BuiltinName(&c.Call) != "recover" {
		return block.Succs
	}
	if x.Op == token.NEQ {
		return block.Succs[1:]
	}
	return block.Succs[:1]
}

// constantCondition returns the value of cond if it is a constant, or a case of a switch on one.
func constantCondition(cond ssa.Value) (holds, ok bool) {
	switch cond := cond.(type) {
	case *ssa.Const:
		if cond.Value != nil && cond.Value.Kind() == constant.Bool {
			return constant.BoolVal(cond.Value), true
		}
	case *ssa.BinOp:
		x, _ := cond.X.(*ssa.Const)
		y, _ := cond.Y.(*ssa.Const)
		bothConstant := x != nil && y != nil && x.Value != nil && y.Value != nil
		if cond.Op == token.EQL && bothConstant && x.Value.Kind() == y.Value.Kind() {
			return constant.Compare(x.Value, token.EQL, y.Value), true
		}
	}
	return false, false
}

// NoReturn reports whether f is a library function that terminates the program or goroutine.
func NoReturn(f *types.Func) bool {
	if f.Pkg() == nil {
		return false
	}
	if catalog.ExitFuncs.Has(f.Pkg().Path() + "." + f.Name()) {
		return true
	}
	if f.Signature().Results().Len() > 0 {
		return false
	}
	return catalog.LogsAndExits(f.Pkg().Path(), f.Name())
}
