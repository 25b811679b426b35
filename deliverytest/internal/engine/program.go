package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A program is the [subject] that runs by itself. The test gives it a message, and waits for its rest.
type program struct {
	*run
	// isPreparing is set while a command is built or waits for its port, when no time counts. It is guarded by run.mu.
	isPreparing bool
	// onlyRelays is set while it gets its chances after its rest, when it has no message in its hands. It is guarded likewise.
	onlyRelays bool
	// heldAtStart is the time for which statements have waited for a first request. It is guarded likewise.
	heldAtStart time.Duration
}

// becomeProgram makes a program with the given habits the subject of r.
func (r *run) becomeProgram(profile *idle.Profile) {
	r.become(&program{run: r}, 20*time.Second, 6) // the test must wait out its backoff
	r.watch.Profile, r.relay.IsConcurrent, r.relay.ReadsOutbox = profile, true, profile.ReadsOutbox()
	r.relay.Operations = append(r.relay.Operations, profile.BackgroundQueries()...)
}

func (g *program) decide(p *Process, o op.Operation) (idle.Request, decision) {
	request := p.Sends(o, time.Now())
	if request.IsWork {
		return request, g.admit(p, request.Operation)
	}
	d := decision{process: p, verdict: op.Pass}
	if request.IsBackground && p.work != nil {
		if effect := g.faults.MeetPoll(p.Work, request.PollName()); effect.GivesError() {
			g.trace.Operation(p.name, o.Text, effect.Remark)
			p.Advances(time.Now())
			d.verdict = effect.Before
			d.responseVerdict = effect.After
			return request, d
		}
	}
	if request.IsOfStart {
		d.add(g.holdStart(p, o)...)
	} else {
		d.add(g.holdBackground(p, o)...)
	}
	d.add(awaitTurn{}, cutIf(p.hasEnded))
	return request, d
}

// holdStart returns the actions for a statement that p makes as it starts.
func (g *program) holdStart(p *Process, o op.Operation) []action {
	if g.spawned > 1 {
		g.trace.Starts(p.name, o.Text)
	}
	if g.faults.Last().Kind.SlowsStart && len(p.ports) > 0 && !o.IsMigration && !o.IsTxControl() {
		return g.awaitRequest(p, o)
	}
	return nil
}

// holdBackground returns the actions for a background query of p.
func (g *program) holdBackground(p *Process, o op.Operation) (actions []action) {
	if g.watch.IsRelay(o.Shape) {
		// The wait has a limit, because a handler may need the relay's connection.
		actions = append(actions, pollWhile{condition: func() bool { return g.watch.HoldsRelay }, limit: g.watch.Patience()})
	}
	// The relay of a race's second process must not take the rows with which the first is to be paused.
	awaitsRace := func() bool { return p.IsStandby && p.Phase != idle.Working && !p.hasEnded() }
	return append(actions, update(func() { p.isHeld = p.isHeld || awaitsRace() }), waitWhile(awaitsRace))
}

// workFor takes any step for one of the latest work, since a program has no calls.
func (g *program) workFor(p *Process, o op.Operation) *work {
	const maxSteps = 5000 // ends a loop that has no pause
	if p.work != nil && len(p.work.Operations) >= maxSteps {
		g.giveUpLocked(judge.TimedOut, fmt.Sprintf("the program keeps repeating its operations, and has made %d of them", maxSteps))
		return nil
	}
	if g.onlyRelays && o.Kind == op.Publish && p.work != nil && p.work.HasPolled() { // as the fallback of a direct publish does
		g.relay.Operations = append(slices.Clip(g.relay.Operations), o)
	}
	return p.work
}

func (g *program) hang(p *Process, o op.Operation, length fault.Hang) (actions []action) {
	watch := &g.watch
	patience := watch.Patience()

	// First, the operation waits for the next message, if the scenario sends one meanwhile.
	nextMessage := pollWhile{condition: func() bool { return g.faults.Last().AwaitsNextMessage }}
	if length == fault.UntilNextMessage {
		nextMessage.limit = patience // the next request may itself wait for the operation that hangs
	}
	actions = append(actions, nextMessage)

	// An acknowledgement may be for an event that the service itself has published. It waits for
	// the relay to finish. A duplicate after the crash can then only come from the event's handler.
	if o.Kind == op.Ack && p.work.HasPolled() && watch.HasPoll() {
		isAtWork := func() bool { return p.IsBusy() || p.AwaitedPoll(false, time.Now()) != "" }
		actions = append(actions, pollWhile{condition: isAtWork, limit: patience}, update(func() {
			g.relay.WasIdle = !isAtWork()
			watch.Progress = time.Now()
		}))
	}

	duration := watch.HangTime(length, o)
	if duration == 0 {
		return actions
	}
	// The time for which the test holds the operation must not count against the program.
	actions = append(actions, update(func() { watch.Progress = time.Now().Add(duration + patience) }))
	// If the program is known to acknowledge early, the operation waits for that, however slow the machine is.
	if watch.IsUnacknowledged && slices.Contains(g.faultFree.Works[p.work.Message].Acks, op.Acknowledgement.First()) {
		lacksAck := func() bool { return p.work.Counts[op.Acknowledgement] == 0 }
		actions = append(actions, pollWhile{condition: lacksAck, limit: patience})
	}
	return append(actions, sleep(duration), update(func() { watch.Progress = time.Now() }))
}

