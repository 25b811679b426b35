package txregion

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// loop walks the parts of a loop twice, since they also follow their own writes.
func (f *frame) loop(loop ast.Stmt, parts ...ast.Node) {
	statements, known := f.statementsRun, len(f.obstacles)
	for _, n := range slices.Concat(parts, parts) {
		f.walk(n)
	}
	if f.statementsRun > statements && !f.visitsEachElement(loop) {
		f.obstacles = f.obstacles[:known] // the other obstacles of a retry follow from this one
		f.fail(loop, "may retry or poll, so the fix cannot show that it works the same in a transaction")
	}
}

// visitsEachElement reports whether loop runs once for each element of a collection, unless it fails.
func (f *frame) visitsEachElement(loop ast.Stmt) bool {
	if body := edit.LoopBody(loop); edit.Breaks(body) || f.maySucceed(body) {
		return false
	}
	switch loop := loop.(type) {
	case *ast.RangeStmt:
		switch f.Info.TypeOf(loop.X).Underlying().(type) {
		case *types.Slice, *types.Array, *types.Map:
			return true
		}
	case *ast.ForStmt:
		if next, ok := loop.Cond.(*ast.CallExpr); ok {
			return facts.IsCursor(f.Info.TypeOf(edit.ReceiverOf(next)))
		}
		return loop.Cond != nil && loop.Post != nil && edit.Mentions(loop.Cond, "len")
	}
	return false
}
