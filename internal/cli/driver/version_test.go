package driver

import "testing"

func TestReleaseOf(t *testing.T) {
	for stamped, want := range map[string]string{
		"v0.0.0-20261228174501-8b3fc48a2208":       currentRelease + "+8b3fc48a2208",
		"v0.0.0-20261228174501-8b3fc48a2208+dirty": currentRelease + "+8b3fc48a2208.dirty",
		"v0.3.0":  "v0.3.0",
		"(devel)": currentRelease,
		"":        currentRelease,
	} {
		if got := releaseOf(stamped); got != want {
			t.Errorf("releaseOf(%q) = %q, want %q", stamped, got, want)
		}
	}
}
