package pacer

import "testing"

func TestGrowth(t *testing.T) {
	const mib = 1 << 20
	for live, want := range map[uint64]uint64{4: 256, 384: 256, 900: 600, 1200: 976, 1536: 1536, 4096: 4096} {
		if got := growth(live*mib) / mib; got != want {
			t.Errorf("a heap of %d MiB may grow by %d MiB, want %d", live, got, want)
		}
	}
}
