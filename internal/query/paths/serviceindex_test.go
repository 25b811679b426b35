package paths

import (
	"slices"
	"testing"
)

func TestServiceIndex(t *testing.T) {
	pkgs := []string{"m/lib", "m/internal/db", "m/a/internal/db", "m/a/b/internal/db", "m/ab/internal/db", "m/a/internal/x/internal/y"}
	var ix ServiceIndex
	for i, pkg := range pkgs {
		ix.Add(pkg, i)
	}
	for _, home := range pkgs {
		var want []int
		for i, pkg := range pkgs {
			if SameService(home, pkg) {
				want = append(want, i)
			}
		}
		if got := slices.Sorted(slices.Values(ix.Near(home))); !slices.Equal(got, want) {
			t.Errorf("Near(%s) = %v, want %v", home, got, want)
		}
	}
}
