package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file makes the template, and checks that the undisturbed run can be the measure of all others.

// traits holds what a run has found out about the service, and passes on to the later ones.
type findings struct {
	// profile is nil for a function.
	profile *idle.Profile
	// isShared reports whether a process may use the connections of another, as it does if Start sets a global.
	// If that or fixedPort is set, the runs take turns.
	isShared  bool
	fixedPort int
	// isUnacknowledged reports whether the service does something that no acknowledgement or answer waits for.
	isUnacknowledged bool
}

// A template is the data that each run starts from.
type template struct {
	stores map[*op.Backend]op.Store
	rows   map[string][]string
	findings
}

func (t *Test) newTemplate() (*template, error) {
	r, err := t.newRun(nil)
	if err != nil {
		return nil, err
	}
	t.kept = append(t.kept, r) // its ports tell whether a later run uses a connection of Setup
	if err := r.setUp(); err != nil {
		return nil, err
	}
	p, err := r.spawn(nil, false) // Start may create tables too
	if err != nil {
		return nil, r.explain(err)
	}
	if len(p.ports) > 0 { // a server may still store something after it has opened its port
		p.awaitSettling()
	}
	r.stopAll()
	rows, err := r.rows()
	made := &template{stores: r.stores(), rows: rows, findings: findings{fixedPort: r.fixedPort}}
	if r.watch.Learner != nil {
		made.profile = r.watch.Lasting()
	}
	return made, cmp.Or(r.err(), err, r.eachStore(op.Store.Freeze))
}

// setUp runs Setup in a new run on empty servers.
func (r *run) setUp() error {
	if r.Setup == nil {
		return nil
	}
	p, _ := r.newProcess() // a new run has no problem
	return r.prepare("Setup", func() error { return r.Setup(p) })
}

// A faultFreeRun is what an undisturbed run has done.
type faultFreeRun struct {
	plan.FaultFreeRun
	// snapshots holds the result at the start, and after each message.
	snapshots []state.Snapshot
	// output holds the shapes of the lines that a program has printed, and unfed is a note about the topics that it has read in vain.
	output              map[string]bool
	unusedSubscriptions string
}

// after returns the right result after the messages up to i.
func (ff *faultFreeRun) after(i int) []state.Snapshot { return ff.snapshots[i+1 : i+2 : i+2] }

// runFaultFree starts the service, and delivers each message once.
func (r *run) runFaultFree() (ff faultFreeRun, err error) {
	r.locked(func() { r.watch.Mode = idle.FaultFree })
	if _, err := r.liveProcess(nil); err != nil {
		return ff, err
	}
	return r.system.deliverOnce()
}

var errDeadLetter = errors.New("a message ends as a dead letter. If it should, give it a test of its own without DeadLetters, in which that is its effect")

const reopenAdvice = "Start must open the database anew on Process.URL, each time that it is called"

// checkFaultFreeRun returns an error if agreeing with the first run would prove nothing. unused, if set, is one such error.
func (t *Test) checkFaultFreeRun(unused error) error {
	r := t.first
	err := cmp.Or(r.eachStore(checkBypass), unused)
	for i := 0; i < len(t.Messages) && err == nil; i++ {
		err = t.checkEffect(i)
	}
	if err == nil {
		err = r.checkStopAt()
	}
	if err != nil {
		return r.explain(cmp.Or(r.err(), err))
	}
	return nil
}

func checkBypass(s op.Store) error {
	isBypassed, err := s.IsBypassed()
	if isBypassed {
		return errors.New("the service connects to the server itself, where no fault can reach it. " + reopenAdvice)
	}
	return err
}

