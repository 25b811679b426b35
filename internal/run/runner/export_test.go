package runner

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/affected"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// OnLoad calls hook with the packages of each module that t loads.
func OnLoad(t *testing.T, hook func(*load.Result)) {
	old := testHookLoaded
	testHookLoaded = hook
	t.Cleanup(func() { testHookLoaded = old })
}

// AlwaysConfine makes the runs of t confine themselves to a region of any size.
func AlwaysConfine(t *testing.T) {
	old := testHookIsSmall
	testHookIsSmall = func(*affected.Region) bool { return true }
	t.Cleanup(func() { testHookIsSmall = old })
}
