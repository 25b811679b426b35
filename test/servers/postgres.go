package servers

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// Postgres starts a server with settings ("max_connections=300"), or takes the one of
// TEST_DATABASE_URL. Without either it is empty, and the tests that need one say so.
// No test restarts the server, so by default it does not sync to disk.
func Postgres(t *testing.T, settings ...string) string {
	t.Helper()
	if dsn := os.Getenv("TEST_DATABASE_URL"); dsn != "" {
		return dsn
	}
	bin := postgresBin()
	if bin == "" {
		if os.Getenv("CI") != "" {
			t.Error("a full check needs PostgreSQL")
		}
		return missing(t, "PostgreSQL")
	}
	as, dir := newAccount(t, "postgres")
	data := filepath.Join(dir, "data")
	initCluster(t, as, bin, data)
	port := freePort(t) // as late as possible, since a parallel test may take it
	options := fmt.Sprintf("-p %d -k %s -c listen_addresses=127.0.0.1 -c fsync=off -c jit=off", port, dir)
	for _, s := range settings {
		options += " -c " + s
	}
	ctl := filepath.Join(bin, "pg_ctl")
	as.run(t, nil, ctl, "-D", data, "-l", filepath.Join(dir, "log"), "-w", "start",
		"-o", options)
	t.Cleanup(func() { as.run(t, nil, ctl, "-D", data, "-m", "immediate", "-w", "stop") })
	return fmt.Sprintf("postgres://postgres@127.0.0.1:%d/postgres?sslmode=disable", port)
}

// emptyCluster is a tar archive of what initdb wrote for the first server of this process.
var emptyCluster struct {
	sync.Mutex
	archive []byte
}

// initCluster creates the data directory of a server. Unpacking a copy is faster than initdb.
func initCluster(t *testing.T, as account, bin, data string) {
	t.Helper()
	emptyCluster.Lock()
	defer emptyCluster.Unlock()
	parent, name := filepath.Split(data)
	if emptyCluster.archive == nil {
		as.run(t, nil, filepath.Join(bin, "initdb"), "-D", data, "-A", "trust", "-U", "postgres", "--no-sync")
		archive, err := exec.Command("tar", "-C", parent, "-cf", "-", name).Output()
		if err != nil {
			t.Fatalf("archiving %s: %v", data, err)
		}
		emptyCluster.archive = archive
		return
	}
	unpack := exec.Command("tar", "-C", parent, "-xf", "-") // for root, tar restores the owner
	unpack.Stdin = bytes.NewReader(emptyCluster.archive)
	if out, err := unpack.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", unpack, err, out)
	}
}

func postgresBin() string {
	if path, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(path)
	}
	// Debian keeps them out of PATH.
	if found, _ := filepath.Glob("/usr/lib/postgresql/*/bin"); len(found) > 0 {
		return found[len(found)-1]
	}
	return ""
}
