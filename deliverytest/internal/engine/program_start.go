package engine

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
)

// This file starts the commands of a program, and notices their end.

// A Command says how to run a part of a program.
type Command struct {
	Path       string
	Args, Env  []string
	Dir        string
	Port       int
	Routes     map[string]string
	BuildFlags []string
	Open       bool
}

// Run starts a command as a part of p, and returns when it is ready. The first one makes a program the subject.
func (p *Process) Run(c Command) error {
	r := p.run
	if !p.is(idle.Starting) {
		return cmp.Or(r.err(), errors.New("deliverytest: Run must be called in Start"))
	}
	p.letOthersStart()
	r.mu.Lock()
	if _, isProgram := r.system.(*program); !isProgram {
		r.becomeProgram(r.watch.Profile)
		r.learnProfile()
	}
	prog := r.system.(*program)
	prog.isPreparing = true
	r.mu.Unlock()
	cmd, network, err := p.prepareCommand(c)
	isLater, connections := false, 0
	r.locked(func() {
		isLater = len(p.commands) > 0 && r.watch.Learner != nil
		connections = p.connections()
		prog.isPreparing = false
		r.watch.Progress = time.Now()
		if err == nil {
			err = p.startCommand(cmd, network, c.Port)
		}
	})
	if err != nil {
		if network != nil {
			network.Close()
		}
		return err
	}
	if isLater && c.Port == 0 { // the first command has subscribed or polls already
		deadline := time.Now().Add(r.watch.Timeout / 4)
		p.sleepWhile(func() bool { return p.connections() == connections && time.Now().Before(deadline) })
		p.sleep(idle.ShortPeriod)
	}
	return p.waitFor(func() (string, error) { return p.missingForStart(c.Port), nil })
}

// connections counts all that p has made. The caller holds run.mu.
func (p *Process) connections() (n int) {
	for _, l := range p.links {
		n += l.Usage().Total
	}
	return n
}

// FreePort reserves a port for the program of p.
func (p *Process) FreePort() int {
	port, err := p.run.machine.reserveFree()
	if err != nil {
		p.run.giveUp(judge.Misuse, err.Error())
		return 0
	}
	p.run.locked(func() {
		p.reserved = append(p.reserved, port)
		p.portFor[port.port] = port.port
	})
	return port.port
}

// prepareCommand builds a command and reserves its port. Both can take any time. Only a closed command has a network.
func (p *Process) prepareCommand(c Command) (*exec.Cmd, *sandbox.Network, error) {
	binary, err := p.build(c)
	if err == nil {
		err = p.reserveFixed(c.Port, binary)
	}
	if err != nil {
		return nil, nil, err
	}
	cmd := exec.Command(binary.Path, c.Args...)
	cmd.Dir = cmp.Or(c.Dir, binary.Root)
	cmd.Env = append([]string{}, c.Env...) // nil would inherit
	if !binary.IsSandboxed {
		return cmd, nil, nil
	}
	network, err := p.newNetwork(c)
	if err == nil {
		cmd.Env = append(cmd.Env, network.Env(op.Fingerprint())...)
	}
	return cmd, network, err
}

func (p *Process) build(c Command) (binary command.Binary, err error) {
	if c.Path == "" {
		return binary, errors.New("the Program has no Path")
	}
	if i := slices.IndexFunc(c.Env, func(v string) bool { return strings.Index(v, "=") < 1 }); i >= 0 {
		return binary, fmt.Errorf("element %d of Env does not have the form NAME=VALUE", i)
	}
	path, err := filepath.Abs(c.Path)
	if err != nil {
		return binary, err
	}
	binary, err = p.run.machine.build(command.Source{Path: path, Flags: c.BuildFlags, MayBeOpen: c.Open})
	switch {
	case err != nil: // the error is returned as it is
	case !binary.IsSandboxed && len(c.Routes)+len(c.BuildFlags) > 0:
		err = errors.New("a binary can have no Routes and no BuildFlags. Pass the directory of its main package")
	default:
		p.run.OnBuild(binary.Path, binary.Root)
	}
	return binary, err
}

