package callgraph

import (
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/lower"
)

// Binaries are the programs of a module that a package is linked into, one bit each. What
// two packages do never meets where no program has both, whatever they share.
type Binaries uint64

const EveryBinary = ^Binaries(0)

// markBinaries finds the programs of a module by what their main packages import; examples
// are none. With too many to tell apart, or for packages that none of them imports, nothing
// is known.
func (p *Graph) markBinaries(units []*lower.Unit) {
	var mains []*types.Package
	for _, u := range units {
		if (u.Own || u.Target) && u.Types.Name() == "main" && !strings.Contains(u.Path, "/example") && !strings.Contains(u.Path, "/_example") {
			mains = append(mains, u.Types)
		}
	}
	if len(mains) > 64 {
		return
	}
	for i, m := range mains {
		p.linkInto(m, 1<<i)
	}
}

func (p *Graph) linkInto(t *types.Package, program Binaries) {
	if p.binaries[t.Path()]&program != 0 {
		return
	}
	p.binaries[t.Path()] |= program
	for _, imp := range t.Imports() {
		p.linkInto(imp, program)
	}
}

// LinkedInto are the programs that a package is linked into, all where that isn't known.
func (p *Graph) LinkedInto(pkg string) Binaries {
	if b := p.binaries[pkg]; b != 0 {
		return b
	}
	return EveryBinary
}
