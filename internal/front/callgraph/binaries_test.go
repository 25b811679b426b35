package callgraph

import (
	"go/types"
	"strconv"
	"testing"

	"github.com/deliverylint/deliverylint/internal/front/lower"
	"github.com/deliverylint/deliverylint/internal/ir"
)

func TestManyBinaries(t *testing.T) {
	shared := types.NewPackage("shared", "shared")
	var units []*lower.Unit
	for i := range 100 {
		main := types.NewPackage(strconv.Itoa(i), "main")
		if i%2 == 1 {
			main.SetImports([]*types.Package{shared})
		}
		units = append(units, &lower.Unit{Path: main.Path(), Types: main, Own: true})
	}
	g := newGraph(ir.NewProgram())
	g.markBinaries(units)
	users := g.BinariesOf("shared")
	var odd BinarySet
	for i, u := range units {
		own := g.BinariesOf(u.Path)
		if own.Intersects(users) != (i%2 == 1) || own.Intersects(AllBinaries.AndNot(users)) != (i%2 == 0) {
			t.Errorf("wrong membership of main package %d", i)
		}
		odd = odd.Or(own.And(users))
	}
	if odd != users || !odd.AndNot(users).IsEmpty() || g.BinariesOf("unknown") != AllBinaries {
		t.Errorf("got %v, want %v", odd, users)
	}
}
