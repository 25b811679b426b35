package pacer

import "testing"

func TestGrowth(t *testing.T) {
	const mib = 1 << 20
	for live, want := range map[uint64]uint64{4: 224, 350: 224, 900: 540, 1200: 896, 1800: 1800, 4096: 4096} {
		if got := growth(live*mib) / mib; got != want {
			t.Errorf("a heap of %d MiB may grow by %d MiB, want %d", live, got, want)
		}
	}
}
