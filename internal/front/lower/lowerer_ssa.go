package lower

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// create builds a new SSA program from the units that are not in skip. If the
// builder panics, create returns the unit and the panic message.
func (lw *Lowerer) create(all map[string]*types.Package, skip map[*Unit]bool) (bad *Unit, msg string) {
	lw.SSA = ssa.NewProgram(lw.syntax.fset, ssa.InstantiateGenerics)
	lw.SSA.SetNoReturn(ssax.NoReturn)
	own := map[*types.Package]bool{}
	for _, u := range lw.Units {
		if !skip[u] {
			own[u.Types] = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(all)) {
		if t := all[path]; t != nil && !own[t] && lw.SSA.Package(t) == nil {
			lw.SSA.CreatePackage(t, nil, nil, true)
		}
	}
	if lw.SSA.Package(types.Unsafe) == nil {
		lw.SSA.CreatePackage(types.Unsafe, nil, nil, true)
	}
	for _, u := range lw.Units {
		lw.createMissing(u.Types, own)
		if !own[u.Types] {
			continue
		}
		files := make([]*ast.File, len(u.Files))
		for i, f := range u.Files {
			files[i] = generated.TrimMocks(u.Path, generated.Trim(f))
		}
		if err := crash.Try(func() { lw.SSA.CreatePackage(u.Types, files, withPlainLoops(u), false) }); err != nil {
			return u, err.Error()
		}
	}
	for _, u := range lw.Units {
		if !own[u.Types] {
			continue
		}
		if err := crash.Try(lw.SSA.Package(u.Types).Build); err != nil {
			return u, err.Error()
		}
	}
	return nil, ""
}

// createMissing declares the imports of t that have no SSA package yet, such as test
// variants.
func (lw *Lowerer) createMissing(t *types.Package, own map[*types.Package]bool) {
	for _, imp := range t.Imports() {
		if !own[imp] && lw.SSA.Package(imp) == nil {
			lw.SSA.CreatePackage(imp, nil, nil, true)
			lw.createMissing(imp, own)
		}
	}
}

// globalInits holds the values that package initialization assigns to each global.
type globalInits map[*ssa.Global][]ssa.Value

// collect adds the assignments of fn if it is the initializer of a package.
func (inits globalInits) collect(fn *ssa.Function) {
	if fn.Pkg == nil || fn != fn.Pkg.Func("init") {
		return
	}
	for s := range ssax.Instrs[*ssa.Store](fn) {
		if g, ok := s.Addr.(*ssa.Global); ok {
			inits[g] = append(inits[g], s.Val)
		}
	}
}
