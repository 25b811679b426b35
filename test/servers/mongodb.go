package servers

import (
	"os/exec"
	"strconv"
	"testing"
)

// MongoDB starts the only member of the replica set "test", and returns its address. The caller
// initiates the set. The transaction of a killed client keeps its locks for a few seconds.
func MongoDB(t *testing.T) string {
	t.Helper()
	server, err := exec.LookPath("mongod")
	if err != nil {
		return missing(t, "MongoDB")
	}
	port := freePort(t)
	account{}.serve(t, port, nil, server, "--bind_ip", "127.0.0.1", "--port", strconv.Itoa(port), "--nounixsocket",
		"--dbpath", t.TempDir(), "--replSet", "test", "--setParameter", "transactionLifetimeLimitSeconds=2")
	return address(port)
}
