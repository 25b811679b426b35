//go:build unix

package postgres

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// This file starts a server that ends with the test program, however that ends.
//
// Tests have no hook for the end of their program, and a killed one runs none. So a
// shell waits for the end of a pipe that only this program can write to, and then stops
// the server and removes its directory. If that shell is killed too, a later test
// removes the directory, which it finds unlocked.

const watchdog = `read -r _; "$1" stop -s -m immediate -D "$2/data"; rm -rf "$2"`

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

// held keeps the pipe and the lock from being collected, which would close them.
var held []io.Closer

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
	account, err := unprivileged()
	if err != nil {
		return "", err
	}
	parent := os.TempDir()
	if account != nil || len(parent) > 60 { // that user may have no access, and the path of a socket is short
		parent = "/tmp"
	}
	scratch.Sweep(parent) // a server ends by itself once its directory is gone
	home, err := scratch.New(parent, "postgres")
	if err != nil {
		return "", err
	}
	dir := home.Path
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(name, args...)
		cmd.Dir, cmd.Env = "/", []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH"), "LC_ALL=C", "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH")}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: account, Setsid: true} // a signal to the test's group spares it
		return cmd
	}
	ctl, data, log := filepath.Join(bin, "pg_ctl"), filepath.Join(dir, "data"), filepath.Join(dir, "log")
	if err := watch(home, account, command("/bin/sh", "-c", watchdog, "deliverytest", ctl, dir)); err != nil {
		return "", errors.Join(err, home.Remove())
	}
	if out, err := command(filepath.Join(bin, "initdb"), "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync").CombinedOutput(); err != nil {
		return "", fmt.Errorf("initdb: %w\n%s%s", err, out, howToStart)
	}
	if err := os.WriteFile(filepath.Join(data, "postgresql.auto.conf"), fmt.Appendf(nil, settings, dir), 0o600); err != nil {
		return "", err
	}
	if out, err := command(ctl, "start", "-s", "-w", "-D", data, "-l", log).CombinedOutput(); err != nil {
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

// unprivileged returns the account that runs the server, or nil for the present one. PostgreSQL refuses to run as root.
func unprivileged() (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		if u, err := user.Lookup(name); err == nil {
			uid, _ := strconv.Atoi(u.Uid)
			gid, _ := strconv.Atoi(u.Gid)
			return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
		}
	}
	return nil, errors.New("PostgreSQL does not run as root, and there is no user postgres or nobody. " + howToStart)
}

// watch gives dir to account, and starts the watchdog, which keeps dir locked until it has stopped the server.
func watch(dir *scratch.Dir, account *syscall.Credential, shell *exec.Cmd) error {
	if account != nil {
		if err := os.Chown(dir.Path, int(account.Uid), int(account.Gid)); err != nil {
			return err
		}
	}
	pipe, err := shell.StdinPipe()
	if err != nil {
		return err
	}
	held, shell.ExtraFiles = append(held, dir.Lock, pipe), []*os.File{dir.Lock}
	return shell.Start()
}
