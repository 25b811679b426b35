package deliverytest_test

import (
	"os/exec"
	"testing"
)

// TestPortable checks that the code for other systems compiles. The modules of the brokers have none.
func TestPortable(t *testing.T) {
	for _, system := range []string{"darwin", "windows"} {
		cmd := exec.Command("go", "build", ".")
		cmd.Env = append(cmd.Environ(), "GOOS="+system, "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("for %s: %v\n%s", system, err, out)
		}
	}
}
