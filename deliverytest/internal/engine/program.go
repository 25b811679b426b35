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
	r.setSystem(&program{run: r}, 20*time.Second, 6) // the test must wait out its backoff
	r.watch.Profile = profile
	r.relay.IsConcurrent = true
	r.relay.ReadsOutbox = profile.ReadsOutbox()
	r.relay.Operations = append(r.relay.Operations, profile.BackgroundQueries()...)
}

func (prog *program) decide(p *Process, o op.Operation) (idle.Request, decision) {
	request := p.Sends(o, time.Now())
	if request.IsWork {
		return request, prog.admit(p, request.Operation)
	}
	d := decision{process: p, verdict: op.Pass}
	if request.IsBackground && p.work != nil {
		if effect := prog.faults.MeetPoll(p.Work, request.PollName()); effect.GivesError() {
			prog.trace.Operation(p.name, o.Text, effect.Remark)
			p.Advances(time.Now())
			d.verdict = effect.Before
			d.responseVerdict = effect.After
			return request, d
		}
	}
	if request.IsOfStart {
		d.add(prog.holdStart(p, o)...)
	} else {
		d.add(prog.holdBackground(p, o)...)
	}
	d.add(awaitTurn{}, cutIf(p.hasEnded))
	return request, d
}

// holdStart returns the actions for a statement that p makes as it starts.
func (prog *program) holdStart(p *Process, o op.Operation) []action {
	if prog.spawned > 1 {
		prog.trace.Starts(p.name, o.Text)
	}
	if prog.faults.Last().Kind.SlowsStart && len(p.ports) > 0 && !o.IsMigration && !o.IsTxControl() {
		return prog.awaitRequest(p, o)
	}
	return nil
}

// holdBackground returns the actions for a background query of p.
func (prog *program) holdBackground(p *Process, o op.Operation) (actions []action) {
	if prog.watch.IsRelay(o.Shape) {
		// The wait has a limit, because a handler may need the relay's connection.
		isHeldBack := func() bool { return prog.watch.HoldsRelay }
		actions = append(actions, pollWhile{condition: isHeldBack, limit: prog.watch.Patience()})
	}
	// The relay of a race's second process must not take the rows with which the first is to be paused.
	awaitsRace := func() bool { return p.IsStandby && p.Phase != idle.Working && !p.hasEnded() }
	return append(actions, update(func() { p.isHeld = p.isHeld || awaitsRace() }), waitWhile(awaitsRace))
}

// workFor takes any step for one of the latest work, since a program has no calls.
func (prog *program) workFor(p *Process, o op.Operation) *work {
	const maxOperations = 5000 // ends a loop that has no pause
	if p.work != nil && len(p.work.Operations) >= maxOperations {
		prog.giveUpLocked(judge.TimedOut,
			fmt.Sprintf("the program keeps repeating its operations, and has made %d of them", maxOperations))
		return nil
	}
	if prog.onlyRelays && o.Kind == op.Publish && p.work != nil && p.work.HasPolled() { // as the fallback of a direct publish does
		prog.relay.Operations = append(slices.Clip(prog.relay.Operations), o)
	}
	return p.work
}

