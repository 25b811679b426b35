package lower

import (
	"fmt"
	"go/types"
	"sort"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ssax"
)

// create makes the SSA of all units. A unit at which the builder panics is
// returned; the caller starts over without it, in a fresh program.
func (p *Lowerer) create(all map[string]*types.Package, skip map[*Unit]bool) (bad *Unit, msg string) {
	p.SSA = ssa.NewProgram(p.syntax.fset, ssa.InstantiateGenerics)
	p.SSA.SetNoReturn(ssax.NoReturn)
	own := map[*types.Package]bool{}
	for _, u := range p.Units {
		if !skip[u] {
			own[u.Types] = true
		}
	}
	paths := make([]string, 0, len(all))
	for path := range all {
		paths = append(paths, path)
	}
	sort.Strings(paths)
	for _, path := range paths {
		if t := all[path]; t != nil && !own[t] && p.SSA.Package(t) == nil {
			p.SSA.CreatePackage(t, nil, nil, true)
		}
	}
	if p.SSA.Package(types.Unsafe) == nil {
		p.SSA.CreatePackage(types.Unsafe, nil, nil, true)
	}
	for _, u := range p.Units {
		p.createMissing(u.Types, own)
		if !own[u.Types] {
			continue
		}
		if msg := Try(func() { p.SSA.CreatePackage(u.Types, u.Files, u.Info, false) }); msg != "" {
			return u, msg
		}
	}
	for _, u := range p.Units {
		if !own[u.Types] {
			continue
		}
		if msg := Try(p.SSA.Package(u.Types).Build); msg != "" {
			return u, msg
		}
	}
	return nil, ""
}

// createMissing declares imports that are in no table (test variants).
func (p *Lowerer) createMissing(t *types.Package, own map[*types.Package]bool) {
	for _, imp := range t.Imports() {
		if !own[imp] && p.SSA.Package(imp) == nil {
			p.SSA.CreatePackage(imp, nil, nil, true)
			p.createMissing(imp, own)
		}
	}
}

func Try(f func()) (msg string) {
	defer func() {
		if r := recover(); r != nil {
			msg = fmt.Sprint(r)
		}
	}()
	f()
	return ""
}

// passOverTests leaves the functions of test files out: what they call and hand
// over is not what the program does.
func (p *Lowerer) passOverTests() {
	for _, m := range p.SSA.Package(p.Units[0].Types).Members {
		switch m := m.(type) {
		case *ssa.Function:
			p.passOver(m)
		case *ssa.Type:
			for _, fn := range p.methods(m.Type()) {
				p.passOver(fn)
			}
		}
	}
}

func (p *Lowerer) passOver(fn *ssa.Function) {
	if !p.InTest(fn.Pos()) {
		return
	}
	p.seen[fn] = true
	for _, a := range fn.AnonFuncs {
		p.passOver(a)
	}
}

// globalInits holds the values that package initialization assigns to each global.
type globalInits map[*ssa.Global][]ssa.Value

// value returns the initial value of g, or nil unless there is exactly one.
func (inits globalInits) value(g *ssa.Global) ssa.Value {
	if vs := inits[g]; len(vs) == 1 {
		return vs[0]
	}
	return nil
}

func (inits globalInits) collect(pkg *ssa.Package) {
	fn := pkg.Func("init")
	if fn == nil {
		return
	}
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			if s, ok := instr.(*ssa.Store); ok {
				if g, ok := s.Addr.(*ssa.Global); ok {
					inits[g] = append(inits[g], s.Val)
				}
			}
		}
	}
}
