package callgraph

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// BinarySet is a bit set of the main packages of a module. Code in two packages
// runs in one process only if their sets intersect.
type BinarySet uint64

const AllBinaries = ^BinarySet(0)

// markBinaries records which main packages import each package, ignoring examples.
// It records none if they do not fit in a bit set.
func (p *Graph) markBinaries(units []*lower.Unit) {
	var mains []*types.Package
	for _, u := range units {
		if (u.Own || u.Target) && u.Types.Name() == "main" && !heuristic.ExamplePackage.Matches(u.Path) {
			mains = append(mains, u.Types)
		}
	}
	if p.prog.Limits.Exceeds(limit.Executables, len(mains), "") {
		return
	}
	for i, m := range mains {
		p.addToBinary(m, 1<<i)
	}
}

func (p *Graph) addToBinary(t *types.Package, program BinarySet) {
	if p.binaries[t.Path()]&program != 0 {
		return
	}
	p.binaries[t.Path()] |= program
	for _, imp := range t.Imports() {
		p.addToBinary(imp, program)
	}
}

// BinariesOf returns the binaries that contain pkg, or all binaries if that is
// unknown.
func (p *Graph) BinariesOf(pkg string) BinarySet {
	if b := p.binaries[pkg]; b != 0 {
		return b
	}
	return AllBinaries
}
