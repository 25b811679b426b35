package command

import (
	"bufio"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// A Command is a running program, together with the child processes that it has started.
type Command struct {
	// process is the program's main process.
	process *os.Process
	// group contains the main process and its children, so that all of them can be killed together.
	group *group
	// done is closed when the program has exited and all callbacks of Start have returned.
	done chan struct{}
}

// longestLine is the number of bytes at which a line of a program's output is cut off.
const longestLine = 1 << 16

// Start starts cmd in a process group that is killed when the test binary exits. It calls print for
// each line of the program's standard output and standard error, and cuts off very long lines. When
// the program has exited and its output has been read, Start's goroutine calls exited.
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
		lines := bufio.NewReaderSize(from, longestLine)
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
		cmd.Wait() // cmd.ProcessState says how the program exited.
		g.close()
		// A child that has left the process group may keep the pipe open, so do not wait for it
		// forever.
		timer := time.AfterFunc(5*time.Second, func() { from.Close() })
		<-printed
		timer.Stop()
		from.Close()
		exited(cmd.ProcessState)
	}()
	return c, nil
}

// Kill kills the program and its child processes at once, as a crash would. It does not wait for
// them to exit.
func (c *Command) Kill() { c.group.kill() }

// CanSignal is true if [Command.Terminate] works on this operating system. Windows has no SIGTERM.
const CanSignal = runtime.GOOS != "windows"

// Terminate sends SIGTERM to the program's main process, as a deployment does to stop it
// gracefully. It does not wait for the program to exit.
func (c *Command) Terminate() { c.process.Signal(syscall.SIGTERM) }

// Wait blocks until the program has exited and the callbacks that were passed to [Start] have
// returned.
func (c *Command) Wait() { <-c.done }
