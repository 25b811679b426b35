package engine

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file sets up the data from which each run starts. It also makes and checks the fault-free
// runs, with whose final state each scenario is compared.

// findings holds what the first runs of a test have found out about the service, and what all later
// runs rely on.
type findings struct {
	// profile is what the test has learned about a program's background queries and timing. It is
	// nil in an in-process test.
	profile *idle.Profile
	// isShared is true if one process may use the connections of another process, as happens if the
	// test's Start function stores them in a global variable. The runs of the test then go one at a
	// time.
	isShared bool
	// fixedPort is the port on which the program insists on listening, or 0. If there is such a
	// port, the runs of the test go one at a time.
	fixedPort int
	// isUnacknowledged is true if the service does work that no acknowledgement or response waits
	// for, such as a publish without a confirmation. Only silence then shows that the service is
	// done.
	isUnacknowledged bool
}

// A template is the data that each run starts from: the contents of the databases after the test's
// Setup function and one call of its Start function.
type template struct {
	// stores holds the databases as they were set up, by the kind of server. They no longer change,
	// and each run gets its own copy of each.
	stores map[*op.Backend]op.Store
	// rows holds the rows of the databases after the setup, by table. A final state lists only what
	// differs from these rows.
	rows map[string][]string
	// uniqueKeys lists the columns of each primary or unique key, by table.
	uniqueKeys map[string][][]string
	// findings holds what the first call of the test's Start function has shown about the service,
	// such as a port that it needs.
	findings
}

// newTemplate makes a run on empty servers that calls the test's Setup function, and starts and
// stops one process. It returns what the stores then hold, as a template for other runs.
func (t *Test) newTemplate() (*template, error) {
	r, err := t.newRun(nil)
	if err != nil {
		return nil, err
	}
	// The run keeps its proxies open, so that they notice if a later run uses a connection that the
	// Setup function has opened.
	t.kept = append(t.kept, r)
	if t.profile != nil { // finding this out again would take a whole timeout
		r.watch.Listens = t.profile.Listens
	}
	if err := r.setUp(); err != nil {
		return nil, err
	}
	p, err := r.spawn(nil, false) // Start may create tables too
	if err != nil {
		return nil, r.explain(r.withCause(err))
	}
	if len(p.ports) > 0 { // a program may still write to its database after it has opened its port
		p.awaitSettling()
	}
	r.stopAll()
	rows, err := r.rows()
	made := &template{stores: r.stores(), rows: rows, findings: findings{fixedPort: r.fixedPort}}
	if r.watch.Learner != nil {
		made.profile = r.watch.Lasting()
	}
	made.uniqueKeys = map[string][][]string{}
	keysErr := r.eachStore(func(s op.Store) error {
		keys, err := s.UniqueKeys()
		maps.Copy(made.uniqueKeys, keys)
		return err
	})
	return made, cmp.Or(r.err(), err, keysErr, r.eachStore(op.Store.Freeze))
}

// setUp calls the user's Setup function, if there is one. r must be a new run on empty servers.
func (r *run) setUp() error {
	if r.Setup == nil {
		return nil
	}
	// newProcess fails only in a run that an error has ended, and this run is new.
	p, _ := r.newProcess()
	return r.prepare("Setup", func() error { return r.Setup(p) })
}

// A faultFreeRun records what the service has done in a run that delivers each message once, in
// order and without faults.
type faultFreeRun struct {
	// FaultFreeRun holds the service's requests, such as statements and publishes, for each
	// message, from which package plan derives the scenarios.
	plan.FaultFreeRun
	// snapshots holds the state before the first message, followed by the state after each message.
	snapshots []state.Snapshot
	// sendDelay is the longest time from the delivery of a message to a publish or an HTTP write of
	// its handler.
	sendDelay time.Duration
	// ignoredTopics holds the topics that the test ignores, and to which the service has published.
	ignoredTopics map[string]bool
	// output holds the lines that a program has printed, without their variable parts. The trace of
	// a scenario uses them to tell usual output from new output.
	output map[string]bool
	// unusedSubscriptions is a note for the test's log. It names the topics that the program reads,
	// but to which the test sends nothing. It is "" if there are no such topics.
	unusedSubscriptions string
	// brokers lists the kinds of servers that a program has used as brokers.
	brokers []*op.Backend
}

