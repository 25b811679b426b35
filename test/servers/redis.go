package servers

import (
	"os/exec"
	"strconv"
	"testing"
)

// Redis starts a server that keeps its data in memory, and returns its address.
func Redis(t *testing.T) string {
	t.Helper()
	server, err := exec.LookPath("redis-server")
	if err != nil {
		return missing(t, "Redis")
	}
	port := freePort(t)
	account{}.serve(t, port, nil, server, "--bind", "127.0.0.1", "--port", strconv.Itoa(port), "--dir", t.TempDir(), "--save", "")
	return address(port)
}
