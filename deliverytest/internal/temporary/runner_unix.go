//go:build unix

package temporary

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"sync"
	"syscall"

	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// watchdogScript is the shell script that cleans up after a test binary. Each line of its input is
// the ID of the process group that now runs, or is empty if no program runs. At the end of the
// input, the script sends the signal $1 to that group, kills the group if it is still there after
// five seconds, and removes the directory $2.
const watchdogScript = `while read -r line; do group=$line; done; ` +
	`if [ "$group" ] && kill -s "$1" -- "-$group"; then n=0; ` +
	`while kill -s 0 -- "-$group"; do n=$((n + 1)); [ $n -le 50 ] || { kill -s KILL -- "-$group"; break; }; sleep 0.1; done; ` +
	`fi; rm -rf "$2"`

// launchScript is the shell script that writes its process ID to descriptor 3, the pipe to the
// shell that runs [watchdogScript], and then becomes the program in its arguments. The pipe stays
// open until the ID is written, so the watchdog learns of the program even if the test binary is
// killed meanwhile.
const launchScript = `echo $$ >&3 && exec "$@" 3>&-`

// A runner runs the programs of one server, one at a time, under a watchdog: a shell that ends the
// running program when the test binary exits.
type runner struct {
	// config says as which user and with which environment the programs run, and which signal ends
	// them.
	config Config
	// credential identifies the user who runs the programs. It is nil for the current user.
	credential *syscall.Credential
	// watchdog is the shell that ends the server and removes its directory when the test binary
	// exits; see [watchdogScript].
	watchdog *exec.Cmd
	// pipe is the writing end of the input of the shell that cleans up after the server. When the
	// pipe closes, that shell ends the server.
	pipe *os.File
	// process is the running program, which leads its own process group. It is nil if no program
	// runs.
	process *os.Process
}

// watching has a key for each runner whose watchdog, the shell that cleans up after a server, is
// running. It keeps the garbage collector from closing the runner's pipe, which would make the
// watchdog end the server.
var watching sync.Map

// newRunner chooses the user who runs the programs of a server. It starts no process.
func newRunner(config Config) (*runner, error) {
	if config.User == "" || os.Geteuid() != 0 {
		return &runner{config: config}, nil
	}
	for _, name := range []string{config.User, "nobody"} {
		if u, err := user.Lookup(name); err == nil {
			uid, _ := strconv.Atoi(u.Uid) // on Unix, both IDs are decimal numbers
			gid, _ := strconv.Atoi(u.Gid)
			return &runner{config: config, credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}, nil
		}
	}
	return nil, ErrNoUser
}

// parent returns the directory in which the server's directory is to be created.
func (r *runner) parent() string {
	if r.credential != nil { // the server runs as another user, who may have no access to the test's TMPDIR
		return "/tmp"
	}
	return scratch.NearRoot()
}

// shell returns a command that runs a script as the server's user. The script gets its own session
// and process group, so that a signal to the test's group, as from Ctrl-C, does not reach it.
func (r *runner) shell(script string, args ...string) *exec.Cmd {
	cmd := exec.Command("/bin/sh", append([]string{"-c", script, "deliverytest"}, args...)...)
	cmd.Dir = "/"
	cmd.Env = []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH"), "LC_ALL=C", "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: r.credential, Setsid: true}
	return cmd
}

// watch gives dir to the server's user, and starts the watchdog, a shell that ends the server and
// removes dir when the test binary exits. The watchdog inherits the lock of dir, so no other test
// removes dir before the server has ended.
func (r *runner) watch(dir *scratch.Dir) error {
	if r.credential != nil {
		if err := os.Chown(dir.Path, int(r.credential.Uid), int(r.credential.Gid)); err != nil {
			return err
		}
	}
	input, pipe, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	r.watchdog = r.shell(watchdogScript, cmp.Or(r.config.Signal, "KILL"), dir.Path)
	r.watchdog.Stdin = input
	r.watchdog.ExtraFiles = []*os.File{dir.Lock}
	if err := r.watchdog.Start(); err != nil {
		pipe.Close()
		return err
	}
	r.pipe = pipe
	watching.Store(r, dir)
	return nil
}

// start starts a program in the directory dir, and writes its output to the file log.
func (r *runner) start(dir, log, program string, args []string) error {
	output, err := os.Create(log)
	if err != nil {
		return err
	}
	defer output.Close()
	cmd := r.shell(launchScript, append([]string{program}, args...)...)
	cmd.Dir = dir
	cmd.Stdout = output
	cmd.Stderr = output
	cmd.ExtraFiles = []*os.File{r.pipe}
	if r.config.InheritsEnv {
		cmd.Env = nil
	}
	err = cmd.Start()
	r.process = cmd.Process
	return err
}

// wait blocks until the running program has exited, and returns its exit status as text.
func (r *runner) wait() string {
	for {
		if status, hasExited := r.reap(0); hasExited {
			return status
		}
	}
}

// poll reports whether the running program has exited, and returns its exit status as text. It does
// not block.
func (r *runner) poll() (status string, hasExited bool) { return r.reap(syscall.WNOHANG) }

// reap calls wait4 with the given options for the running program. If the program has exited, reap
// kills the rest of its process group, and tells the watchdog to forget the group, whose ID the
// system may use again.
func (r *runner) reap(options int) (status string, hasExited bool) {
	var result syscall.WaitStatus
	switch pid, err := syscall.Wait4(r.process.Pid, &result, options, nil); {
	case err == syscall.EINTR, pid == 0:
		return "", false
	case err != nil:
		status = "an unknown status: " + err.Error()
	case result.Signaled():
		status = "signal: " + result.Signal().String()
	default:
		status = fmt.Sprint("exit status ", result.ExitStatus())
	}
	syscall.Kill(-r.process.Pid, syscall.SIGKILL)
	r.pipe.WriteString("\n")
	r.process.Release()
	r.process = nil
	return status, true
}

// stop kills any running program and the shell that would clean up after it, and waits until both
// have exited.
func (r *runner) stop() {
	if r.process != nil {
		syscall.Kill(-r.process.Pid, syscall.SIGKILL)
		r.wait()
	}
	r.watchdog.Process.Kill()
	r.watchdog.Wait()
	r.pipe.Close()
	watching.Delete(r)
}