func (g *program) task(p *Process, w *work) func() error {
	switch {
	case w.IsRelay && p.IsStandby: // the first process has done that all along
		g.trace.Event(p.name, "runs its relay", "")
	case !w.IsRelay && !w.isGiven:
		g.gets(p, w.Message)
	}
	return func() error { return g.attend(p, w) }
}

// attend gives p the message of w, unless an earlier process has had it, and waits for its rest.
func (g *program) attend(p *Process, w *work) error {
	if !w.IsRelay && !w.isGiven {
		if err := p.waitFor(func() (string, error) { return p.closedPort(p.ports...), nil }); err != nil {
			return err
		}
		g.locked(func() {
			g.checkRefused()
			w.isGiven, w.hasArrived = true, true // unless the handler then waits for a subscription
			p.Advances(time.Now())
		})
		w.refusal = g.recordResponse(p, w, g.hidden(p.handle(p.ctx, w.Message)))
		if last := g.lastFault(); last.AwaitsNextMessage && last.Message == w.Message && w.refusal == nil {
			w.refusal = g.sendDuringFault(p, w.Message+1)
		}
	}
	if err := p.awaitIdle(p.Quiet); err != nil && p.IsStandby { // nobody else reads its broker
		return err
	}
	return w.refusal
}

// closedPort names what a program must do to serve on the given ports, or returns "".
func (p *Process) closedPort(ports ...int) string {
	if i := slices.IndexFunc(ports, func(port int) bool { return !p.run.machine.isOpen(p.portOf(port)) }); i >= 0 {
		return fmt.Sprintf("accept connections on the port %d", ports[i])
	}
	return ""
}

// recordResponse records the result of the handler, and returns what the client has seen.
func (g *program) recordResponse(p *Process, w *work, err error) error {
	d := g.carryOut(func() decision {
		p.Advances(time.Now())
		switch {
		case p.hasEnded(): // the crash is in the trace already
		case err != nil:
			g.trace.Event(p.name, "responds with the error: "+state.Short(err.Error()), "")
		case w.Delivery == nil: // it was a request, whose success counts as its acknowledgement
			return g.admit(p, op.Operation{Kind: op.Ack, Name: op.Acknowledgement, Text: "responds with a success"})
		}
		return decision{verdict: op.Pass}
	})
	if d.verdict == op.Cut && g.lastFault().Operation == op.Acknowledgement.First() {
		return errEnded
	}
	return err
}

// sendDuringFault sends a further message once the step of the fault hangs.
func (g *program) sendDuringFault(p *Process, message int) error {
	err := p.waitFor(func() (string, error) {
		g.mu.Lock()
		defer g.mu.Unlock()
		if !g.faults.IsReached() {
			return "make the operation " + g.faults.Last().Operation.String(), nil
		}
		g.gets(p, message)
		return "", nil
	})
	if err == nil {
		err = p.handle(p.ctx, message)
	}
	g.locked(func() {
		g.faults.NextMessageSent()
		p.Advances(time.Now())
	})
	return err
}

// finish adds nothing to the story, since the answer or acknowledgement was a step. After a crash, the handler has seen that.
func (g *program) finish(p *Process, _ *work, err error) error {
	if p.IsStandby { // its relay would go on after the race
		p.end()
	} else if p.Phase != idle.Ended {
		p.Phase = idle.Idle
	}
	return err
}

func (g *program) mayLease() bool { return g.watch.MayRelay() }

func (g *program) awaited(want []state.Snapshot) []state.Snapshot { return want }

// restart returns the current process, or starts one that takes over its work.
func (g *program) restart() (*Process, error) {
	if g.current == nil {
		return g.live(nil)
	}
	return g.live(g.current.work)
}

