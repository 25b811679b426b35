package engine

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A Handler handles the message with the given index.
type Handler func(ctx context.Context, message int) error

// A Process is one instance of the service, from its start to its crash or the end of the run. It is a [op.Host].
type Process struct {
	run    *run
	name   string // a letter
	ctx    context.Context
	cancel context.CancelFunc
	handle Handler
	// letOthersStart ends its exclusive use of Start.
	letOthersStart func()

	// The fields below are guarded by run.mu.
	*idle.Tracker
	// work is what it is doing, or has done last.
	work     *work
	relays   []func(context.Context) error
	cleanups []func()
	links    []*link
	// sessions counts the outstanding requests of each session that has any.
	sessions map[op.Session]int
	// missing is what the run is waiting for it to do.
	missing     string
	hasOperated bool
	// lostConfirmation reports whether a publish has cost it its connection, and signalled is the time of its SIGTERM, if any.
	lostConfirmation bool
	signalled        time.Time
	// pendingCrash is set while an operation hangs before the process crashes.
	pendingCrash *pendingCrash

	// Only a program has these. ports holds those on which its commands serve, and
	// isHeld reports whether one of its routines has had to wait for a race to begin.
	commands []child
	networks []*sandbox.Network
	reserved []reservation
	ports    []int
	isHeld   bool
	// portFor holds the port that stands for each of the program's, and listeners the first command that has listened on each.
	portFor   map[int]int
	listeners map[int]*sandboxOwner
}

// A work is a [op.Work] in progress.
type work struct {
	*op.Work
	// For a function, hasTried reports whether the present round has published or met a fault, so that
	// another must follow, and hasReturned whether its call has returned in a live process.
	hasTried, hasReturned bool

	// For a program, isGiven reports whether the handler has been called, and refusal is its result.
	isGiven    bool
	handlerErr error
	// hasArrived reports whether the message has reached the broker, or the request the program.
	hasArrived bool
	// collected holds the messages of a backlog. While isCollecting is set, a Sender adds to them, and sends nothing.
	collected    []op.Delivery
	isCollecting bool
	// chances counts those that it has had at rest.
	extraRounds int
}

func handling(message int) *work { return &work{Work: op.NewWork(message, false)} }
func relaying(message int) *work { return &work{Work: op.NewWork(message, true)} }

func (p *Process) is(phase idle.Phase) bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return p.Phase == phase
}

// end takes all effects from p, as a crash does. The caller holds run.mu.
func (p *Process) end() {
	p.Phase = idle.Ended
	for _, c := range p.commands {
		c.Kill()
	}
	for _, l := range p.links {
		l.Cut()
	}
	p.cancel()
	p.run.changed.Broadcast()
}

// terminate tells p to stop. The caller holds run.mu.
func (p *Process) terminate() {
	p.signalled = time.Now()
	for _, c := range p.commands {
		c.Terminate()
	}
}

// sleep reports whether p is still alive after the given time.
func (p *Process) sleep(d time.Duration) bool { return !closesWithin(p.ctx.Done(), d) }

// Refuse ends the run, since the test is at fault. It does nothing after the end of p.
func (p *Process) Refuse(why string) {
	p.run.locked(func() {
		if p.Phase != idle.Ended {
			p.run.giveUpLocked(judge.Misuse, why)
		}
	})
}

// IsWord reports whether text is the same for each entity.
func (p *Process) IsWord(text string) bool { return p.run.IsWord(text) }

// Cleanup registers a function to call when p has ended.
func (p *Process) Cleanup(f func()) { p.run.locked(func() { p.cleanups = append(p.cleanups, f) }) }

// Relay registers one round of a relay of a function.
func (p *Process) Relay(round func(context.Context) error) {
	p.run.locked(func() { p.relays = append(p.relays, round) })
}

// Publish is a step that adds a message to the result, without a broker.
func (p *Process) Publish(topic string, body any) error {
	row, err := state.Message(body)
	if err != nil {
		p.run.giveUp(judge.Misuse, "the message to "+topic+" cannot be encoded: "+err.Error())
		return err
	}
	o := op.Publishing(op.Message{Topic: topic}, op.NoRisk)
	o.Server = "the broker"
	return p.Wrap(o, func() error {
		p.run.locked(func() { p.run.addMessage(p, topic, row) })
		return nil
	})
}

var (
	errInjected = errors.New(op.InjectedFailure)
	errEnded    = errors.New("deliverytest: the process has ended")
	errorFor    = map[op.Verdict]error{op.Fail: errInjected, op.Cut: errEnded}
)

// Wrap makes call the step s, for which there is no proxy.
func (p *Process) Wrap(o op.Operation, call func() error) error {
	d := p.run.carryOut(func() decision { return p.run.admit(p, o) })
	if err := errorFor[d.verdict]; err != nil {
		return err
	}
	if err := call(); err != nil {
		return err
	}
	return errorFor[d.responseVerdict]
}

// A sharedState is data of the test that outlasts a crash.
type sharedState struct {
	once  sync.Once
	value any
	read  func() (any, error)
}

// State returns the value with the given name. The first call in each run creates it, with the function that reads it for the result.
func (p *Process) State(name string, create func() (value any, read func() (any, error))) any {
	r := p.run
	r.mu.Lock()
	if r.states[name] == nil {
		r.states[name] = new(sharedState)
	}
	s := r.states[name]
	r.mu.Unlock()
	s.once.Do(func() {
		value, read := create()
		r.locked(func() { s.value, s.read = value, read })
	})
	return s.value
}
