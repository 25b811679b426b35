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

// This file makes the undisturbed runs of a program. They have no result to wait for, so they wait
// for what the program must at least do, and learn its habits. See [idle.Learner].

// errOutdated ends the runs that rely on a reference which has turned out to be incomplete.
var errOutdated = errors.New("the program has gone on working after it seemed to be done")

// exploreProgram is [Test.Explore] for a program. If that does work which the reference has missed, it learns from that and begins again.
func (t *Test) exploreProgram() ([]*plan.Scenario, []string, error) {
	const maxAttempts = 4
	for attempt := 1; ; attempt++ {
		scenarios, notes, err := t.planScenarios(t.makeFaultFreeRunsOfProgram)
		t.workers.Wait()
		if err == nil && t.IsPartial && t.fixedPort == 0 { // the time of the other runs is missing
			t.first.goesOnWithin(t.first.watch.Timeout / 8)
		}
		late := t.outdated.Load()
		t.outdated = new(atomic.Pointer[run])
		switch {
		case late == nil: // from now on, it is too late to begin again
			if waits := t.profile.String(); waits != "" {
				notes = slices.Insert(notes, 0, "each run waits for "+waits)
			}
			return scenarios, notes, err
		case attempt == maxAttempts:
			return nil, nil, late.explainLateWork()
		}
		t.profile = late.learnFromLateWork()
		for _, r := range t.kept {
			r.stopAll()
		}
	}
}

// learnProfile makes r a run that learns.
func (r *run) learnProfile() {
	r.watch.Learn(time.Now(), func() { r.outdated.CompareAndSwap(nil, r) })
}

// makeFaultFreeRunsOfProgram sets t.reference and t.habits. The two runs that it needs go at once, if they can.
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
		// It cannot stay alive during the other runs, so it is watched now.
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
		t.isUnacknowledged = t.AcksEarly
	})
	second.locked(func() { t.profile.AckDelay = max(t.profile.AckDelay, second.watch.AckDelay) })
	t.HasStart = t.profile.HasStart() && len(first.current.ports) > 0
	t.HasBroker = len(first.current.linksTo(isBroker)) > 0
	t.HasRelay = t.profile.HasPoll()
	t.LacksSignals = !command.CanSignal
	t.share, err = shareFor(first.current)
	return cmp.Or(err, t.checkFaultFreeRun(nil))
}

// learnProgram makes an undisturbed run that learns. The second one generates other values than the first.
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
	return ff, r.suggestStopAt(cmp.Or(r.err(), err))
}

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
			prog.locked(func() { ff.Divide(w.Work, prog.watch.IsRelay) })
		}
	}
	prog.locked(func() { ff.output = maps.Clone(prog.trace.Printed) })
	for _, l := range prog.current.linksTo(isBroker) {
		if s, ok := l.Client.(op.Subscriber); ok && len(s.UnusedSubscriptions()) > 0 {
			ff.unusedSubscriptions = "the test sends nothing to these, which the program also reads: " +
				strings.Join(s.UnusedSubscriptions(), ", ")
		}
	}
	return ff, err
}

// handleOnce gives the program the message of w, and returns the result. before is that so far.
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

// suspicion returns how long to watch a program at rest, whose work w has led from one result to another.
func (prog *program) lateWorkWindow(w *work, before, now state.Snapshot) time.Duration {
	switch {
	case len(prog.diff(before, now)) == 0: // it may not have begun
		return prog.watch.Timeout / 4
	case w.Message == 0 && len(prog.current.linksTo(isBroker)) > 0 && !now.HasMessages(): // a client may be filling a batch, which the next message would join
		return idle.ShortPeriod
	}
	return 0
}

// awaitRelay returns an error if the program should publish something or poll an outbox, and has not.
// A relay with a long period looks the same, so it waits for that first.
func (r *run) awaitRelay(ff faultFreeRun) error {
	final := ff.snapshots[len(ff.snapshots)-1].Without(r.Ignores)
	handlers, _ := ff.Operations()
	outbox, hasPoll, why := "", false, ""
	for _, o := range handlers {
		if table := o.Table(); o.Name.Verb == "INSERT" && state.IsOutbox(table) && !r.Ignores(table, "") {
			outbox = table
		}
	}
	r.locked(func() { hasPoll = r.watch.HasPoll() })
	consumes := ff.Works[0].Delivery != nil || ff.Works[len(ff.Works)-1].Delivery != nil
	switch {
	case len(r.current.linksTo(isBroker)) == 0, r.Ignores(state.TopicPrefix+"*", ""):
		return nil
	case outbox != "" && !hasPoll:
		why = "the program stores a row in " + outbox + ", but the test sees no poll. The relay may never start, may poll only rarely between notifications, or may use another statement each time"
	case !final.HasMessages() && (outbox != "" || r.MustPublish || !consumes):
		why = "the program publishes nothing. Its relay may never start or find nothing, or the topic or stream may not exist"
	default:
		return nil
	}
	if r.goesOnWithin(r.watch.Timeout) {
		return errOutdated
	}
	return fmt.Errorf("%s%s.\nThe test has waited for %v; raise Timeout for a slower relay. If nothing is to be published, list \"publish:*\" in Ignore",
		why, r.current.unusedAddressHint(), r.watch.Timeout)
}

// goesOnWithin reports whether a run that learns sees late work within the given time.
func (r *run) goesOnWithin(d time.Duration) bool {
	for deadline := time.Now().Add(d); r.outdated.Load() == nil; {
		if !time.Now().Before(deadline) || !r.current.sleep(pollInterval) {
			return false
		}
	}
	return true
}

// findCause watches r until a window has passed without work, and returns the habits that explain its late work.
func (r *run) learnFromLateWork() *idle.Profile {
	l := r.watch.Learner
	var window time.Duration
	var since time.Time
	r.locked(func() { window = l.Window(time.Now()) })
	hasWorked := true
	for round := 0; window > 0 && hasWorked && round <= len(r.Messages)+1; round++ { // a relay may take one row at a time
		r.current.sleep(idle.ShortPeriod)
		since = time.Now()
		r.current.sleep(window)
		r.locked(func() { hasWorked = !l.LastWork.Before(since) })
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return l.Conclude(window, since)
}

// explainLateWork returns the error for work that the test could not learn to wait for.
func (r *run) explainLateWork() error {
	var late *idle.LateWork
	r.locked(func() { late = r.watch.Learner.Late })
	return r.explain(fmt.Errorf("%w, after a silence of %v: %s\nThat is work from memory, which a crash loses, or a poll that the test does not recognize",
		errOutdated, late.Silence.Round(100*time.Millisecond), state.Short(late.Text)))
}