func (g *program) perform(w *work) (refusal, err error) {
	for restarts := 0; restarts <= 2*g.faults.Attempts; restarts++ {
		p, err := g.restart()
		if err != nil {
			return nil, err
		}
		c := g.begin(p, w)
		if err := g.await(c); err != nil {
			return nil, err
		}
		if !p.is(idle.Ended) { // otherwise the broker delivers again, or the relay goes on
			return c.err, nil
		}
	}
	return nil, g.giveUp(judge.Exited, "the program exits each time that it is started again")
}

// settle gives a program at rest its chances to reach one of the results in want: stored
// times pass, so that leases and backoffs end, and then it may do more from memory.
func (g *program) settle(_ int, want []state.Snapshot) error {
	defer g.locked(func() { g.onlyRelays = false })
	for hasShifted := false; want != nil; {
		got, err := g.snapshot()
		if err != nil {
			return err
		}
		differences := g.differences(want, got)
		if len(differences) == 0 {
			return nil
		}
		if n, err := g.countDeadLetters(); err != nil || n > g.deadLetters {
			return err
		}
		p := g.current
		g.mu.Lock()
		w, steps := p.work, len(p.work.Operations)
		g.watch.IsStranded = g.faults.Last().IsInRelay && slices.ContainsFunc(differences, func(d state.Difference) bool { return g.watch.IsPolled(d.Source) })
		g.onlyRelays = true
		g.mu.Unlock()
		switch {
		case !hasShifted:
			err = g.shiftTimes(anHour)
		case g.mayHoldLongLease(differences):
			err = g.shiftTimes(aDay)
		case !p.actsInTime():
			return g.err()
		}
		if err == nil {
			_, err = g.perform(w)
		}
		if err != nil {
			return err
		}
		g.locked(func() { hasShifted = len(w.Operations) == steps })
		if w.chances++; w.chances == maxRounds {
			return g.giveUp(judge.TimedOut, "the program keeps working, and does not reach the right final state")
		}
	}
	return nil
}

func (g *program) race(first, second *work, mayMiss bool) (refusals [2]error, err error) {
	if _, err := g.perform(relaying(-1)); err != nil { // if its relay has a leader, that must be the first
		return refusals, err
	}
	b, err := g.spawn(nil, true)
	if err == nil {
		refusals, err = g.interleave(g.current, b, first, second, mayMiss)
	}
	if err == nil {
		err = g.stop(b)
	}
	if err == nil { // the first may have exited, or may find rows that the second has left
		refusals[0], err = g.perform(first)
	}
	return refusals, err
}

// relayWork returns the work for the message itself, since the relay follows by itself.
func (g *program) relayWork(message int) (*work, error) { return handling(message), nil }

// checkTime counts the time without progress, and says what the program has failed to do.
func (g *program) checkTime(c *call, multiple time.Duration) error {
	g.mu.Lock()
	limit, p := multiple*g.watch.Timeout+g.watch.Slack(), g.processes[len(g.processes)-1]
	if !p.hasOperated && g.watch.Learner == nil { // it is known to start, and many start at once
		limit += 2 * g.watch.Timeout
	}
	if g.faults.Last().Kind.IsNoticedLate {
		limit += g.watch.Timeout
	}
	if time.Since(c.began) <= limit || time.Since(g.watch.Progress) <= limit || g.isPreparing {
		g.mu.Unlock()
		return nil
	}
	if p.Phase != idle.Starting && g.turn != nil {
		p = g.turn
	}
	what, w, isFirst, last := p.missing, p.work, g.watch.Learner != nil, ""
	isStarting, isCircling := (p.Phase == idle.Starting || w == nil) && !g.faults.HasStalled(), w != nil && w.Counts.Max() > g.faults.Failures()+2
	if w != nil && len(w.Operations) > 0 {
		last = ". The last that has happened is: " + g.trace.LastLine()
	}
	isUnsettled := last != "" && w.Delivery != nil && w.Counts[op.Acknowledgement] == 0
	g.mu.Unlock()

	limit = limit.Round(time.Second)
	text, hint := fmt.Sprintf("the program does not %s within %v", what, limit), g.whyStuck("")
	if isFirst {
		hint += p.unconnected()
	}
	switch {
	case what == "":
		return g.giveUp(judge.TimedOut, fmt.Sprintf("the Handler or Start has not returned within %v", limit)+hint)
	case isStarting:
		return g.giveUp(judge.Misuse, text+". If it takes longer, raise Timeout"+hint)
	case isCircling:
		return g.giveUp(judge.TimedOut, text+", but keeps repeating its operations")
	case isUnsettled && !g.isBlocked(p):
		if text += ", nor try it again"; w.Delivery.Log != "" {
			text += ". The commit of a later message would cover it"
		}
		return g.giveUp(judge.Unacknowledged, text+". If it waits longer on purpose, raise Timeout")
	}
	return g.giveUp(judge.TimedOut, text+last+hint)
}