// after returns the state of the fault-free run after the messages 0 to i, as a list of right
// states with one element. The caller may append to the list.
func (ff *faultFreeRun) after(i int) []state.Snapshot { return ff.snapshots[i+1 : i+2 : i+2] }

// runFaultFree starts the service, delivers each message once without any fault, and returns a
// record of what the service has done.
func (r *run) runFaultFree() (ff faultFreeRun, err error) {
	r.locked(func() { r.watch.Mode = idle.FaultFree })
	if _, err := r.liveProcess(nil); err != nil {
		return ff, err
	}
	ff, err = r.system.deliverOnce()
	r.locked(func() {
		ff.sendDelay = r.sendDelay
		ff.ignoredTopics = maps.Clone(r.ignoredTopics)
	})
	return ff, err
}

// errDeadLetter is the error for a fault-free run in which the service stores a message in one of
// the places that the option DeadLetters lists.
var errDeadLetter = errors.New("a message ends as a dead letter. If it should, give it a test of its own without DeadLetters, in which that is its effect")

// reopenAdvice is a part of each error about a service that does not use the database connection of
// its own process.
const reopenAdvice = "Start must open the database anew on Process.URL, each time that it is called"

// checkFaultFreeRun returns an error if comparing scenarios with the first fault-free run would
// prove nothing: a broker refuses a publish, the service bypasses the proxies, a message changes
// nothing, or a pattern in StopAt matches nothing. unused is a further such error that the caller
// has found, or nil.
func (t *Test) checkFaultFreeRun(unused error) error {
	r := t.first
	err := cmp.Or(r.withHints(r.checkRefusals()), r.eachStore(checkBypass), unused)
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

// checkBypass returns an error if the service has connected to the store directly. No fault can be
// injected into a connection that bypasses the proxy.
func checkBypass(s op.Store) error {
	isBypassed, err := s.IsBypassed()
	if isBypassed {
		return errors.New("the service connects to the server itself, where no fault can reach it. " + reopenAdvice)
	}
	return err
}

// checkEffect returns an error if message i has changed nothing in the fault-free run, or has
// changed only an inbox table although its handler also writes to other tables. Every scenario
// would pass for such a message.
func (t *Test) checkEffect(i int) error {
	changes := t.first.diff(t.snapshots[i], t.snapshots[i+1])
	if len(changes) == 0 && t.Method == plan.Late && i > 0 {
		// An earlier message may have put the entity into a status that no later message changes,
		// such as "canceled". So message i is also delivered as the only message of a run.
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
	r, name := t.first, t.Method.NameOf(i)
	isRejected := false
	r.locked(func() { isRejected = r.cluesOf(i).isRejected })
	ending := "succeeds"
	if t.Works[i].Delivery != nil { // a consumer may also acknowledge a message that has failed
		ending = "is acknowledged"
	}
	err := fmt.Errorf("%s %s, but %s. The service may take it for a duplicate, its row may be missing, or it may set what is stored already.\n"+
		"Ignored fields, generated IDs and recent times do not count as changes", name, ending, what)
	if isRejected {
		err = fmt.Errorf("the program rejects %s, which %s. Send a message that the program can handle", name, what)
	}
	return r.withHints(r.withClues(i, err))
}

// finalStateOf is like [Test.deliverInOrder], but makes only one run for each order of messages,
// and remembers the result.
func (t *Test) finalStateOf(first int, others ...int) []state.Snapshot {
	key := fmt.Sprint(first, others)
	if _, isKnown := t.otherOrders[key]; !isKnown {
		t.otherOrders[key] = t.deliverInOrder(first, others...)
	}
	return t.otherOrders[key]
}

// deliverInOrder makes a run without faults. The run delivers the messages whose index is below
// first in their usual order, and then the messages with the indexes in others. deliverInOrder
// returns the final state as a list with one element, or nil if the run fails, as it does if the
// service rejects that order.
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

// restartBetweenMessages makes a run without faults in which the service is restarted after each
// message, once it has finished its work. It returns the messages and HTTP calls of that run that
// the fault-free run lacks, apart from duplicates and from what the service sends as it starts. A
// service that sends more after a mere restart has lost something in the fault-free run.
func (t *Test) restartBetweenMessages() []state.Difference {
	var got state.Snapshot
	_, err := t.withRun(t.template, t.share, func(r *run) (err error) {
		r.locked(func() { r.watch.Mode = idle.FaultFree })
		for i := 0; i < len(t.Messages) && err == nil; i++ {
			if err = r.deliver(nil, i); err == nil {
				err = r.stop(r.current)
			}
		}
		if err == nil { // the last process gets no message, but its relay may find rows
			_, err = r.system.perform(relaying(len(t.Messages) - 1))
		}
		got, err = r.snapshotUnless(err)
		return err
	})
	if err != nil {
		return nil // the scenarios with a crash report why the service fails after a restart
	}
	return slices.DeleteFunc(t.first.diff(t.FinalState(), got), func(d state.Difference) bool {
		return d.Kind != state.Extra || !state.IsSent(d.Source) || t.snapshots[0].Has(d.Source)
	})
}

// Doubts returns a sentence for each sign that the fault-free run has lost a message, which a golden
// file would then lack too. It makes a further run.
func (t *Test) Doubts() []string {
	doubts := t.SilentMessages(t.Method)
	for _, d := range t.addedByRestart() {
		doubts = append(doubts, "if the service is merely restarted between its messages, "+d.Text)
	}
	return doubts
}

// learn makes another fault-free run on a copy of the data in from, with ID sequences that start at
// other numbers. Values that differ from the first fault-free run, such as generated IDs, are
// replaced by placeholders in all later comparisons.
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

// compareRuns compares a further fault-free run r with the first fault-free run, and learns
// placeholders for the generated values that differ. again is the record of r, and err is the error
// of r. If hasSameSeed is true, both runs have started from the same data, and any remaining
// difference is an error.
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
	if err := t.learnWords(r); err != nil {
		return err
	}
	var seen [2][]state.Snapshot
	for i, want := range t.snapshots {
		seen[0] = append(seen[0], want.Without(t.Ignores))
		seen[1] = append(seen[1], again.snapshots[i].Without(t.Ignores))
	}
	t.placeholders.Learn(seen[0], seen[1])
	if !hasSameSeed {
		// Remaining differences are no error: the second call of Setup may have stored other UUIDs
		// and times, which have no placeholders.
		return nil
	}
	for i, want := range t.snapshots {
		// A difference before the first message is no error for a program, which may still be
		// initializing. Only a run that learns the program's background queries waits for the
		// initialization to end.
		isStarting := i == 0 && t.IsProgram
		if differences := r.diff(want, again.snapshots[i]); len(differences) > 0 && !isStarting {
			var patterns []string
			for _, d := range slices.Concat(differences, r.diff(t.FinalState(), again.snapshots[len(t.Messages)])) {
				patterns = append(patterns, narrowestPatterns(d, t.FinalState(), again.snapshots[len(t.Messages)])...)
			}
			slices.Sort(patterns)
			return r.explain(fmt.Errorf("two runs end differently, so that nothing can be compared: in the second, %s.\n"+
				"Make a random choice repeatable, or add to Ignore: %s\n%s",
				differences[0].Text, strings.Join(slices.Compact(patterns), ", "), advice))
		}
	}
	return nil
}

// narrowestPatterns returns the quoted patterns for the option Ignore that leave out d, a difference
// between the final states of two fault-free runs. If both runs have sent equally many messages to
// the topic of d, the patterns name only the fields of those messages. Ignoring the whole topic would
// also take away its faults, and hide each lost or repeated message.
func narrowestPatterns(d state.Difference, first, second state.Snapshot) (patterns []string) {
	source := []string{d.Source}
	if d.Kind == state.Changed || !state.IsSent(d.Source) || first.Count(source) != second.Count(source) {
		return []string{strconv.Quote(d.Pattern())}
	}
	for _, e := range first {
		for field := range e.Row {
			inner := state.Difference{Source: e.Source, Field: field}
			if e.Source == d.Source && !inner.IsHeader() {
				patterns = append(patterns, strconv.Quote(inner.Pattern()))
			}
		}
	}
	return patterns
}
