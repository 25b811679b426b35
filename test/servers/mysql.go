package servers

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// MySQL starts MySQL itself, with its default isolation level and collation, and returns its address.
// The user root has no password.
func MySQL(t *testing.T) string {
	t.Helper()
	version, err := exec.Command("mysqld", "--version").Output()
	if err != nil || bytes.Contains(version, []byte("MariaDB")) { // which also installs a mysqld
		return missing(t, "MySQL")
	}
	dir, err := os.MkdirTemp("", "server") // the name of a test's own is too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	options := []string{
		"--no-defaults", "--datadir=" + filepath.Join(dir, "data"), "--skip-log-bin", "--performance-schema=OFF",
		"--innodb-flush-method=nosync", "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF", // no test restarts it
	}
	if os.Getuid() == 0 { // another user may be unable to reach the program
		options = append(options, "--user=root")
	}
	account{}.run(t, nil, "mysqld", slices.Concat(options, []string{"--initialize-insecure"})...)
	port := freePort(t)
	account{}.serve(t, port, nil, "mysqld", slices.Concat(options, []string{
		"--bind-address=127.0.0.1", fmt.Sprintf("--port=%d", port), "--mysqlx=OFF", "--socket=" + filepath.Join(dir, "socket"),
	})...)
	return address(port)
}
