package deliverytest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file makes the undisturbed runs, and checks that they can be the measure of all others.

// A template is the database that each run starts from.
type template struct {
	db   *postgres.Database
	rows map[string][]string
	seed result.Seed
	// These are those of the run that has made it.
	habits    *habits
	fixedPort int
}

func (u *suite) newTemplate() (*template, error) {
	r, err := u.newRun(nil)
	if err != nil {
		return nil, err
	}
	u.kept = append(u.kept, r) // its ports tell whether a later run uses a connection of Setup
	p, err := r.newProcess(false)
	if err != nil {
		return nil, err
	}
	db, err := postgres.Connect(p.URL())
	if err != nil {
		return nil, err
	}
	p.Cleanup(func() { db.Close() })
	if u.setup != nil {
		if err := r.prepare("Setup", func() error { return u.setup(db, p.URL()) }); err != nil {
			return nil, err
		}
	}
	if _, err := r.spawn(nil); err != nil { // Start may create tables too
		return nil, r.explain(err)
	}
	r.stopAll()
	defer r.db.Disconnect()
	rows, err := r.db.Rows()
	made := &template{r.db, rows, result.NewSeed(rows), nil, r.fixedPort}
	if r.isProgram() {
		made.habits = r.habits.lasting()
	}
	return made, cmp.Or(r.err(), err, r.db.SpreadSequences())
}

// A reference is what an undisturbed run has done.
type reference struct {
	// results holds the result at the start, and after each message.
	results []result.Result
	// These hold the steps for each message: those of the handler, of the relay, and of its first round.
	handling, relaying, firstRounds [][]step
	// deliveries holds how each message has reached a program through a broker, or nil, and
	// acks the names of the acknowledgements that have followed.
	deliveries []*broker.Delivery
	acks       [][]string
	// acksEarly reports whether a program has used the database for a message after the last of those.
	acksEarly bool
	// first is the run itself. ended is its end, and learned the start of the latest run that it was compared with.
	first          *run
	ended, learned time.Time
}

// undisturbed delivers each message once.
func (r *run) undisturbed() (ref reference, err error) {
	r.isUndisturbed = true
	if _, err := r.live(); err != nil {
		return ref, err
	}
	if r.isProgram() {
		return r.undisturbedProgram()
	}
	now, err := r.snapshot()
	ref.results = append(ref.results, now)
	relayActs := false
	for i := 0; i < len(r.messages) && err == nil; i++ {
		w := newWork(i, false)
		if refusal, err := r.perform(w); err != nil || refusal != nil {
			return ref, cmp.Or(err, fmt.Errorf("%s fails: %w", r.nameOf(i), refusal))
		}
		handled, err := r.snapshot()
		if err != nil {
			return ref, err
		}
		relay, err := r.drain(i, nil)
		if now, err = r.snapshotUnless(err); err != nil {
			return ref, err
		}
		// A relay that only marks its rows has sent nothing, or not through Publish.
		isNew := func(source string) bool { return !slices.Contains(handled.Sources(), source) }
		relayActs = relayActs || slices.ContainsFunc(relay.steps, func(s step) bool { return s.isPublish }) || slices.ContainsFunc(now.Sources(), isNew)
		ref.results, ref.handling, ref.relaying = append(ref.results, now), append(ref.handling, w.routed(w.steps)), append(ref.relaying, relay.routed(relay.stepsOf(maxRounds)))
		ref.firstRounds = append(ref.firstRounds, relay.stepsOf(1))
	}
	switch {
	case err != nil:
	case now.Count(r.deadLetters) > 0:
		err = errDeadLetter
	case r.current.hasRelay() && !relayActs:
		err = errors.New("the relay sends nothing. The handler may not have stored a row that it selects, or it may not send through Process.Publish")
	}
	return ref, err
}

var errDeadLetter = errors.New("a message ends as a dead letter. If it should, give it a test of its own without DeadLetters, in which that is its effect")

// routed returns some steps of w, with what is known of their routing afterwards.
func (w *work) routed(steps []step) []step {
	steps = slices.Clone(steps)
	for i, s := range steps {
		steps[i].isUnrouted = w.unrouted[s.text]
	}
	return steps
}

func (r *run) snapshotUnless(err error) (result.Result, error) {
	if err != nil {
		return nil, err
	}
	return r.snapshot()
}

// makeReference sets u.reference.
func (u *suite) makeReference() error {
	if u.isProgram() {
		return u.makeProgramReference()
	}
	r, err := u.newRun(u.template)
	if err != nil {
		return err
	}
	u.kept = append(u.kept, r)
	// A second process stands by. If steps come through that one, Start has set a global.
	r.isShared, r.isUnacknowledged = true, true
	if _, err = r.live(); err == nil {
		_, err = r.spawn(nil)
	}
	if err == nil {
		u.reference, err = r.undisturbed()
	}
	if err = cmp.Or(r.err(), err); err != nil {
		return r.explain(cmp.Or(u.staleConnection(r), err))
	}
	r.mu.Lock()
	u.first, u.isShared, u.ended = r, r.hasCrossed, time.Now()
	r.mu.Unlock()
	isUnconfirmed := func(s step) bool { return s.risk == broker.Unconfirmed }
	u.isUnacknowledged = slices.ContainsFunc(slices.Concat(slices.Concat(u.handling, u.relaying)...), isUnconfirmed)
	if err := u.learn(u.template); err != nil {
		return err
	}
	return u.checkReference()
}

