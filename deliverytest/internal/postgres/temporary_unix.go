//go:build unix

package postgres

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file starts a server that ends with the test program. If its watchdog is killed too, it ends by itself once its directory is gone.

const stop = `"$1" stop -s -m immediate -D "$2/data"`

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

// installed lists where packages put the server's programs, if not in PATH.
var installed = []string{
	"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/local/pgsql/bin",
	"/opt/homebrew/opt/postgresql*/bin", "/usr/local/opt/postgresql*/bin", "/Applications/Postgres.app/Contents/Versions/latest/bin",
}

// startTemporary returns the URL of a new server.
func startTemporary() (string, error) {
	bin := findPrograms()
	if bin == "" {
		return "", errors.New("PostgreSQL's initdb was not found, and " + Variable + " is not set. " + howToStart)
	}
	account, ok := temporary.Unprivileged("postgres")
	if !ok {
		return "", errors.New("PostgreSQL does not run as root, and there is no user postgres or nobody. " + howToStart)
	}
	ctl := filepath.Join(bin, "pg_ctl")
	dir, err := account.NewHome("postgres", stop, ctl)
	if err != nil {
		return "", err
	}
	data, log := filepath.Join(dir, "data"), filepath.Join(dir, "log")
	if out, err := account.Command(filepath.Join(bin, "initdb"), "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync").CombinedOutput(); err != nil {
		return "", fmt.Errorf("initdb: %w\n%s%s", err, out, howToStart)
	}
	if err := os.WriteFile(filepath.Join(data, "postgresql.auto.conf"), fmt.Appendf(nil, settings, dir), 0o600); err != nil {
		return "", err
	}
	if out, err := account.Command(ctl, "start", "-s", "-w", "-D", data, "-l", log).CombinedOutput(); err != nil {
		logged, _ := os.ReadFile(log)
		return "", fmt.Errorf("pg_ctl: %w\n%s%s%s", err, out, logged, howToStart)
	}
	return "postgres://postgres@/postgres?host=" + url.QueryEscape(dir), nil
}

func findPrograms() string {
	if path, err := exec.LookPath("initdb"); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil {
			return filepath.Dir(path)
		}
	}
	for _, pattern := range installed {
		if found, _ := filepath.Glob(pattern + "/initdb"); len(found) > 0 {
			return filepath.Dir(slices.Max(found))
		}
	}
	return ""
}
