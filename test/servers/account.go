// Package servers starts the servers that tests need, where they are installed: as a
// user that may run them, in a folder of their own, until the test is over.
package servers

import (
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// account is whom a server runs as, since some refuse to run as root.
type account struct{ credential *syscall.Credential }

// newAccount takes the first of the users that there is, and makes a folder of its
// own, which lasts until the test is over.
func newAccount(t *testing.T, users ...string) (account, string) {
	t.Helper()
	as, dir := accountAndFolder(t, users...)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return as, dir
}

// accountAndFolder is like newAccount, but the caller removes the folder.
func accountAndFolder(t *testing.T, users ...string) (account, string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "server")
	if err != nil {
		t.Fatal(err)
	}
	if os.Getuid() != 0 {
		return account{}, dir
	}
	for _, name := range append(users, "nobody") {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err1 := strconv.Atoi(u.Uid)
		gid, err2 := strconv.Atoi(u.Gid)
		if err1 != nil || err2 != nil || os.Chown(dir, uid, gid) != nil {
			continue
		}
		return account{&syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}, dir
	}
	t.Fatal("nobody but root is there to run a server as")
	return account{}, ""
}

// command is a program that writes to a file. A pipe would be kept open by the
// servers that some programs leave behind.
func (a account) command(t *testing.T, env []string, program string, args ...string) (*exec.Cmd, string) {
	t.Helper()
	log, err := os.CreateTemp(t.TempDir(), "log")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = "/", append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = log, log
	// A group of its own: a server's children end with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: a.credential, Setpgid: true}
	return cmd, log.Name()
}

// run runs a program to its end.
func (a account) run(t *testing.T, env []string, program string, args ...string) {
	t.Helper()
	cmd, log := a.command(t, env, program, args...)
	if err := cmd.Run(); err != nil {
		text, _ := os.ReadFile(log)
		t.Fatalf("%s: %v\n%s", filepath.Base(program), err, text)
	}
}

// serve starts a program and waits until it listens on port. It is killed when the test ends.
func (a account) serve(t *testing.T, port int, env []string, program string, args ...string) {
	t.Helper()
	cmd, log := a.command(t, env, program, args...)
	t.Cleanup(start(t, filepath.Base(program), cmd, log, func() error {
		conn, err := net.Dial("tcp", address(port))
		if err != nil {
			return err
		}
		return conn.Close()
	}))
}

// start starts a server that writes to the file log, and waits until ready succeeds.
func start(t *testing.T, name string, cmd *exec.Cmd, log string, ready func() error) (kill func()) {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		if err := syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL); err != nil {
			t.Error(err)
		}
		_ = cmd.Wait() // it was killed
	})
	var err error
	for end := time.Now().Add(8 * time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if err = ready(); err == nil {
			return kill
		}
	}
	kill()
	text, _ := os.ReadFile(log)
	t.Fatalf("%s does not start: %v\n%s", name, err, text)
	return nil
}

func address(port int) string {
	return "127.0.0.1:" + strconv.Itoa(port)
}

var portsTried atomic.Int32

// freePort returns a port below the ephemeral range. A server may take seconds to bind it, and
// meanwhile a listener on port 0 or an outgoing connection could get an ephemeral one.
func freePort(t *testing.T) int {
	t.Helper()
	for range 1000 {
		port := 10000 + (os.Getpid()*211+int(portsTried.Add(1)))%20000
		if l, err := net.Listen("tcp", address(port)); err == nil {
			l.Close()
			return port
		}
	}
	t.Fatal("no port is free")
	return 0
}

// missing says that a server isn't there.
func missing(t *testing.T, what string) string {
	t.Helper()
	t.Logf("%s is not installed, nor named by a variable: what needs it is only compiled", what)
	return ""
}
