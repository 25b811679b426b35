//go:build unix

package command

import (
	"os/exec"
	"sync"
	"syscall"
)

// A group is a process group. Its leader is a shell, which kills the group when a pipe from
// the test ends. So the group ends with the test, even if that is killed.
type group struct {
	leader *exec.Cmd

	mu sync.Mutex
	// isClosed is set before the number of the group can be used again.
	isClosed bool
}

func startGroup(cmd *exec.Cmd) (*group, error) {
	g := &group{leader: exec.Command("/bin/sh", "-c", `trap '' HUP INT TERM; read -r _; kill -s KILL 0`)}
	g.leader.Env = []string{}
	g.leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if _, err := g.leader.StdinPipe(); err != nil { // leader keeps it open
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

func (g *group) kill() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.isClosed {
		syscall.Kill(-g.leader.Process.Pid, syscall.SIGKILL)
	}
}

func (g *group) close() {
	g.kill()
	g.mu.Lock()
	g.isClosed = true
	g.mu.Unlock()
	g.leader.Wait()
}
