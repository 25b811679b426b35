//go:build !unix

package temporary

import (
	"fmt"
	"os"
	"os/exec"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// A runner runs the programs of one server, one at a time. Package command ends a program together
// with the test binary, so a runner needs no extra process for that.
type runner struct {
	// command is the latest program, or nil before the first.
	command *command.Command
	// exited receives the exit status of the latest program, after all its output has been written.
	exited chan string
}

// newRunner returns a runner whose programs run as the current user, with the environment of the
// test.
func newRunner(Config) (*runner, error) { return new(runner), nil }

// parent returns the directory in which the server's directory is to be created.
func (r *runner) parent() string { return scratch.NearRoot() }

// watch does nothing on this system. If the test binary is killed, a later test removes the
// directory.
func (r *runner) watch(*scratch.Dir) error { return nil }

// start starts a program in the directory dir, and writes its output to the file log.
func (r *runner) start(dir, log, program string, args []string) error {
	output, err := os.Create(log)
	if err != nil {
		return err
	}
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	exited := make(chan string, 1)
	r.exited = exited
	r.command, err = command.Start(cmd, func(line string) { fmt.Fprintln(output, line) }, func(state *os.ProcessState) {
		output.Close()
		exited <- state.String()
	})
	if err != nil {
		output.Close()
	}
	return err
}

// wait blocks until the running program has exited, and returns its exit status as text.
func (r *runner) wait() string { return <-r.exited }

// poll reports whether the running program has exited, and returns its exit status as text. It does
// not block.
func (r *runner) poll() (status string, hasExited bool) {
	select {
	case status := <-r.exited:
		return status, true
	default:
		return "", false
	}
}

// stop kills any running program, and waits until it has exited.
func (r *runner) stop() {
	if r.command != nil {
		r.command.Kill()
		r.command.Wait()
	}
}