// reserveFixed waits until no other test uses a port, unless the test has one from FreePort or Addr.
func (p *Process) reserveFixed(number int, binary command.Binary) error {
	r := p.run
	r.mu.Lock()
	mapped := p.portFor[number]
	r.mu.Unlock()
	switch {
	case mapped != 0 && mapped != number && !binary.IsSandboxed:
		return fmt.Errorf("the port %d of a binary cannot be moved by Addr. Pass the directory of its main package", number)
	case number == 0, mapped != 0:
		return nil
	case number < 0, number > 65535:
		return fmt.Errorf("the Port %d is not valid", number)
	}
	const patience = 10 * time.Minute
	port, err := r.machine.reserve(number)
	for began := time.Now(); err != nil; port, err = r.machine.reserve(number) {
		if !p.sleep(100*time.Millisecond) || time.Since(began) > patience {
			return fmt.Errorf("tests take turns at the Port by holding its UDP twin: %w", err)
		}
	}
	r.locked(func() {
		p.reserved = append(p.reserved, port)
		p.portFor[number] = number
		r.fixedPort = number
	})
	if r.machine.isOpen(number) {
		return fmt.Errorf("something else listens on the port %d, and would get the requests of the test", number)
	}
	return nil
}

// startCommand starts cmd. The caller holds run.mu.
func (p *Process) startCommand(cmd *exec.Cmd, network *sandbox.Network, port int) error {
	if p.Phase == idle.Ended {
		return errEnded
	}
	for _, l := range p.links {
		if isBroker(l) && len(p.commands) == 0 { // so far, only the test has connected
			l.testConns = l.Usage().Total
		}
	}
	r := p.run
	traceOutput := func(line string) { r.locked(func() { r.trace.Prints(p.name, r.hide(line)) }) }
	c, err := r.machine.start(cmd, traceOutput, p.exited)
	if err != nil {
		return err
	}
	if network != nil {
		p.networks = append(p.networks, network)
	}
	p.commands = append(p.commands, c)
	if port != 0 {
		p.ports = append(p.ports, port)
	}
	return nil
}

// exited is told that a command of p has ended.
func (p *Process) exited(status string) {
	r := p.run
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case p.Phase == idle.Ended: // the test has killed it
	case r.faults.IsReached(), !p.signalled.IsZero(): // as after log.Fatal; a supervisor would start it again
		r.trace.Event(p.name, "exits with "+status, "")
		p.end()
	case p.work == nil && r.trace.HasPrinted("address already in use"):
		r.giveUpLocked(judge.Misuse, "the program exits, since its port is in use. Give it one from Process.FreePort, or name its fixed one in Program.Port")
	case p.work == nil:
		r.giveUpLocked(judge.Misuse, "the program exits as it starts, with "+status)
	default:
		r.giveUpLocked(judge.Exited, "the program exits with "+status)
	}
}

// unready returns what p must do to count as started, or "".
func (p *Process) missingForStart(port int) string {
	r := p.run
	r.mu.Lock()
	learner := r.watch.Learner
	isHeld := p.isHeld
	r.mu.Unlock()
	switch {
	case isHeld, p.IsStandby && r.isBlocked(p): // it can get no further until it has its turn
		return ""
	case port != 0:
		return p.closedPort(port)
	case learner == nil: // its tables exist, and the statements of its start are known
		return ""
	case slices.ContainsFunc(p.linksTo(isBroker), func(l *link) bool { return l.consumer.IsSubscribed() }):
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if learner.AdoptPolls() {
		return ""
	}
	return "open a Port, subscribe to a broker or poll the database twice"
}

// isUnused reports whether a program has made no connection to an address that it was given. The caller holds run.mu.
func isUnused(l *link) bool { return l.Usage().Total == l.testConns }

// unconnected returns a sentence about such addresses, or "".
func (p *Process) unusedAddressHint() string {
	var stores, others []string
	for _, l := range p.linksTo(func(l *link) bool { return len(p.commands) > 0 && isUnused(l) && !l.backend.IsWeb }) {
		if isStore(l) {
			stores = append(stores, l.backend.Name)
		} else {
			others = append(others, l.backend.Name)
		}
	}
	if stores == nil && others == nil {
		return ""
	}
	return ".\nIt has not connected to the address that the test has for " +
		strings.Join(append(stores, others...), " and ") + ". " + envAdvice
}

const envAdvice = "Check the names in Env, and whether a file such as .env overrides them"
