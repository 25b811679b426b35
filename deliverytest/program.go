package deliverytest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
)

// This file starts the program under test, and notices its end.

// A Program is a command for [Process.Run].
type Program struct {
	// Path names the directory of a main package, which is built once, or a binary.
	// It is absolute, or relative to the directory of the test.
	Path string
	// Args holds its arguments, without the name of the command.
	Args []string
	// Env is its whole environment, in the form NAME=VALUE. It inherits nothing.
	Env []string
	// Dir is its working directory. The default is the root of the
	// module that it was built from, or else the directory of the test.
	Dir string
	// Port is the TCP port on which it serves at 127.0.0.1, if any. Unless that
	// comes from [Process.FreePort], one process runs at a time, and no race is tried.
	Port int
}

// Run starts a program as a part of p. Call it in Start. A crash kills the
// program, and one that exits after a fault is started again.
//
// Run returns when the program has started: it accepts connections on its Port,
// or, without one, has subscribed to a broker or polls the database. If it
// creates its own tables, Start can then insert the rows that are missing.
//
// The Handler gives the program its work: it is the Sender of a broker, or makes a
// request. The test then waits until each message is acknowledged, and each relay
// has found nothing to do. Call Run again for a relay that is a command of its own.
func (p *Process) Run(program Program) error {
	r := p.run
	if !p.is(starting) {
		return cmp.Or(r.err(), errors.New("deliverytest: Run must be called in Start"))
	}
	p.letOthersStart()
	r.mu.Lock()
	if r.habits == nil {
		r.habits, r.lesson = newHabits(), newLesson()
	}
	r.isPreparing = true
	r.mu.Unlock()
	cmd, err := p.prepareCommand(program)
	r.mu.Lock()
	r.isPreparing, r.progress = false, time.Now()
	if err == nil {
		err = p.startCommand(cmd, program.Port)
	}
	r.mu.Unlock()
	if err != nil {
		return err
	}
	return p.waitFor(func() (string, error) { return p.unready(program.Port), nil })
}

// FreePort returns a TCP port for the program of p to listen on. Each call returns another.
// Pass it to the program, and name the one on which that takes requests in [Program.Port].
func (p *Process) FreePort() int {
	port, err := command.ReserveFree()
	if err != nil {
		p.run.giveUp(misuse, err.Error())
		return 0
	}
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	p.reserved = append(p.reserved, port)
	return port.Number
}

// prepareCommand builds a program and reserves its port. Both can take any time.
func (p *Process) prepareCommand(program Program) (*exec.Cmd, error) {
	if program.Path == "" {
		return nil, errors.New("the Program has no Path")
	}
	if i := slices.IndexFunc(program.Env, func(v string) bool { return strings.Index(v, "=") < 1 }); i >= 0 {
		return nil, fmt.Errorf("element %d of Env does not have the form NAME=VALUE", i)
	}
	path, err := filepath.Abs(program.Path)
	if err != nil {
		return nil, err
	}
	binary, err := p.run.builder.Build(path)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(binary.Path, program.Args...)
	cmd.Dir, cmd.Env = cmp.Or(program.Dir, binary.Root), append([]string{}, program.Env...) // nil would inherit
	return cmd, p.reserveFixed(program.Port)
}

// reserveFixed waits until no other test uses a port, unless that is from FreePort.
func (p *Process) reserveFixed(number int) error {
	r := p.run
	r.mu.Lock()
	isFree := slices.ContainsFunc(p.reserved, func(port *command.Port) bool { return port.Number == number })
	r.mu.Unlock()
	switch {
	case number == 0, isFree:
		return nil
	case number < 0, number > 65535:
		return fmt.Errorf("the Port %d is not valid", number)
	}
	const patience = 10 * time.Minute
	port, err := command.Reserve(number)
	for began := time.Now(); err != nil; port, err = command.Reserve(number) {
		if !p.sleep(100*time.Millisecond) || time.Since(began) > patience {
			return fmt.Errorf("tests take turns at the Port by holding its UDP twin: %w", err)
		}
	}
	r.mu.Lock()
	p.reserved, r.fixedPort = append(p.reserved, port), number
	r.mu.Unlock()
	if command.IsOpen(number) {
		return fmt.Errorf("something else listens on the port %d, and would get the requests of the test", number)
	}
	return nil
}

// startCommand starts cmd. The caller holds run.mu.
func (p *Process) startCommand(cmd *exec.Cmd, port int) error {
	if p.phase == ended {
		return errEnded
	}
	r := p.run
	if len(p.commands) == 0 { // so far, only the test has connected
		p.ownConnections = p.brokerConnections()
	}
	c, err := command.Start(cmd, func(line string) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.story.prints(p, line)
	}, p.exited)
	if err != nil {
		return err
	}
	if p.commands = append(p.commands, c); port != 0 {
		p.ports = append(p.ports, port)
	}
	return nil
}

// exited is told that a program of p has ended.
func (p *Process) exited(state *os.ProcessState) {
	r := p.run
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case p.phase == ended: // the test has killed it
	case r.fault.isHit: // as after log.Fatal; a supervisor would start it again
		r.story.event(p, "exits with "+state.String(), "")
		p.end()
	case p.work == nil && r.story.hasPrinted("address already in use"):
		r.giveUpLocked(misuse, "the program exits, since its port is in use. Give it one from Process.FreePort, or name its fixed one in Program.Port")
	case p.work == nil:
		r.giveUpLocked(misuse, "the program exits as it starts, with "+state.String())
	default:
		r.giveUpLocked(exited, "the program exits with "+state.String())
	}
}

// unready returns what p must do to count as started, or "".
func (p *Process) unready(port int) string {
	r := p.run
	r.mu.Lock()
	isLearning, isStandby, isHeld, links := r.lesson != nil, p.isStandby, p.isHeld, slices.Clone(p.links)
	r.mu.Unlock()
	switch {
	case isHeld, isStandby && r.isBlocked(p): // it can get no further until it has its turn
		return ""
	case port != 0 && !command.IsOpen(port):
		return fmt.Sprintf("accept connections on the port %d", port)
	case port != 0, !isLearning: // its tables exist, and the statements of its start are known
		return ""
	case slices.ContainsFunc(links, (*broker.Link).IsSubscribed):
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lesson.hasPolled {
		r.habits.adoptRepeated()
		return ""
	}
	return "open a Port, subscribe to a broker or poll the database twice"
}

// unconnected returns a sentence about the addresses that the program was given and has not used, or "".
func (p *Process) unconnected() string {
	var names []string
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	if p.hasURL && p.proxy.Peak() == 0 {
		names = append(names, "the database")
	}
	for _, l := range p.links {
		if l.Connections() == p.ownConnections[l] {
			names = append(names, l.Kind.Name)
		}
	}
	if len(p.commands) == 0 || names == nil {
		return ""
	}
	return ".\nIt has not connected to the address that the test has for " + strings.Join(names, " and ") + ". " + checkEnv
}

const checkEnv = "Check the names in Env, and whether a file such as .env overrides them"

// brokerConnections counts those of each link so far. The caller holds run.mu.
func (p *Process) brokerConnections() map[*broker.Link]int64 {
	counts := map[*broker.Link]int64{}
	for _, l := range p.links {
		counts[l] = l.Connections()
	}
	return counts
}
