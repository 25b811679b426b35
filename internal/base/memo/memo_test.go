package memo

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestMapComputesOnce(t *testing.T) {
	var m Map[int, int]
	calls := 0
	var fib func(int) int
	fib = func(n int) int {
		if calls++; n < 2 {
			return n
		}
		return Get(&m, n-1, fib) + Get(&m, n-2, fib)
	}
	if got := Get(&m, 20, fib); got != 6765 || calls != 21 {
		t.Errorf("got %d after %d calls, want 6765 after 21", got, calls)
	}
}

// TestSearchMatchesFixpoint queries random cyclic graphs in random order.
func TestSearchMatchesFixpoint(t *testing.T) {
	const size = 12
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var edges [size][]int
		for range 18 {
			from := random.IntN(size)
			edges[from] = append(edges[from], random.IntN(size))
		}
		want := [size]bool{0: true}
		for i := range size * size {
			want[i%size] = want[i%size] || slices.ContainsFunc(edges[i%size], func(n int) bool { return want[n] })
		}
		var s Search[int, bool]
		var reaches func(int) bool
		reaches = func(n int) bool {
			return Visit(&s, n, func() bool { return slices.ContainsFunc(edges[n], reaches) || n == 0 })
		}
		for _, n := range random.Perm(size) {
			if reaches(n) != want[n] {
				t.Fatalf("%v: node %d reaches node 0 = %t", edges, n, !want[n])
			}
		}
	}
}
