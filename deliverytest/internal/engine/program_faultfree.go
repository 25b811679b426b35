package engine

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file makes the fault-free runs of an end-to-end test. These runs have no known final state
// to wait for. They wait for what any program must at least do, and learn the program's profile;
// see [idle.Learner].

// errOutdated says that a program has done more work after its fault-free run seemed complete. It
// ends all runs that rely on that fault-free run, and the test begins again with longer waits.
var errOutdated = errors.New("the program has gone on working after it seemed to be done")

// exploreProgram is [Test.Explore] for an end-to-end test. If the program does more work after it
// seemed idle in a fault-free run, exploreProgram learns to wait for that work and begins again,
// for at most four attempts.
func (t *Test) exploreProgram() ([]*plan.Scenario, []string, error) {
	const maxAttempts = 4
	for attempt := 1; ; attempt++ {
		scenarios, notes, err := t.planScenarios(t.makeFaultFreeRunsOfProgram)
		if err == nil && !t.IsPartial {
			err = t.previewScenarios(len(scenarios))
		}
		t.workers.Wait()
		if err == nil && t.IsPartial && t.fixedPort == 0 {
			// Watch whether the program of the first fault-free run does more work after it seemed
			// idle. Usually that shows while the scenarios run, but none has run yet if only some
			// are selected, as with go test -run.
			t.first.goesOnWithin(t.first.watch.Timeout / 8)
		}
		late := t.outdated.Load()
		t.outdated = new(atomic.Pointer[run])
		switch {
		case late == nil:
			// The program has done no work after it seemed idle. If it does such work from now on,
			// the fault-free runs are not repeated, and Test.Finish reports an error.
			if waits := t.profile.String(); waits != "" {
				notes = slices.Insert(notes, 0, "each run waits for "+waits)
			}
			return scenarios, notes, err
		case attempt == maxAttempts:
			return nil, nil, late.explainLateWork()
		}
		t.OnRestart()
		t.profile = late.learnFromLateWork()
		for _, r := range t.kept {
			r.stopAll()
		}
	}
}

// learnProfile makes r learn the background queries and the timing of its program. If the program
// works after it seemed idle, r.outdated is set to r, which ends all runs that rely on what r has
// learned.
func (r *run) learnProfile() {
	r.watch.Learn(time.Now(), func() { r.outdated.CompareAndSwap(nil, r) })
}

// makeFaultFreeRunsOfProgram makes the two fault-free runs of an end-to-end test, in parallel
// unless the program needs one particular port. It stores the record of the first run in
// t.faultFreeRun and the learned profile in t.profile, and checks that scenarios can be compared
// with the first run.
func (t *Test) makeFaultFreeRunsOfProgram() (err error) {
	var runs [2]*run
	var ffs [2]faultFreeRun
	var errs [2]error
	var both sync.WaitGroup
	for i := range runs {
		r, err := t.newRun(t.template)
		if err != nil {
			both.Wait()
			return err
		}
		t.kept = append(t.kept, r)
		runs[i] = r
		r.learnProfile()
		both.Add(1)
		go func() {
			defer both.Done()
			ffs[i], errs[i] = r.learnProgram(i > 0)
		}()
		if t.fixedPort == 0 {
			continue
		}
		// A program that needs one particular port cannot stay alive during the other runs. So wait
		// for this run to finish, and check right away whether the program does more work after it
		// seemed idle.
		both.Wait()
		if errs[i] != nil || i == 0 && r.goesOnWithin(r.watch.Timeout/4) {
			return r.explain(cmp.Or(errs[i], errOutdated))
		}
		r.stopAll()
	}
	both.Wait()
	first, second := runs[0], runs[1]
	if errs[0] != nil {
		return first.explain(errs[0])
	}
	t.faultFreeRun = ffs[0]
	t.first = first
	t.ended = time.Now()
	if err := t.compareRuns(second, ffs[1], errs[1], true); err != nil {
		return err
	}
	if t.outdated.Load() == nil {
		second.stopAll()
	}
	first.locked(func() {
		t.profile = first.watch.Clone()
		t.isUnacknowledged = t.AcksEarly || t.KeepsOffsets
	})
	second.locked(func() { t.profile.AckDelay = max(t.profile.AckDelay, second.watch.AckDelay) })
	t.HasStart = t.profile.HasStart() && len(first.current.ports) > 0
	t.HasBroker = len(first.current.linksTo(isBroker)) > 0
	t.HasRelay = t.profile.HasPoll()
	t.LacksSignals = !command.CanSignal
	t.share, err = shareFor(first.current)
	return cmp.Or(err, t.checkFaultFreeRun(nil))
}

