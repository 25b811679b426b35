package engine

import (
	"net"
	"os"
	"os/exec"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A machine provides the sockets, ports and child processes that the runs of one test use.
// The engine's own tests use a machine that exists only in memory.
type machine interface {
	// listen returns a listener on an unused loopback port, for the proxy between one process and
	// one server.
	listen() (net.Listener, error)
	// build compiles a program. It compiles each combination of package and flags only once.
	build(command.Source) (command.Binary, error)
	// start starts cmd. It calls print for each line of the command's output. When the command has
	// ended, it calls exited with a status such as "exit status 1".
	start(cmd *exec.Cmd, print func(line string), exited func(status string)) (child, error)
	// reserve keeps other tests from using a port. It fails if another test has reserved the port.
	reserve(port int) (reservation, error)
	// reserveFree reserves a port on which nothing listens.
	reserveFree() (reservation, error)
	// isOpen reports whether something listens on a loopback port.
	isOpen(port int) bool
	// close removes the programs that build has compiled.
	close() error
}

// A child is a running executable of the program under test.
type child interface {
	// Kill ends the command without warning. It does not block.
	Kill()
	// Terminate sends SIGTERM to the command. It does not block.
	Terminate()
	// Wait blocks until the command has exited.
	Wait()
}

// A reservation keeps the tests on this computer from giving one port to two programs.
type reservation struct {
	// port is the number of the reserved TCP port.
	port int
	// release lets other tests use the port again.
	release func()
}

// localMachine is the [machine] that uses the operating system.
type localMachine struct {
	// builder keeps the compiled programs until close is called.
	builder command.Builder
}

func (*localMachine) listen() (net.Listener, error) { return op.ListenUnused() }

func (m *localMachine) build(s command.Source) (command.Binary, error) { return m.builder.Build(s) }

func (*localMachine) start(cmd *exec.Cmd, print func(line string), exited func(status string)) (child, error) {
	return command.Start(cmd, print, func(s *os.ProcessState) { exited(s.String()) })
}

func (*localMachine) reserve(port int) (reservation, error) {
	return reservationOf(command.Reserve(port))
}

func (*localMachine) reserveFree() (reservation, error) { return reservationOf(command.ReserveFree()) }

// reservationOf converts the results of [command.Reserve] or [command.ReserveFree] to a
// reservation.
func reservationOf(port *command.Port, err error) (reservation, error) {
	if err != nil {
		return reservation{}, err
	}
	return reservation{port: port.Number, release: port.Release}, nil
}

func (*localMachine) isOpen(port int) bool { return command.IsOpen(port) }

func (m *localMachine) close() error { return m.builder.Close() }