func (prog *program) hang(p *Process, o op.Operation, length fault.Hang) (actions []action) {
	watch := &prog.watch
	patience := watch.Patience()

	// First, the operation waits for the next message, if the scenario sends one meanwhile.
	nextMessage := pollWhile{condition: func() bool { return prog.faults.Last().AwaitsNextMessage }}
	if length == fault.UntilNextMessage {
		nextMessage.limit = patience // the next request may itself wait for the operation that hangs
	}
	actions = append(actions, nextMessage)

	// An acknowledgement may be for an event that the service itself has published. It waits for
	// the relay to finish. A duplicate after the crash can then only come from the event's handler.
	if o.Kind == op.Ack && p.work.HasPolled() && watch.HasPoll() {
		isAtWork := func() bool { return p.IsBusy() || p.AwaitedPoll(false, time.Now()) != "" }
		actions = append(actions, pollWhile{condition: isAtWork, limit: patience}, update(func() {
			prog.relay.WasIdle = !isAtWork()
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
	if watch.IsUnacknowledged &&
		slices.Contains(prog.faultFree.Works[p.work.Message].Acks, op.Acknowledgement.First()) {
		lacksAck := func() bool { return p.work.Counts[op.Acknowledgement] == 0 }
		actions = append(actions, pollWhile{condition: lacksAck, limit: patience})
	}
	return append(actions, sleep(duration), update(func() { watch.Progress = time.Now() }))
}

func (prog *program) task(p *Process, w *work) func() error {
	switch {
	case w.IsRelay && p.IsStandby: // the first process has done that all along
		prog.trace.Event(p.name, "runs its relay", "")
	case !w.IsRelay && !w.isGiven:
		prog.traceDelivery(p, w.Message)
	}
	return func() error { return prog.deliverAndWait(p, w) }
}

// attend gives p the message of w, unless an earlier process has had it, and waits for its rest.
func (prog *program) deliverAndWait(p *Process, w *work) error {
	if !w.IsRelay && !w.isGiven {
		if err := p.waitFor(func() (string, error) { return p.closedPort(p.ports...), nil }); err != nil {
			return err
		}
		prog.locked(func() {
			prog.checkRefused()
			w.isGiven, w.hasArrived = true, true // unless the handler then waits for a subscription
			p.Advances(time.Now())
		})
		w.handlerErr = prog.recordResponse(p, w, prog.hideError(p.handle(p.ctx, w.Message)))
		if last := prog.lastFault(); last.AwaitsNextMessage && last.Message == w.Message && w.handlerErr == nil {
			w.handlerErr = prog.sendDuringFault(p, w.Message+1)
		}
	}
	if err := p.awaitIdle(p.Quiet); err != nil && p.IsStandby { // nobody else reads its broker
		return err
	}
	return w.handlerErr
}

// closedPort names what a program must do to serve on the given ports, or returns "".
func (p *Process) closedPort(ports ...int) string {
	isClosed := func(port int) bool { return !p.run.machine.isOpen(p.portOf(port)) }
	if i := slices.IndexFunc(ports, isClosed); i >= 0 {
		return fmt.Sprintf("accept connections on the port %d", ports[i])
	}
	return ""
}

// recordResponse records the result of the handler, and returns what the client has seen.
func (prog *program) recordResponse(p *Process, w *work, err error) error {
	d := prog.carryOut(func() decision {
		p.Advances(time.Now())
		switch {
		case p.hasEnded(): // the crash is in the trace already
		case err != nil:
			prog.trace.Event(p.name, "responds with the error: "+state.Short(err.Error()), "")
		case w.Delivery == nil: // it was a request, whose success counts as its acknowledgement
			return prog.admit(p, op.Operation{Kind: op.Ack, Name: op.Acknowledgement, Text: "responds with a success"})
		}
		return decision{verdict: op.Pass}
	})
	if d.verdict == op.Cut && prog.lastFault().Operation == op.Acknowledgement.First() {
		return errEnded
	}
	return err
}

// sendDuringFault sends a further message once the step of the fault hangs.
func (prog *program) sendDuringFault(p *Process, message int) error {
	err := p.waitFor(func() (string, error) {
		prog.mu.Lock()
		defer prog.mu.Unlock()
		if !prog.faults.IsReached() {
			return "make the operation " + prog.faults.Last().Operation.String(), nil
		}
		prog.traceDelivery(p, message)
		return "", nil
	})
	if err == nil {
		err = p.handle(p.ctx, message)
	}
	prog.locked(func() {
		prog.faults.NextMessageSent()
		p.Advances(time.Now())
	})
	return err
}

// finish adds nothing to the story, since the answer or acknowledgement was a step. After a crash, the handler has seen that.
func (prog *program) finish(p *Process, _ *work, err error) error {
	if p.IsStandby { // its relay would go on after the race
		p.end()
	} else if p.Phase != idle.Ended {
		p.Phase = idle.Idle
	}
	return err
}

func (prog *program) mayLease() bool { return prog.watch.MayRelay() }

func (prog *program) awaited(want []state.Snapshot) []state.Snapshot { return want }

// restart returns the current process, or starts one that takes over its work.
func (prog *program) restart() (*Process, error) {
	if prog.current == nil {
		return prog.liveProcess(nil)
	}
	return prog.liveProcess(prog.current.work)
}

func (prog *program) perform(w *work) (handlerErr, err error) {
	for restarts := 0; restarts <= 2*prog.faults.Attempts; restarts++ {
		p, err := prog.restart()
		if err != nil {
			return nil, err
		}
		c := prog.begin(p, w)
		if err := prog.await(c); err != nil {
			return nil, err
		}
		if !p.is(idle.Ended) { // otherwise the broker delivers again, or the relay goes on
			return c.err, nil
		}
	}
	return nil, prog.giveUp(judge.Exited, "the program exits each time that it is started again")
}

// settle gives a program at rest its chances to reach one of the results in want: stored
// times pass, so that leases and backoffs end, and then it may do more from memory.
func (prog *program) settle(_ int, want []state.Snapshot) error {
	defer prog.locked(func() { prog.onlyRelays = false })
	for hasShifted := false; want != nil; {
		got, err := prog.snapshot()
		if err != nil {
			return err
		}
		differences := prog.differences(want, got)
		if len(differences) == 0 {
			return nil
		}
		if n, err := prog.countDeadLetters(); err != nil || n > prog.deadLetters {
			return err
		}
		p := prog.current
		prog.mu.Lock()
		w := p.work
		operations := len(p.work.Operations)
		prog.watch.IsStranded = prog.faults.Last().IsInRelay &&
			slices.ContainsFunc(differences, func(d state.Difference) bool { return prog.watch.IsPolled(d.Source) })
		prog.onlyRelays = true
		prog.mu.Unlock()
		switch {
		case !hasShifted:
			err = prog.shiftTimes(anHour)
		case prog.mayHoldLongLease(differences):
			err = prog.shiftTimes(aDay)
		case !p.actsInTime():
			return prog.err()
		}
		if err == nil {
			_, err = prog.perform(w)
		}
		if err != nil {
			return err
		}
		prog.locked(func() { hasShifted = len(w.Operations) == operations })
		w.extraRounds++
		if w.extraRounds == maxRounds {
			return prog.giveUp(judge.TimedOut, "the program keeps working, and does not reach the right final state")
		}
	}
	return nil
}

func (prog *program) race(first, second *work, mayMiss bool) (handlerErrs [2]error, err error) {
	if _, err := prog.perform(relaying(-1)); err != nil { // if its relay has a leader, that must be the first
		return handlerErrs, err
	}
	b, err := prog.spawn(nil, true)
	if err == nil {
		handlerErrs, err = prog.interleave(prog.current, b, first, second, mayMiss)
	}
	if err == nil {
		err = prog.stop(b)
	}
	if err == nil { // the first may have exited, or may find rows that the second has left
		handlerErrs[0], err = prog.perform(first)
	}
	return handlerErrs, err
}

// relayWork returns the work for the message itself, since the relay follows by itself.
func (prog *program) relayWork(message int) (*work, error) { return handling(message), nil }

// checkTime counts the time without progress, and says what the program has failed to do.
func (prog *program) checkTime(c *call, multiple time.Duration) error {
	prog.mu.Lock()
	limit := multiple*prog.watch.Timeout + prog.watch.Slack()
	p := prog.processes[len(prog.processes)-1]
	if !p.hasOperated && prog.watch.Learner == nil { // it is known to start, and many start at once
		limit += 2 * prog.watch.Timeout
	}
	if prog.faults.Last().Kind.IsNoticedLate {
		limit += prog.watch.Timeout
	}
	if time.Since(c.began) <= limit || time.Since(prog.watch.Progress) <= limit || prog.isPreparing {
		prog.mu.Unlock()
		return nil
	}
	if p.Phase != idle.Starting && prog.turn != nil {
		p = prog.turn
	}
	what := p.missing
	w := p.work
	isFirst := prog.watch.Learner != nil
	last := ""
	isStarting := (p.Phase == idle.Starting || w == nil) && !prog.faults.HasStalled()
	isLooping := w != nil && w.Counts.Max() > prog.faults.Failures()+2
	if w != nil && len(w.Operations) > 0 {
		last = ". The last that has happened is: " + prog.trace.LastLine()
	}
	lacksAck := last != "" && w.Delivery != nil && w.Counts[op.Acknowledgement] == 0
	prog.mu.Unlock()

	limit = limit.Round(time.Second)
	text := fmt.Sprintf("the program does not %s within %v", what, limit)
	hint := prog.whyStuck("")
	if isFirst {
		hint += p.unusedAddressHint()
	}
	switch {
	case what == "":
		return prog.giveUp(judge.TimedOut, fmt.Sprintf("the Handler or Start has not returned within %v", limit)+hint)
	case isStarting:
		return prog.giveUp(judge.Misuse, text+". If it takes longer, raise Timeout"+hint)
	case isLooping:
		return prog.giveUp(judge.TimedOut, text+", but keeps repeating its operations")
	case lacksAck && !prog.isBlocked(p):
		text += ", nor try it again"
		if w.Delivery.Log != "" {
			text += ". The commit of a later message would cover it"
		}
		return prog.giveUp(judge.Unacknowledged, text+". If it waits longer on purpose, raise Timeout")
	}
	return prog.giveUp(judge.TimedOut, text+last+hint)
}
