package lower

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// withPlainLoops returns the type information from which the SSA form of u is built.
//
// The SSA builder turns the body of a range over a function into a closure, and its break and return
// statements into assignments. That form is harder to analyze, and is needed only if the iterator has
// effects of its own. A plain iterator has none: it only yields the parts of its operands. In a copy of
// u.Info, each call that a loop gets a plain iterator from is given a map type. The builder then emits
// an ordinary loop, so that these two get the same verdicts:
//
//	for _, id := range strings.Split(ids, ",") { ... }
//	for id := range strings.SplitSeq(ids, ",") { ... } // as over a map[string]bool
//
// The SSA form of such a call is ill-typed, so it must not be built with sanity checks.
func withPlainLoops(u *Unit) *types.Info {
	info := u.Info
	for node := range u.Info.Scopes { // cheaper than a walk of the syntax; each range statement has a scope
		loop, ok := node.(*ast.RangeStmt)
		if !ok {
			continue
		}
		call, ok := ast.Unparen(loop.X).(*ast.CallExpr)
		if !ok {
			continue
		}
		typed := u.Info.Types[call]
		if typed.Type = plainIteratorType(u.Info, call); typed.Type == nil {
			continue
		}
		if info == u.Info { // copy before the first change: the fixes and other analyzers need the real types
			info = new(*u.Info)
			info.Types = maps.Clone(u.Info.Types)
		}
		info.Types[call] = typed
	}
	return info
}

// plainIteratorType returns map[K]V if call returns a plain iter.Seq2[K, V], and map[K]bool if it
// returns a plain iter.Seq[K]. Otherwise it returns nil.
func plainIteratorType(info *types.Info, call *ast.CallExpr) types.Type {
	callee := typeutil.Callee(info, call)
	if !catalog.PlainIterators.Has(ssax.ObjectSymbol(callee).Package) {
		return nil
	}
	seq, ok := types.Unalias(info.TypeOf(call)).(*types.Named)
	if !ok || ssax.ObjectSymbol(seq.Obj()).Package != "iter" {
		return nil
	}
	yielded := append(slices.Collect(seq.TypeArgs().Types()), types.Typ[types.Bool])
	return types.NewMap(yielded[0], yielded[1])
}
