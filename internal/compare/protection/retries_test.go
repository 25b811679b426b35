package protection

import "testing"

func TestWorseOutageFate(t *testing.T) {
	for _, c := range []struct {
		old, now outageFate
		want     bool
	}{
		{alwaysKept, mayBeLost, true},
		{alwaysKept, sometimesLost, true},
		{mayBeLost, sometimesLost, false},
		{mayBeLost, alwaysLost, true},
		{sometimesLost, sometimesLost, false},
		{sometimesLost, alwaysLost, true},
	} {
		if got := c.now.isWorseThan(c.old); got != c.want {
			t.Errorf("from %d to %d: got %t, want %t", c.old, c.now, got, c.want)
		}
	}
}
