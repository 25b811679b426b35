package lower

import (
	"go/token"
	"strings"

	"golang.org/x/tools/go/ssa"
)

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