// checkReference returns an error if agreeing with the first run would prove nothing.
func (u *suite) checkReference() error {
	r := u.first
	for i := range u.messages {
		if err := u.checkEffect(i); err != nil {
			return r.explain(cmp.Or(r.err(), u.bypass(r), err))
		}
	}
	if err := u.bypass(r); err != nil {
		return r.explain(err)
	}
	return nil
}

const openAnew = "Start must open the database anew on Process.URL, each time that it is called"

// staleConnection returns an error if the run r has failed because the service has kept a connection to the template.
func (u *suite) staleConnection(r *run) error {
	wasReused := func(p *Process) bool { return p.proxy.WasReused() }
	if slices.ContainsFunc(u.kept[0].processes, wasReused) && r.current != nil && !r.current.hasUsedDatabase() {
		return errors.New("the service uses a connection of Setup, or of an earlier call of Start. " + openAnew)
	}
	return nil
}

// bypass returns an error if the run r has succeeded, but has reached a database by another way than the URL of its process.
func (u *suite) bypass(r *run) error {
	var proxies []*postgres.Proxy
	for _, p := range r.processes {
		proxies = append(proxies, p.proxy)
	}
	switch isDirect, err := r.db.HasOtherSession(proxies); {
	case isDirect:
		return errors.New("the service connects to the server itself, where no fault can reach it. " + openAnew)
	case !u.isProgram() && u.setup != nil && !slices.ContainsFunc(slices.Concat(u.handling...), step.isStatement):
		return errors.New("the handler sends no statement through Process.URL. It may return early, or use another database. " + openAnew + ". If it needs none, leave out Setup")
	default:
		return err
	}
}

func (p *Process) hasUsedDatabase() bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return p.work == nil || slices.ContainsFunc(p.work.steps, step.isStatement)
}

// checkEffect returns an error unless a message changes the result. All runs would otherwise agree.
func (u *suite) checkEffect(i int) error {
	changes := u.diff(u.masks, u.results[i], u.results[i+1])
	if len(changes) == 0 && u.question == lateIsIgnored && i > 0 { // an earlier one may have led to a final state
		for _, alone := range u.resultOf(0, i) {
			changes = u.diff(u.masks, u.results[0], alone)
		}
	}
	isWork := func(d result.Difference) bool { return !result.IsInbox(d.Source) }
	writesBesideInbox := func(s step) bool {
		verb, table, _ := strings.Cut(s.name, " ")
		table, _, _ = strings.Cut(table, " ")
		return s.isStatement() && slices.Contains([]string{"INSERT", "UPDATE", "DELETE"}, verb) && !result.IsInbox(table)
	}
	what := ""
	switch {
	case len(changes) == 0:
		what = "changes nothing"
	case !slices.ContainsFunc(changes, isWork) && slices.ContainsFunc(u.handling[i], writesBesideInbox):
		what = "changes only " + changes[0].Source
	default:
		return nil
	}
	return fmt.Errorf("%s succeeds, but %s. The service may take it for a duplicate, its row may be missing, or it may set what is stored already.\n"+
		"Ignored fields, generated IDs and recent times do not count as changes", u.nameOf(i), what)
}

// resultOf delivers the first messages as usual, and then the others. It returns that result, or none if the service refuses that order.
func (u *suite) resultOf(first int, others ...int) []result.Result {
	var got result.Result
	_, err := u.withRun(u.template, func(r *run) (err error) {
		if err = r.usual(0, first); err == nil {
			err = r.deliver(nil, others...)
		}
		got, err = r.snapshotUnless(err)
		return err
	})
	if err != nil {
		return nil
	}
	return []result.Result{got}
}

// learn makes another undisturbed run from a template, and masks the values that it generates differently.
func (u *suite) learn(from *template) error {
	u.learned = time.Now()
	var again reference
	r, err := u.withRun(from, func(r *run) (err error) {
		if err = r.db.ShiftSequences(); err == nil {
			again, err = r.undisturbed()
		}
		return err
	})
	return u.compareRuns(r, again, err, from == u.template)
}

// compareRuns masks what differs in the result of r, a further undisturbed run that has ended with err.
// If it has had the same seed as the first, nothing else may differ.
func (u *suite) compareRuns(r *run, again reference, err error, hasSameSeed bool) error {
	const advice = "If the service keeps something in a package-level variable, reset that in Start"
	switch {
	case u.first.err() != nil:
		return u.first.explain(u.first.err())
	case r == nil:
		return err
	case err != nil:
		return r.explain(fmt.Errorf("a second run does not go like the first: %w.\n%s", err, advice))
	}
	for i, want := range u.results {
		if len(want.Without(u.ignored)) == len(again.results[i].Without(u.ignored)) { // the values of a missing row are not generated
			u.masks.Learn(want, again.results[i])
		}
	}
	if !hasSameSeed { // its seed may have other UUIDs and times, which are not masked
		return nil
	}
	for i, want := range u.results {
		if harms := u.diff(u.masks, want, again.results[i]); len(harms) > 0 {
			return r.explain(fmt.Errorf("two runs end differently, so that nothing can be compared: in the second, %s.\n"+
				"Make a random choice repeatable, or list it in Ignore. %s", harms[0].Text, advice))
		}
	}
	return nil
}

// explain returns the report for an error of an undisturbed run.
func (r *run) explain(err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case len(r.story.lines) == 0 && len(r.story.output) == 0:
		return err
	case len(r.story.lines) == 0:
		return fmt.Errorf("%w.\n%s", err, r.story)
	}
	return fmt.Errorf("with nothing disturbed, %w.\nWhat happened:\n%s", err, r.story)
}
