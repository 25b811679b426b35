package pacer

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestGrowth(t *testing.T) {
	const mib = 1 << 20
	for live, want := range map[uint64]uint64{4: 224, 350: 224, 900: 540, 1200: 896, 1800: 1200, 4096: 2048} {
		if got := growth(live*mib) / mib; got != want {
			t.Errorf("a heap of %d MiB may grow by %d MiB, want %d", live, got, want)
		}
	}
}

func TestPaceCollectsAtGoal(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	collections := func() uint64 { return measure("/gc/cycles/forced:gc-cycles") }
	pace()
	before := collections()
	for _, want := range []uint64{0, 1} { // the second allocation passes the goal
		runtime.KeepAlive(make([]byte, peak*11/20))
		pace()
		Yield()
		if got := collections() - before; got != want {
			t.Fatalf("got %d collections, want %d", got, want)
		}
	}
}