// learnProgram makes r a fault-free run of a program, and returns its record. The second such run
// starts a little later, and its database sequences start at other numbers, so that its generated
// times and IDs differ from the first run's.
func (r *run) learnProgram(isSecond bool) (ff faultFreeRun, err error) {
	if isSecond {
		time.Sleep(idle.Settling / 2)
		err = r.eachStore(op.Store.OffsetSequences)
	}
	if err == nil {
		ff, err = r.runFaultFree()
	}
	if err == nil {
		err = r.awaitRelay(ff)
	}
	return ff, r.withCause(r.suggestStopAt(cmp.Or(r.err(), err)))
}

// deliverOnce sends each message once to the program, and returns the program's requests and the
// snapshots. A run that must learn the program's background queries first watches the idle program.
// The caller must not hold run.mu.
func (prog *program) deliverOnce() (ff faultFreeRun, err error) {
	if l := prog.watch.Learner; l != nil && prog.current.awaitSettling() {
		prog.locked(func() { l.IsIdle = true })
		prog.current.sleep(idle.ShortPeriod)
		prog.locked(func() { l.IsIdle = false })
	}
	now, err := prog.snapshot()
	ff.IsProgram = true
	ff.snapshots = []state.Snapshot{now}
	for i := 0; i < len(prog.Messages) && err == nil; i++ {
		w := handling(i)
		if now, err = prog.handleOnce(w, now); err == nil {
			ff.snapshots = append(ff.snapshots, now)
			prog.locked(func() {
				ff.KeepsOffsets = prog.watch.KeepsOffsets
				ff.Divide(w.Work, prog.watch.IsRelay)
			})
		}
	}
	prog.locked(func() { ff.output = maps.Clone(prog.trace.Printed) })
	for _, l := range prog.current.linksTo(isBroker) {
		ff.brokers = append(ff.brokers, l.backend)
		if s, ok := l.Client.(op.Subscriber); ok && len(s.UnusedSubscriptions()) > 0 {
			ff.unusedSubscriptions = "the test sends nothing to these, which the program also reads: " +
				strings.Join(s.UnusedSubscriptions(), ", ")
		}
	}
	return ff, err
}

// handleOnce sends the message w.Message to the program in a fault-free run, and returns the state
// when the program is done. before is the state before the message. handleOnce fails if the message
// fails or becomes a dead letter, or if the program has not connected to the test's database. The
// caller must not hold run.mu.
func (prog *program) handleOnce(w *work, before state.Snapshot) (state.Snapshot, error) {
	p := prog.current
	name := prog.Method.NameOf(w.Message)
	isLearning := prog.watch.Learner != nil
	for {
		handlerErr, err := prog.perform(w)
		now, err := prog.snapshotUnless(err)
		if err != nil {
			return nil, err
		}
		deadLetters, countErr := prog.countDeadLetters()
		switch {
		case countErr != nil:
			return nil, countErr
		case handlerErr != nil:
			return nil, fmt.Errorf("%s fails: %w%s", name, handlerErr, p.unusedAddressHint())
		case now.Count(prog.DeadLetters) > 0:
			return nil, errDeadLetter
		case deadLetters > 0:
			return nil, fmt.Errorf("the broker moves %s to a queue for dead letters. Send one that the program can handle", name)
		case prog.outdated.Load() != nil, isLearning && prog.goesOnWithin(prog.lateWorkWindow(w, before, now)):
			return nil, errOutdated
		case slices.ContainsFunc(p.linksTo(isUnused), func(l *link) bool { return l.backend == prog.Database }):
			return nil, errors.New("the program has had a message, but has not connected to Process.URL. It may be using another database. " + envAdvice)
		case isLearning, len(now) >= len(prog.faultFree.snapshots[w.Message+1]), !p.actsInTime():
			return now, nil
		}
	}
}

// adoptOwnOffsets is called when process p has used up its time. If p has stored something for the
// test's first message, and has done all but commit an offset, it may keep its offsets in its database.
// adoptOwnOffsets then stops this and all later runs from waiting for commits, and returns true. The
// scenarios with a restart show whether p really finds its place again. The caller holds run.mu.
func (prog *program) adoptOwnOffsets(p *Process) bool {
	isLearning := prog.watch.Learner != nil && !prog.watch.KeepsOffsets
	if !isLearning || p.work == nil || p.work.Message > 0 || p.missing != p.owed || prog.hasClue(0) ||
		!slices.ContainsFunc(p.work.Operations, op.Is(op.Write)) {
		return false
	}
	for _, l := range p.links {
		if c, ok := l.Client.(op.Committer); ok && c.HasReadWithoutCommit() {
			c.ExpectNoCommits()
			prog.watch.KeepsOffsets = true
			prog.watch.Progress = time.Now()
		}
	}
	return prog.watch.KeepsOffsets
}

