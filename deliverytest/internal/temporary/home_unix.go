//go:build unix

package temporary

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"sync"
	"syscall"

	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// An Account runs the programs of a server. Its zero value is the present user.
type Account struct{ credential *syscall.Credential }

// Unprivileged returns the present user, or in place of root the one with the given name, or nobody. ok is false if there is neither.
func Unprivileged(name string) (_ Account, ok bool) {
	if os.Geteuid() != 0 {
		return Account{}, true
	}
	for _, name := range []string{name, "nobody"} {
		if u, err := user.Lookup(name); err == nil {
			uid, _ := strconv.Atoi(u.Uid)
			gid, _ := strconv.Atoi(u.Gid)
			return Account{&syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}, true
		}
	}
	return Account{}, false
}

// Command returns one that a runs in a session of its own, so that a signal to the test's group spares it.
func (a Account) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = "/", []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH"), "LC_ALL=C", "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: a.credential, Setsid: true}
	return cmd
}

// NewHome returns a directory that belongs to a, of a kind that [scratch.New] knows. When the test program
// has ended, the shell command stop runs with program as $1 and the directory as $2, and that is then removed.
func (a Account) NewHome(kind, stop, program string) (string, error) {
	parent := scratch.NearRoot()
	if a.credential != nil { // that user may have no access
		parent = "/tmp"
	}
	scratch.Sweep(parent)
	home, err := scratch.New(parent, kind)
	if err != nil {
		return "", err
	}
	if err := a.watch(home, a.Command("/bin/sh", "-c", `read -r _; `+stop+`; rm -rf "$2"`, "deliverytest", program, home.Path)); err != nil {
		return "", errors.Join(err, home.Remove())
	}
	return home.Path, nil
}

// watch gives dir to a, and starts the watchdog, which keeps dir locked until it has stopped the server.
func (a Account) watch(dir *scratch.Dir, shell *exec.Cmd) error {
	if a.credential != nil {
		if err := os.Chown(dir.Path, int(a.credential.Uid), int(a.credential.Gid)); err != nil {
			return err
		}
	}
	pipe, err := shell.StdinPipe()
	if err != nil {
		return err
	}
	hold(dir.Lock, pipe)
	shell.ExtraFiles = []*os.File{dir.Lock}
	return shell.Start()
}

var held struct {
	sync.Mutex
	files []io.Closer
}

// hold keeps files from being collected, which would close them.
func hold(files ...io.Closer) {
	held.Lock()
	defer held.Unlock()
	held.files = append(held.files, files...)
}
