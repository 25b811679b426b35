//go:build unix

package command

import (
	"os/exec"
	"sync"
	"syscall"
)

// A group is a Unix process group that holds a program and its child processes. The group's leader
// is a shell that reads from a pipe of the test, and kills the group when the pipe is closed. So
// the program ends with the test binary, even if the test binary is killed.
type group struct {
	// leader is the shell whose process ID is the ID of the group.
	leader *exec.Cmd

	// mu guards isClosed.
	mu sync.Mutex
	// isClosed is set before the leader is reaped. From then on the system may reuse the group's
	// ID, so no signal may be sent to that ID.
	isClosed bool
}

// startGroup creates a process group, and starts cmd in it.
func startGroup(cmd *exec.Cmd) (*group, error) {
	g := &group{leader: exec.Command("/bin/sh", "-c", `trap '' HUP INT TERM; read -r _; kill -s KILL 0`)}
	g.leader.Env = []string{}
	g.leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	// The shell waits on this pipe, and kills the group when the pipe is closed. The result can be
	// dropped, because g.leader keeps the write end open.
	if _, err := g.leader.StdinPipe(); err != nil {
		return nil, err
	}
	if err := g.leader.Start(); err != nil {
		return nil, err
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: g.leader.Process.Pid}
	if err := cmd.Start(); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

// kill sends SIGKILL to every process in the group, unless the group is closed.
func (g *group) kill() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.isClosed {
		syscall.Kill(-g.leader.Process.Pid, syscall.SIGKILL)
	}
}

// close kills every process in the group, and waits for the group's leader to exit.
func (g *group) close() {
	g.kill()
	g.mu.Lock()
	g.isClosed = true
	g.mu.Unlock()
	g.leader.Wait()
}
