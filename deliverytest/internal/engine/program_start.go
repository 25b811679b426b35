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

// This file compiles and starts the executables of a program, waits until they are ready, and
// notices when they exit.

// A Command says how to run one executable of the program under test. A program may have several
// commands, such as a consumer and a relay.
type Command struct {
	// Path is the directory of a main package to build, or the path of a binary.
	Path string
	// Args holds the command-line arguments, without the name of the command.
	Args []string
	// Env holds the environment variables, in the form NAME=VALUE. The command inherits none from
	// the test.
	Env []string
	// Dir is the working directory. If it is empty, an executable that the test has compiled runs
	// in the root of its module.
	Dir string
	// Port is the port on which the command takes requests, or 0. The command is ready when this
	// port is open.
	Port int
	// Routes maps an address that the command dials to the address to which the sandbox leads the
	// connection.
	Routes map[string]string
	// BuildFlags holds further flags for go build.
	BuildFlags []string
	// Open allows a command whose connections the sandbox cannot isolate: a prebuilt binary, or a
	// program with C code.
	Open bool
}

// Run compiles and starts the executable c as a part of process p, and returns when the executable
// is ready for messages. It must be called in the test's Start function. The first call makes the
// test an end-to-end test.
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
	if isLater && c.Port == 0 {
		// A subscription or a poll does not show that a program's second or later executable is
		// ready, since the first executable already subscribes or polls. Run waits for a new
		// connection to a proxy instead.
		deadline := time.Now().Add(r.watch.Timeout / 4)
		p.sleepWhile(func() bool { return p.connections() == connections && time.Now().Before(deadline) })
		p.sleep(idle.ShortPeriod)
	}
	err = p.waitFor(func() (string, error) { return p.missingForStart(c.Port), nil })
	onlyListens := false
	r.locked(func() { onlyListens = r.watch.Listens > 0 })
	if onlyListens {
		// Such a program mostly looks for old work once it listens. That is a part of its start.
		p.sleep(idle.Settling)
	}
	return err
}

// listens returns the number of LISTEN statements that are in effect for process p. The caller holds
// run.mu.
func (p *Process) listens() (n int) {
	for _, l := range p.links {
		if listener, ok := l.Client.(op.Listener); ok {
			n += listener.Listens()
		}
	}
	return n
}

// adoptListens is called when process p has used up its time without a sign that it has started. If
// p listens for notifications, adoptListens makes that the sign for all later processes, and returns
// true. It is not taken for one any sooner, since the program may also have a slow poll, which the
// test must learn. The caller holds run.mu.
func (prog *program) adoptListens(p *Process) bool {
	if prog.watch.Learner == nil || prog.watch.Listens > 0 || p.missing != anySignOfStart || p.listens() == 0 {
		return false
	}
	prog.watch.Listens = p.listens()
	prog.watch.Progress = time.Now()
	return true
}

// anySignOfStart says what a program without a Port must do to count as started.
const anySignOfStart = "open a Port, subscribe to a broker, listen for notifications or poll the database twice"

// connections returns the number of connections that process p has made to all its proxies so far.
// The caller holds run.mu.
func (p *Process) connections() (n int) {
	for _, l := range p.links {
		n += l.Usage().Total
	}
	return n
}

// FreePort reserves an unused port for the program until process p is stopped, and returns the
// port's number. If that fails, it ends the run and returns 0.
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

// prepareCommand compiles the executable c and reserves its port, both of which may take long. It
// returns the command, not yet started, and its isolated network. The network is nil if the command
// does not run in a sandbox. The caller must not hold run.mu.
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
	cmd.Env = p.environment(c)
	if !binary.IsSandboxed {
		return cmd, nil, nil
	}
	network, err := p.newNetwork(c)
	if err == nil {
		cmd.Env = append(cmd.Env, network.Env(op.Fingerprint())...)
	}
	return cmd, network, err
}

// environment returns the variables of the executable c: those that the servers of process p supply,
// and then its own. If a name is repeated, package exec uses the last value. The caller must not hold
// run.mu.
func (p *Process) environment(c Command) []string {
	env := []string{} // with nil, the command would inherit the environment of the test
	for _, l := range p.linksTo(func(l *link) bool { return l.backend.Env != nil }) {
		env = append(env, l.backend.Env...)
	}
	return append(env, c.Env...)
}

// build checks the fields of c, and compiles the command unless its Path names a binary. It tells
// [Spec.OnBuild] about the binary.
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

