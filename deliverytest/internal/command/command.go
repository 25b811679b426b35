package command

import (
	"bufio"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// A Command is a running program, with the processes that it has started.
type Command struct {
	process *os.Process
	group   *group
	done    chan struct{}
}

// Start starts cmd. It passes each line of the output to print, and then the result to exited.
func Start(cmd *exec.Cmd, print func(line string), exited func(*os.ProcessState)) (*Command, error) {
	touchModules(cmd.Dir)
	from, to, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer to.Close()
	cmd.Stdout, cmd.Stderr = to, to
	g, err := startGroup(cmd)
	if err != nil {
		from.Close()
		return nil, err
	}
	c := &Command{process: cmd.Process, group: g, done: make(chan struct{})}
	printed := make(chan struct{})
	go func() {
		defer close(printed)
		lines := bufio.NewReader(from)
		isRest := false
		for {
			line, isLong, err := lines.ReadLine()
			if err != nil {
				return
			}
			if !isRest {
				print(string(line))
			}
			isRest = isLong
		}
	}()
	go func() {
		defer close(c.done)
		cmd.Wait() // the state tells how it has ended
		g.close()
		timer := time.AfterFunc(5*time.Second, func() { from.Close() }) // a process that has left the group may keep the pipe
		<-printed
		timer.Stop()
		from.Close()
		exited(cmd.ProcessState)
	}()
	return c, nil
}

// Kill ends c without warning. It does not wait.
func (c *Command) Kill() { c.group.kill() }

// CanSignal reports whether a command can be told to stop.
const CanSignal = runtime.GOOS != "windows"

// Terminate tells c to stop, as a deployment does. It does not wait.
func (c *Command) Terminate() { c.process.Signal(syscall.SIGTERM) }

// Wait returns when c has ended.
func (c *Command) Wait() { <-c.done }
