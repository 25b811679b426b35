//go:build unix

package temporary

import (
	"os"
	"os/exec"
	"syscall"
)

// A Process is killed when the test program ends. No goroutine waits for it, which a test could take for a leak.
type Process struct{ cmd *exec.Cmd }

// tie runs its arguments, and kills their group at the end of its input.
const tie = `exec 3<&0; (read -r _ <&3; kill -9 0) & exec "$@" </dev/null`

// Start runs a program as a, and adds its output to the file log.
func (a Account) Start(log, program string, args ...string) (Process, error) {
	output, err := os.OpenFile(log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return Process{}, err
	}
	defer output.Close()
	cmd := a.Command("/bin/sh", append([]string{"-c", tie, "deliverytest", program}, args...)...)
	cmd.Stdout, cmd.Stderr = output, output
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return Process{}, err
	}
	hold(pipe)
	return Process{cmd}, cmd.Start()
}

// Wait returns when p has ended, with an error unless it has succeeded.
func (p Process) Wait() error { return p.cmd.Wait() }

// HasEnded reports that at once. Wait must not follow it.
func (p Process) HasEnded() bool {
	pid, err := syscall.Wait4(p.cmd.Process.Pid, nil, syscall.WNOHANG, nil)
	return pid > 0 || err == syscall.ECHILD
}
