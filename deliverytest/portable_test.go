package deliverytest_test

import (
	"os/exec"
	"testing"
)

// TestPortable checks that this package and its dependencies compile for macOS and Windows. It
// leaves out the modules of the brokers, which have no code that is specific to an operating
// system.
func TestPortable(t *testing.T) {
	for _, system := range []string{"darwin", "windows"} {
		cmd := exec.Command("go", "build", ".")
		cmd.Env = append(cmd.Environ(), "GOOS="+system, "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("for %s: %v\n%s", system, err, out)
		}
	}
}