// lateWorkWindow returns how long to watch an idle program for further work, after the message of w
// has changed the state from before to now. It returns 0 unless nothing has changed, or a program
// with a broker has published nothing for the first message. The caller must not hold run.mu.
func (prog *program) lateWorkWindow(w *work, before, now state.Snapshot) time.Duration {
	switch {
	case len(prog.diff(before, now)) == 0:
		// Nothing has changed, so the program may not have begun its work.
		return prog.watch.Timeout / 4
	case w.Message == 0 && len(prog.current.linksTo(isBroker)) > 0 && !now.HasMessages():
		// Nothing is published yet. Wait briefly, since the broker's client may be holding a
		// publish in a batch, which would otherwise be sent together with the publishes for the
		// next message.
		return idle.ShortPeriod
	}
	return 0
}

// awaitRelay returns an error if, in the fault-free run ff, the program should have published
// something or polled its outbox, and has not. A relay with a long period would look the same, so
// awaitRelay first waits for the whole timeout, and returns errOutdated if the program works
// meanwhile. The caller must not hold run.mu.
func (r *run) awaitRelay(ff faultFreeRun) error {
	final := ff.snapshots[len(ff.snapshots)-1].Without(r.Ignores)
	handlers, _ := ff.Operations()
	outbox, hasPoll, why := "", false, ""
	for _, o := range handlers {
		if table := o.Table(); o.Name.Verb == "INSERT" && state.IsOutbox(table) && !r.Ignores(table, "") {
			outbox = table
		}
	}
	hasPublished := final.HasMessages()
	r.locked(func() {
		// A relay that only listens for notifications needs no poll.
		hasPoll = r.watch.HasPoll() || r.watch.Listens > 0
		hasPublished = hasPublished || len(r.ignoredTopics) > 0 && !r.MustPublish
	})
	consumes := ff.Works[0].Delivery != nil || ff.Works[len(ff.Works)-1].Delivery != nil
	advice := `If nothing is to be published, list "publish:*" in Ignore`
	switch {
	case len(r.current.linksTo(isBroker)) == 0, r.Ignores(state.TopicPrefix+"*", ""):
		return nil
	case outbox != "" && !hasPoll:
		why = "the program stores a row in " + outbox + ", but the test sees no poll. The relay may never start, may poll only rarely between notifications, or may use another statement each time"
		advice = fmt.Sprintf("If another program sends those rows, as Debezium does, add %q to Ignore", outbox)
	case !hasPublished && (outbox != "" || r.MustPublish || !consumes):
		why = "the program publishes nothing. Its relay may never start or find nothing, or the topic or stream may not exist"
	default:
		return nil
	}
	if r.goesOnWithin(r.watch.Timeout) {
		return errOutdated
	}
	return fmt.Errorf("%s%s.\nThe test has waited for %v; raise Timeout for a slower relay. %s",
		why, r.current.unusedAddressHint(), r.watch.Timeout, advice)
}

// goesOnWithin waits for at most d, and reports whether one of the fault-free runs has seen late
// work, which is work after the program seemed idle. The caller must not hold run.mu.
func (r *run) goesOnWithin(d time.Duration) bool {
	for deadline := time.Now().Add(d); r.outdated.Load() == nil; {
		if !time.Now().Before(deadline) || !r.current.sleep(pollInterval) {
			return false
		}
	}
	return true
}

// learnFromLateWork keeps watching r, whose program has worked after it seemed idle, until the
// program has done no work for a while. It returns the timing that later runs need in order to wait
// for such work. The caller must not hold run.mu.
func (r *run) learnFromLateWork() *idle.Profile {
	l := r.watch.Learner
	var window time.Duration
	var since time.Time
	r.locked(func() { window = l.Window(time.Now()) })
	hasWorked := true
	// Watch the program until it stays idle for a whole window. A relay may send one row at a time,
	// so the program may resume its work once for each message.
	for round := 0; window > 0 && hasWorked && round <= len(r.Messages)+1; round++ {
		r.current.sleep(idle.ShortPeriod)
		since = time.Now()
		r.current.sleep(window)
		r.locked(func() { hasWorked = !l.LastWork.Before(since) })
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return l.Conclude(window, since)
}

// explainLateWork returns the error, with the trace of r, for work that the program has done after
// it seemed idle, and for which the test could not learn to wait. The caller must not hold run.mu.
func (r *run) explainLateWork() error {
	var late *idle.LateWork
	r.locked(func() { late = r.watch.Learner.Late })
	return r.explain(fmt.Errorf("%w, after a silence of %v: %s\nThat is work from memory, which a crash loses, or a poll that the test does not recognize",
		errOutdated, late.Silence.Round(100*time.Millisecond), state.Short(late.Text)))
}
