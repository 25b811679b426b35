package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has the system under test of an end-to-end test. program_start.go starts its commands,
// and program_faultfree.go makes its fault-free runs.

// A program is the [system] under test in an end-to-end test. It runs by itself in child processes,
// so the engine sends it a message and then waits until it is idle.
type program struct {
	// run is the run in which the program is tested.
	*run
	// isPreparing is true while an executable is being compiled, or waits for another test to
	// release the port that it needs. No timeout applies meanwhile. It is guarded by run.mu.
	isPreparing bool
	// onlyRelays is true while [program.settle] gives an idle program more time to reach the right
	// state. The program then has no message to handle, so a publish after a poll must come from
	// its relay. It is guarded by run.mu.
	onlyRelays bool
	// heldAtStart is the total time for which [program.awaitRequest] has held back the statements
	// that the program makes as it starts. It is guarded by run.mu.
	heldAtStart time.Duration
}

// becomeProgram makes r a run of an end-to-end test, with the given knowledge of the program's
// background queries and timing. The caller holds run.mu, unless no other goroutine uses r yet.
func (r *run) becomeProgram(profile *idle.Profile) {
	r.setSystem(&program{run: r}, 20*time.Second)
	r.watch.Profile = profile
	r.relay.IsConcurrent = true
	r.relay.Operations = append(r.relay.Operations, profile.BackgroundQueries()...)
}

// decide classifies a statement or HTTP request of process p, and returns what happens to it. A
// request that is made for a message can get any fault, but a background query can only be made to
// fail. A background query, or a statement that the program makes as it starts, may also be held
// back if the scenario needs that. The caller holds run.mu.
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
	switch {
	case request.IsBackground:
		d.add(prog.holdBackground(p, o)...)
	case p.signalled.IsZero():
		d.add(prog.holdStart(p, o)...)
	case !o.IsTxControl() && o.Kind != op.HTTPResponse: // the request is a part of the program's stop
		prog.trace.Operation(p.name, o.Text, "")
	}
	d.add(awaitTurn{}, cutIf(p.hasEnded))
	return request, d
}

// holdStart returns the actions that hold back a statement that process p makes as it starts. There
// are none, unless the scenario tests a request that arrives while the program is still starting.
// For each process but the first, holdStart also adds the statement to the trace. The caller holds
// run.mu.
func (prog *program) holdStart(p *Process, o op.Operation) []action {
	if prog.spawned > 1 {
		prog.trace.Starts(p.name, o.Text)
	}
	if prog.faults.Last().Kind.SlowsStart && len(p.ports) > 0 && !o.IsMigration && !o.IsTxControl() {
		return prog.awaitRequest(p, o)
	}
	return nil
}

// holdBackground returns the actions that hold back a background query of process p. A relay's poll
// waits while the scenario lets rows pile up in the outbox. Each background query of the second
// process of a race waits until the race first lets that process run. The caller holds run.mu.
func (prog *program) holdBackground(p *Process, o op.Operation) (actions []action) {
	if prog.watch.IsRelay(o.Shape) {
		// The relay's poll is held back only for a limited time, because a handler may need the
		// database connection that the poll occupies.
		isHeldBack := func() bool { return prog.watch.HoldsRelay }
		actions = append(actions, pollWhile{condition: isHeldBack, limit: prog.watch.Patience()})
	}
	// The background queries of a race's second process wait until the race lets that process run.
	// Otherwise its relay could take the outbox rows before the first process has read them and
	// been paused.
	awaitsRace := func() bool { return p.IsStandby && p.Phase != idle.Working && !p.hasEnded() }
	return append(actions, update(func() { p.isHeld = p.isHeld || awaitsRace() }), waitWhile(awaitsRace))
}

// workFor returns the record of what process p has done for its latest message, since the engine
// cannot see for which message a program makes a request. It returns nil if p stops without having
// had a message. workFor ends the run and returns nil if p has made thousands of requests for its
// message, or backs off for too long to wait out an outage. The caller holds run.mu.
func (prog *program) workFor(p *Process, o op.Operation) *work {
	if p.StopsIdle() {
		prog.trace.Operation(p.name, o.Text, "")
		return nil
	}
	// The limit ends a retry loop that has no pause.
	const maxOperations = 5000
	if p.work != nil && len(p.work.Operations) >= maxOperations {
		prog.giveUpLocked(judge.TimedOut,
			fmt.Sprintf("the program keeps repeating its operations, and has made %d of them", maxOperations))
		return nil
	}
	if backoff := prog.faults.Backoff(); prog.faults.IsDown() && backoff > 3*prog.watch.Timeout {
		// A backoff that keeps doubling would make the remaining attempts take hours.
		prog.giveUpLocked(judge.TimedOut, fmt.Sprintf("an outage lasts for %d attempts, and after %d of them "+
			"the program already pauses for %v. Shorten its backoff, or add to the Service: Attempts: %[2]d",
			prog.faults.Attempts, prog.faults.Failures(), backoff.Round(time.Second)))
		return nil
	}
	if o.IsOutgoing() && p.work != nil && prog.isFallback(p) {
		prog.relay.Operations = append(slices.Clip(prog.relay.Operations), o)
	}
	return p.work
}

// isFallback reports whether what process p sends now comes from a relay that only sends what a
// handler has failed to send. The fault-free run has no record of the topics of such a relay. The
// caller holds run.mu.
func (prog *program) isFallback(p *Process) bool {
	if prog.onlyRelays && p.work.HasPolled() {
		// The program has no message to handle, and its known relay has found work.
		return true
	}
	// A loop that finds nothing without a fault has found rows, and no other loop is known to send.
	return p.HasFoundLeftovers && !slices.ContainsFunc(prog.faultFree.Works, func(w plan.Work) bool {
		return slices.ContainsFunc(w.Relay, op.Is(op.Publish))
	})
}

// hang returns the waits that hold back the request o of process p during a fault. The hang gives
// code that does not wait for o the time to show its bug, for example by an early acknowledgement.
// length says what the hang waits for. The caller holds run.mu.
func (prog *program) hang(p *Process, o op.Operation, length fault.Hang) (actions []action) {
	watch := &prog.watch
	patience := watch.Patience()

	// If the scenario sends the next message while the request o hangs, o first waits until that
	// message has been sent.
	nextMessage := pollWhile{condition: prog.faults.HangsForNextMessage}
	if length == fault.UntilNextMessage {
		// Hold o back only for a limited time, because sending the next request may itself block
		// until o is done.
		nextMessage.limit = patience
	}
	actions = append(actions, nextMessage)

	// The program may be acknowledging a message that its own relay has published. Hold the
	// acknowledgement back until the relay has finished. A duplicate after a crash at the
	// acknowledgement can then only come from the message's handler, and not from the relay.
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
	// The time for which the test holds back the request o must not count toward the timeout.
	actions = append(actions, update(func() { watch.Progress = time.Now().Add(duration + patience) }))
	// If the program is known to acknowledge its message before its work is done, hold the request
	// o back until the acknowledgement has come, however slow the machine is.
	if watch.IsUnacknowledged &&
		slices.Contains(prog.faultFree.Works[p.work.Message].Acks, op.Acknowledgement.First()) {
		lacksAck := func() bool { return p.work.Counts[op.Acknowledgement] == 0 }
		actions = append(actions, pollWhile{condition: lacksAck, limit: patience})
	}
	return append(actions, sleep(duration), update(func() { watch.Progress = time.Now() }))
}

// task returns a function that waits until process p is idle. If w is the handling of a message
// that no process has got yet, the function first sends the message to p, and task adds that
// delivery to the trace. The caller holds run.mu.
func (prog *program) task(p *Process, w *work) func() error {
	switch {
	case w.IsRelay && p.IsStandby:
		// The trace says "runs its relay" only for the second process of a race, since the relay of
		// the first process has been running all along.
		prog.trace.Begins(p.name, "runs its relay", "")
	case !w.IsRelay && !w.isGiven:
		prog.traceDelivery(p, w.Message)
	}
	return func() error { return prog.deliverAndWait(p, w) }
}

// deliverAndWait sends the message w.Message to process p, unless an earlier process has already
// got it, and waits until p is idle. It returns the error that the sender of the message has seen.
// The caller must not hold run.mu.
func (prog *program) deliverAndWait(p *Process, w *work) error {
	if !w.IsRelay && !w.isGiven {
		if err := p.waitFor(func() (string, error) { return p.closedPort(p.ports...), nil }); err != nil {
			return err
		}
		prog.locked(func() {
			prog.checkRefused()
			// The message counts as sent and as arrived from now on. If it goes through a broker,
			// Process.Send sets hasArrived back to false until the program has subscribed and the
			// broker has the message.
			w.isGiven, w.hasArrived = true, true
			p.Advances(time.Now())
		})
		w.handlerErr = prog.recordResponse(p, w, prog.hideError(prog.callHandler(p, w)))
		if last := prog.lastFault(); last.AwaitsNextMessage && last.Message == w.Message && w.handlerErr == nil {
			w.handlerErr = prog.sendDuringFault(p, w.Message+1)
		}
		p.sleep(prog.waitAfterFailure(w, w.handlerErr, idle.Reaction))
	}
	err := p.awaitIdle(p.Quiet)
	for err == nil && prog.mayOweWork(p, w) && p.actsInTime() {
		err = p.awaitIdle(p.Quiet)
	}
	if err != nil && p.IsStandby {
		// The second process of a race consumes from a separate broker, which will not redeliver
		// the message to any later process. So the error is final.
		return err
	}
	return w.handlerErr
}

// mayOweWork reports whether process p, which seems idle after concurrent work or a hang-up, has not
// made a publish or call that the fault-free run has for the messages of w. If the program acknowledges
// early, or nobody has seen its response, writes and commits count too. The work may still be waiting
// in memory, and no single right state is known for which the run could wait instead. The caller must
// not hold run.mu.
func (prog *program) mayOweWork(p *Process, w *work) bool {
	prog.mu.Lock()
	defer prog.mu.Unlock()
	coversNext := prog.hasOverlap && w.hasIntervened // a redelivery after an overlap has only its own message
	isConcurrent := w.handlerErr == nil && (prog.rivals != nil || coversNext)
	if p.hasEnded() || w.IsRelay || !isConcurrent && !w.isUnanswered {
		return false
	}
	usual := prog.faultFree.Works[w.Message].Handler
	if coversNext {
		usual = slices.Concat(usual, prog.faultFree.Works[w.Message+1].Handler)
	}
	counts := op.Counts{}
	for _, o := range usual {
		counts[o.Name]++
		mayStoreLate := (prog.faultFree.AcksEarly || w.isUnanswered) && (o.MayChange() || o.Kind == op.Commit)
		if (o.IsOutgoing() || mayStoreLate) && w.Counts[o.Name] < counts[o.Name] {
			return true
		}
	}
	return false
}

// closedPort returns "" if the program listens on all the given ports. Otherwise it returns a text
// for [Process.waitFor] that names the first closed port, such as "accept connections on the port
// 8080". The caller must not hold run.mu.
func (p *Process) closedPort(ports ...int) string {
	isClosed := func(port int) bool { return !p.run.machine.isOpen(p.portOf(port)) }
	if i := slices.IndexFunc(ports, isClosed); i >= 0 {
		return fmt.Sprintf("accept connections on the port %d", ports[i])
	}
	return ""
}

// recordResponse records err, the result of sending the message w.Message to process p. The
// successful response to a request counts as its acknowledgement, and so may meet a crash.
// recordResponse returns what the client has seen: errEnded after such a crash, and otherwise err.
// The caller must not hold run.mu.
func (prog *program) recordResponse(p *Process, w *work, err error) error {
	d := prog.carryOut(func() decision {
		p.Advances(time.Now())
		switch {
		case p.hasEnded(): // the crash is in the trace already
		case err != nil:
			prog.trace.Event(p.name, "responds with the error: "+state.Short(err.Error()), "")
		case w.Delivery == nil:
			// The test has sent a request, and a successful response counts as its acknowledgement.
			return prog.admit(p, op.Operation{Kind: op.Ack, Name: op.Acknowledgement, Text: "responds with a success"})
		}
		return decision{verdict: op.Pass}
	})
	if d.verdict == op.Cut && prog.lastFault().Operation == op.Acknowledgement.First() {
		return errEnded
	}
	return err
}

// sendDuringFault waits until the scenario's fault makes a request of the program hang, sends the
// given message to process p, and then lets the hang go on to its end. It returns the error of
// sending the message. The caller must not hold run.mu.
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

// finish marks process p as idle when its work is done, or ends p if it is the second process of a
// race. It returns err unchanged. It adds nothing to the trace, which already has the response or
// the acknowledgement as an operation. The caller holds run.mu.
func (prog *program) finish(p *Process, _ *work, err error) error {
	if p.IsStandby {
		// End the second process of a race, so that its relay does not keep running after the race.
		p.end()
	} else if !p.hasEnded() {
		p.Phase = idle.Idle
	}
	return err
}

// mayLease reports whether the program may have a relay, whose leases and backoffs depend on stored
// timestamps. The caller holds run.mu.
func (prog *program) mayLease() bool { return prog.watch.MayRelay() }

// awaited returns want, since a program may seem idle before it has reached the right state, even
// if nothing fails.
func (prog *program) awaited(want []state.Snapshot) []state.Snapshot { return want }

// restart returns the current process if it is alive. Otherwise it starts a new process, which
// takes over the unfinished message of the process that has ended. The caller must not hold run.mu.
func (prog *program) restart() (*Process, error) {
	if prog.current == nil {
		return prog.liveProcess(nil)
	}
	return prog.liveProcess(prog.current.work)
}

// perform lets the program do w, such as handling a message, and waits until the program is idle.
// Each time that the process ends meanwhile, perform starts another process, as a supervisor would.
// handlerErr is the error that the sender of the message has seen, and err is the problem that has
// ended the run. The caller must not hold run.mu.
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
		// If the process has ended, the loop starts another process. The broker then delivers the
		// message again, or the relay goes on.
		if !p.is(idle.Ended) {
			return c.err, nil
		}
	}
	return nil, prog.giveUp(judge.Exited, "the program exits each time that it is started again")
}

// settle gives an idle program more chances to reach one of the states in want. It shifts the
// stored timestamps, so that leases and backoffs end, and then waits for work that the program has
// kept in memory. It returns when the state is right, a new dead letter has appeared, or the
// program stays silent. It does nothing if want is nil. The caller must not hold run.mu.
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
		prog.beforeShifts = append(prog.beforeShifts, differences)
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

// race starts a second process of the program, and lets the current process do first, such as
// handling a message, while the second process does second. It then stops the second process, and
// waits until the first process is idle. See [run.interleave] for mayMiss and the results. The
// caller must not hold run.mu.
func (prog *program) race(first, second *work, mayMiss bool) (handlerErrs [2]error, err error) {
	// The first process runs until it is idle, so that it is the leader if the relays elect one.
	if _, err := prog.perform(relaying(-1)); err != nil {
		return handlerErrs, err
	}
	b, err := prog.spawn(nil, true)
	if err == nil {
		handlerErrs, err = prog.interleave(prog.current, b, first, second, mayMiss)
	}
	if err == nil {
		err = prog.stop(b)
	}
	if err == nil {
		// Wait until the first process is idle again. It may have exited and need a restart, or its
		// relay may find outbox rows that the second process has not sent.
		handlerErrs[0], err = prog.perform(first)
	}
	return handlerErrs, err
}

// relayWork returns the work that makes the outbox relay read the rows of the given message. That
// work is a plain delivery of the message, since the relay of a program picks up the rows by
// itself.
func (prog *program) relayWork(message int) (*work, error) { return handling(message), nil }

// checkTime ends the run if the call c has lasted, and the program has made no progress, for longer
// than the given multiple of the timeout plus the time that its loops need. It returns that
// problem, which says what the program has failed to do. The caller must not hold run.mu.
func (prog *program) checkTime(c *call, multiple time.Duration) error {
	prog.mu.Lock()
	limit := multiple*prog.watch.Timeout + prog.watch.Slack()
	p := prog.processes[len(prog.processes)-1]
	if !p.hasOperated && prog.watch.Learner == nil {
		// Allow more time for the process's first request. An earlier run has shown that the
		// program can start, so it may only be slow because many runs start at once.
		limit += 2 * prog.watch.Timeout
	}
	if prog.faults.Last().Kind.IsNoticedLate {
		limit += prog.watch.Timeout
	}
	if time.Since(c.began) <= limit || time.Since(prog.watch.Progress) <= limit || prog.isPreparing ||
		prog.adoptListens(p) || prog.adoptOwnOffsets(p) {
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
	// In a backlog, the program may have acknowledged one message and skipped another.
	lacksAck = lacksAck || last != "" && len(w.collected) > 1 && what == p.owed && !prog.faults.HasStalled()
	// A program that still waits for one of the test's servers is not to blame for its silence.
	lacksAck = lacksAck && !p.IsBusy()
	hasClue := isFirst && w != nil && prog.hasClue(w.Message)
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
		text += prog.diagnosis()
		if !hasClue {
			text += ". If it waits longer on purpose, raise Timeout"
		}
		return prog.giveUp(judge.Unacknowledged, text)
	}
	return prog.giveUp(judge.TimedOut, text+last+hint)
}
