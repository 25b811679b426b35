package postgres

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file starts a temporary PostgreSQL server for a test binary that is not given a server.

// settings is the format of the temporary server's configuration file, and takes the directory for
// the server's Unix socket. The settings turn off TCP and all durability, which makes the server
// faster.
const settings = `
listen_addresses = ''
unix_socket_directories = '%s'
max_connections = 300
fsync = off
full_page_writes = off
synchronous_commit = off
wal_level = minimal
max_wal_senders = 0
autovacuum = off
jit = off
`

// installed lists glob patterns for the directories outside PATH in which packages install
// PostgreSQL's programs.
var installed = []string{
	"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/local/pgsql/bin",
	"/opt/homebrew/opt/postgresql*/bin", "/usr/local/opt/postgresql*/bin", "/Applications/Postgres.app/Contents/Versions/latest/bin",
}

// startTemporary starts a server that ends with the test binary, and returns its URL.
func startTemporary() (string, error) {
	if !temporary.HasUnixSockets {
		return "", errors.New("on this system, the tests need a running server. " + howToStart)
	}
	found := temporary.Find(installed, "initdb")
	if found == "" {
		return "", errors.New("PostgreSQL's initdb was not found, and " + Variable + " is not set. " + howToStart)
	}
	// A watchdog shell stops PostgreSQL with SIGQUIT when the test binary ends. PostgreSQL then
	// exits at once but still frees its shared memory. If the watchdog is killed too, PostgreSQL
	// exits by itself once a later test has removed the server's directory.
	server, err := temporary.New(temporary.Config{Kind: "postgres", User: "postgres", Signal: "QUIT"})
	if errors.Is(err, temporary.ErrNoUser) {
		return "", errors.New("PostgreSQL does not run as root, and there is no user postgres or nobody. " + howToStart)
	} else if err != nil {
		return "", err
	}
	if err := startCluster(server, found); err != nil {
		return "", errors.Join(fmt.Errorf("%w\n%s", err, howToStart), server.Stop())
	}
	return "postgres://postgres@/postgres?host=" + url.QueryEscape(server.Dir()), nil
}

// startCluster creates a cluster in the directory of server with the program initdb, and starts the
// program postgres from the same installation on that cluster.
func startCluster(server *temporary.Server, initdb string) error {
	initdb, err := filepath.EvalSymlinks(initdb)
	if err != nil {
		return err
	}
	data := server.Path("data")
	if _, err := server.Run(initdb, "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync"); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(data, "postgresql.auto.conf"), fmt.Appendf(nil, settings, server.Dir()), 0o600); err != nil {
		return err
	}
	isReady := func() bool { // the server writes its status into its PID file
		status, _ := os.ReadFile(filepath.Join(data, "postmaster.pid"))
		return strings.Contains(string(status), "\nready")
	}
	return server.Start(isReady, filepath.Join(filepath.Dir(initdb), "postgres"), "-D", data)
}
