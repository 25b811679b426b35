package lower

import (
	"fmt"
	"go/token"
	"go/types"
	"sort"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ssax"
)

// create makes the SSA of all units. A unit at which the builder panics is
// returned; the caller starts over without it, in a fresh program.
func (p *Lowerer) create(all map[string]*types.Package, skip map[*Unit]bool) (bad *Unit, msg string) {
	p.SSA = ssa.NewProgram(p.fset, ssa.InstantiateGenerics)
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
		if msg := p.Try(func() { p.SSA.CreatePackage(u.Types, u.Files, u.Info, false) }); msg != "" {
			return u, msg
		}
	}
	for _, u := range p.Units {
		if !own[u.Types] {
			continue
		}
		if msg := p.Try(p.SSA.Package(u.Types).Build); msg != "" {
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

func (p *Lowerer) Try(f func()) (msg string) {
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

func (p *Lowerer) InTest(pos token.Pos) bool {
	return pos.IsValid() && IsTestFile(p.fset.PositionFor(pos, false).Filename)
}

func IsTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }
