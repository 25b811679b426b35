package servers

import (
	"os/exec"
	"strconv"
	"testing"
)

// Moto starts a stand-in for the services of AWS, and returns its address.
func Moto(t *testing.T) string {
	t.Helper()
	server, err := exec.LookPath("moto_server")
	if err != nil {
		return missing(t, "moto_server")
	}
	port := freePort(t)
	account{}.serve(t, port, nil, server, "--host", "127.0.0.1", "--port", strconv.Itoa(port))
	return address(port)
}