// reserveFixed reserves the port with the given number for an executable that listens on exactly
// that port, and waits while another test has that port. It does nothing for the number 0, for a
// port from [Process.FreePort], or for a port that [Process.Addr] has replaced by a free port. The
// caller must not hold run.mu.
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

// startCommand starts cmd as a part of process p, and sends its output to the trace. network is the
// command's isolated network or nil, and port is the port on which it takes requests or 0. The
// caller holds run.mu.
func (p *Process) startCommand(cmd *exec.Cmd, network *sandbox.Network, port int) error {
	if p.hasEnded() {
		return errEnded
	}
	for _, l := range p.links {
		if l.consumer != nil && len(p.commands) == 0 {
			// No command runs yet, so all connections to the broker are the test's own.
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

// exited is called when an executable of process p has exited with the given status. After a fault
// or SIGTERM, the exit counts as a crash of p. Any other exit that the test has not caused ends the
// run with an error. The caller must not hold run.mu.
func (p *Process) exited(status string) {
	r := p.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() { // the test itself has killed the executable
		return
	}
	r.trace.Exits(p.name)
	switch {
	case r.faults.IsReached(), r.faults.IsInjected(), !p.signalled.IsZero():
		// A program may exit after a fault, as with log.Fatal. A supervisor would start it again.
		r.trace.Event(p.name, "exits with "+status, "")
		p.end()
	case p.work == nil && r.trace.HasPrinted("address already in use"):
		r.giveUpLocked(judge.Misuse, "the program exits, since its port is in use. Give it one from Process.FreePort, or name its fixed one in Program.Port")
	case p.work == nil:
		r.hasExitedEarly = true
		text := "the program exits as it starts, with " + status
		if r.Setup != nil && r.trace.HasPrinted("already exists") {
			text += ". If it creates its own tables, leave them out of Setup, and insert your rows in Start after Run"
		}
		r.giveUpLocked(judge.Misuse, text)
	default:
		r.hasExitedEarly = true
		r.giveUpLocked(judge.Exited, "the program exits with "+status)
	}
}

// missingForStart returns what process p must still do to count as started, such as "accept
// connections on the port 8080", or "" if p is ready. port is the port on which the new command
// takes requests, or 0. The caller must not hold run.mu.
func (p *Process) missingForStart(port int) string {
	r := p.run
	r.mu.Lock()
	learner := r.watch.Learner
	isHeld := p.isHeld
	wantedListens, listens := r.watch.Listens, p.listens()
	r.mu.Unlock()
	switch {
	case isHeld, p.IsStandby && r.isBlocked(p):
		// The second process of a race can get no further until the first process is paused.
		return ""
	case port != 0:
		return p.closedPort(port)
	case listens < wantedListens:
		// A notification that comes before the program listens would be lost.
		return "listen for notifications"
	case wantedListens > 0:
		return ""
	case learner == nil:
		// The program counts as ready at once: its tables exist, and an earlier run has learned
		// which statements it makes as it starts.
		return ""
	case slices.ContainsFunc(p.linksTo(isBroker), func(l *link) bool { return l.consumer.IsSubscribed() }):
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if learner.AdoptPolls() {
		return ""
	}
	return anySignOfStart
}

// isUnused reports whether the program has made no connection to the proxy of l. The test's own
// connections do not count. The caller holds run.mu.
func isUnused(l *link) bool { return l.Usage().Total == l.testConns }

// unusedAddressHint returns a sentence for an error message that names each database and broker to
// which the program has never connected, or "" if there is none. The caller must not hold run.mu.
func (p *Process) unusedAddressHint() string {
	var stores, others []string
	isNeglected := func(l *link) bool {
		// A server may have two proxies, of which a program needs only one; see [op.Backend.TLS].
		isUsed := func(other *link) bool { return other.backend.Name == l.backend.Name && !isUnused(other) }
		return len(p.commands) > 0 && !l.backend.IsWeb && !slices.ContainsFunc(p.links, isUsed)
	}
	for _, l := range p.linksTo(isNeglected) {
		if isStore(l) {
			stores = append(stores, l.backend.Name)
		} else if !slices.Contains(others, l.backend.Name) {
			others = append(others, l.backend.Name)
		}
	}
	if stores == nil && others == nil {
		return ""
	}
	return ".\nIt has not connected to the address that the test has for " +
		strings.Join(append(stores, others...), " and ") + ". " + envAdvice
}

// envAdvice is a part of each error about a program that has not connected to an address that the
// test has given it.
const envAdvice = "Check the names in Env, and whether a file such as .env overrides them"
