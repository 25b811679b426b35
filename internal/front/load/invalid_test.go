package load

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestNestedInvalidTypes checks that the functions which involve an invalid type
// are dropped, and that SSA can be built for the rest.
func TestNestedInvalidTypes(t *testing.T) {
	sources := []string{
		"type L []Missing; func bad(s string) { _ = L{s} }",
		"type C chan Missing; func bad(c C, s []int) { c <- s }",
		"type F func(Missing); func bad(f F, s []int) { f(s) }",
		"type V Missing; func bad(v V) []int { return v }",
		"type S struct{ m Missing }; func bad(s []int) { _ = []*S{{s}} }",
		"type A = []Missing; var a A; func bad() []int { return a }",
		"type C interface{ ~[]Missing }; func bad[T C](t T) []int { return t }",
		"func two() (int, []Missing) { panic(0) }; func bad() (int, []int) { return two() }",
	}
	for _, typ := range []string{"[]X", "[2]X", "*[]X", "map[X]int", "map[int][]X", "chan X", "func(X)", "func() X", "struct{ f X }", "interface{ M() X }", "G[[]X]"} {
		sources = append(sources, fmt.Sprintf("type G[T any] struct{ t T }; func get() (x %[1]s) { return }; func bad() %[2]s { return get() }; var ok %[2]s; var v %[1]s = ok",
			strings.ReplaceAll(typ, "X", "Missing"), strings.ReplaceAll(typ, "X", "int")))
	}
	archive := "-- go.mod --\nmodule example.com/m\ngo 1.24\n"
	for i, source := range sources {
		archive += fmt.Sprintf("-- p%d/p.go --\npackage p\n%s\ntype R []R\nfunc good(R) {}\n", i, source)
	}
	res := mustLoad(t, archive, Config{})
	for i, source := range sources {
		broken := brokenNames(find(t, res, fmt.Sprintf("example.com/m/p%d", i)))
		if !slices.Contains(broken, "bad") || slices.Contains(broken, "good") {
			t.Errorf("%s: dropped %v", source, broken)
		}
	}
	buildSSA(res)
}
