package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file confines a panic to the function or package that causes it.

// inFunc runs a step of lowering for fn. A panic is recorded in the program's Failures.
func (lw *Lowerer) inFunc(fn *ssa.Function, step func(*ssa.Function)) (ok bool) {
	err := crash.Try(func() { step(fn) })
	if err != nil {
		lw.failFunc(fn, err.Error())
	}
	return err == nil
}

// inUnit is like inFunc for a package.
func (lw *Lowerer) inUnit(u *Unit, step func(*Unit)) {
	if err := crash.Try(func() { step(u) }); err != nil {
		lw.failUnit(u, err.Error())
	}
}

// failFunc records a failure at the declaration of fn.
func (lw *Lowerer) failFunc(fn *ssa.Function, msg string) {
	lw.fail(ssax.PackageOf(fn), fn.Pos(), "function "+ssax.DisplayName(fn)+": "+msg)
}

// failUnit records a failure at the first package clause of u.
func (lw *Lowerer) failUnit(u *Unit, msg string) {
	pos := token.NoPos
	if len(u.Files) > 0 {
		pos = u.Files[0].Package
	}
	lw.fail(u.Path, pos, "package "+u.Path+": "+msg)
}

// fail records a failure, unless an earlier step or another instance of a generic function has
// failed at the same place.
func (lw *Lowerer) fail(pkg string, pos token.Pos, msg string) {
	failure := ir.Failure{Package: pkg, Pos: lw.syntax.fset.Position(pos), Message: msg}
	if !slices.ContainsFunc(lw.out.Failures, func(f ir.Failure) bool { return f.Package == pkg && f.Pos == failure.Pos }) {
		lw.out.Failures = append(lw.out.Failures, failure)
	}
}

// addStub adds fn with a body that only returns unknown values. Its closures, and what was
// recorded before it failed, refer to it.
func (lw *Lowerer) addStub(fn *ssa.Function) {
	b := &funcBuilder{funcIndex: &funcIndex{programIndex: &lw.programIndex, fn: fn, symbol: ssax.FuncSymbol(fn)}, p: lw}
	f := b.header()
	for range f.Results {
		f.Returns = append(f.Returns, &ir.Value{Kind: ir.ValueUnknown})
		f.ResultLineage = append(f.ResultLineage, &ir.Lineage{Sources: ir.FromUnknown})
	}
	f.Nodes = []*ir.Node{{Kind: ir.NodeReturn, Pos: f.Pos, Results: f.Returns}}
	f.Blocks = []ir.Block{{Nodes: []int{0}}}
	f.ParamWrites, f.FreeWrites = make([]*ir.Lineage, len(f.Params)), make([]*ir.Lineage, len(f.Free))
	lw.out.Add(f)
	lw.out.Crashed[f.Symbol] = lw.enqueueMentioned(fn)
}

// enqueueMentioned schedules the functions that fn refers to. It returns their symbols, and the keys of
// the interface methods that fn calls.
func (lw *Lowerer) enqueueMentioned(fn *ssa.Function) (names []string) {
	for instr := range ssax.Instrs[ssa.Instruction](fn) {
		if call, ok := instr.(ssa.CallInstruction); ok && call.Common().IsInvoke() {
			c := call.Common()
			names = append(names, lw.RecordInterfaceCall(c.Value.Type(), c.Method)+"."+c.Method.Name())
		}
		for _, operand := range instr.Operands(nil) {
			if g, ok := (*operand).(*ssa.Function); ok {
				lw.Enqueue(g)
				names = append(names, lw.symbolOf(g))
			}
		}
	}
	return names
}