// checkEffect returns an error unless a message changes the result. All runs would otherwise agree.
func (t *Test) checkEffect(i int) error {
	changes := t.first.diff(t.snapshots[i], t.snapshots[i+1])
	if len(changes) == 0 && t.Method == plan.Late && i > 0 { // an earlier one may have led to a final state
		for _, alone := range t.finalStateOf(0, i) {
			changes = t.first.diff(t.snapshots[0], alone)
		}
	}
	isWork := func(d state.Difference) bool { return !state.IsInbox(d.Source) }
	writesBesideInbox := func(o op.Operation) bool {
		return o.IsStatement() && slices.Contains([]string{"INSERT", "UPDATE", "DELETE"}, o.Name.Verb) &&
			!state.IsInbox(o.Table())
	}
	what := ""
	switch {
	case len(changes) == 0:
		what = "changes nothing"
	case !slices.ContainsFunc(changes, isWork) && slices.ContainsFunc(t.Works[i].Handler, writesBesideInbox):
		what = "changes only " + changes[0].Source
	default:
		return nil
	}
	return fmt.Errorf("%s succeeds, but %s. The service may take it for a duplicate, its row may be missing, or it may set what is stored already.\n"+
		"Ignored fields, generated IDs and recent times do not count as changes", t.Method.NameOf(i), what)
}

// finalStateOf delivers the first messages as usual, and then the others. It returns that result, or none if the service refuses that order.
func (t *Test) finalStateOf(first int, others ...int) []state.Snapshot {
	key := fmt.Sprint(first, others)
	if _, isKnown := t.otherOrders[key]; !isKnown {
		t.otherOrders[key] = t.deliverInOrder(first, others...)
	}
	return t.otherOrders[key]
}

func (t *Test) deliverInOrder(first int, others ...int) []state.Snapshot {
	var got state.Snapshot
	_, err := t.withRun(t.template, t.share, func(r *run) (err error) {
		if err = r.replay(0, first); err == nil {
			err = r.deliver(nil, others...)
		}
		got, err = r.snapshotUnless(err)
		return err
	})
	if err != nil {
		return nil
	}
	return []state.Snapshot{got}
}

// learn makes another undisturbed run from a template, and masks the values that it generates differently.
func (t *Test) learn(from *template) error {
	t.comparedAt = time.Now()
	var again faultFreeRun
	r, err := t.withRun(from, t.share, func(r *run) (err error) {
		if err = r.eachStore(op.Store.OffsetSequences); err == nil {
			again, err = r.runFaultFree()
		}
		return err
	})
	return t.compareRuns(r, again, err, from == t.template)
}

// compareRuns masks what differs in the result of r, a further undisturbed run that has ended with err.
// If it has had the same seed as the first, nothing else may differ.
func (t *Test) compareRuns(r *run, again faultFreeRun, err error, hasSameSeed bool) error {
	const advice = "If the service keeps something in a package-level variable, reset that in Start"
	switch {
	case t.first.err() != nil:
		return t.first.explain(t.first.err())
	case r == nil:
		return err
	case err != nil:
		return r.explain(fmt.Errorf("a second run does not go like the first: %w.\n%s", err, advice))
	}
	var seen [2][]state.Snapshot
	for i, want := range t.snapshots {
		seen[0] = append(seen[0], want.Without(t.Ignores))
		seen[1] = append(seen[1], again.snapshots[i].Without(t.Ignores))
	}
	t.placeholders.Learn(seen[0], seen[1])
	for _, d := range t.placeholders.Reordered(seen[0][len(t.Messages)], seen[1][len(t.Messages)]) {
		t.placeholders.Unorder(d.Source)
	}
	if !hasSameSeed { // its seed may have other UUIDs and times, which are not masked
		return nil
	}
	for i, want := range t.snapshots {
		isStarting := i == 0 && t.IsProgram // only the runs that learn wait for the end of that
		if differences := r.diff(want, again.snapshots[i]); len(differences) > 0 && !isStarting {
			var patterns []string
			for _, d := range slices.Concat(differences, r.diff(t.FinalState(), again.snapshots[len(t.Messages)])) {
				patterns = append(patterns, strconv.Quote(d.Pattern()))
			}
			slices.Sort(patterns)
			return r.explain(fmt.Errorf("two runs end differently, so that nothing can be compared: in the second, %s.\n"+
				"Make a random choice repeatable, or add to Ignore: %s\n%s",
				differences[0].Text, strings.Join(slices.Compact(patterns), ", "), advice))
		}
	}
	return nil
}
