package engine

import (
	"slices"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file plays a trial. Before it reports a difference, it makes the further runs that may explain it.

// A playing is an outcome, with what it takes to compare it again.
type playing struct {
	judge.Outcome
	got       result.Result
	allowance *judge.Allowance
	// fault is as the run has left it, and hasRelayed reports whether the relay of a function has done anything.
	fault      fault.State
	hasRelayed bool
	ended      time.Time
}

// play returns nil if the trial would only repeat another.
func (t *Test) play(trial *plan.Trial, share int) *playing {
	if trial.Shorter != nil {
		if once := t.played[trial.Shorter](); once.Err == nil && !once.fault.HasSequel {
			return nil
		}
	}
	o := new(playing)
	from := t.template
	if trial.Play == plan.FirstRequest { // the template has what the first start has stored
		from = &template{rows: from.rows}
	}
	r, err := t.withRun(from, share, func(r *run) (err error) {
		r.fault.Fault = trial.Fault
		o.Want, err = plays[trial.Play](r, trial.Messages)
		o.got, err = r.snapshotUnless(err)
		o.allowance = r.allowance()
		return err
	})
	if o.Err, o.ended = err, time.Now(); r == nil {
		return o
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	o.Story, o.fault, o.hasRelayed, o.IsSwallowed, o.IsStranded = r.story, r.fault, r.hasRelayed, r.fault.IsSwallowed(), r.watch.IsStranded
	switch {
	case err != nil, r.fault.Kind == nil, r.fault.IsHit():
	case r.fault.IsOptional:
		o.LacksStep = r.fault.Step != ""
	default:
		o.Err = &judge.Problem{Kind: judge.Unreached, Text: r.fault.Missed()}
	}
	return o
}

// Outcome returns what has come of a trial, or nil if that would only repeat another.
func (t *Test) Outcome(trial *plan.Trial) (*judge.Outcome, error) {
	o := t.played[trial]()
	if o == nil {
		return nil, nil
	}
	if o.Err == nil && o.fault.HasEndedByTime() {
		o = t.playAlone(trial)
	}
	if t.isRelayIdle = t.isRelayIdle && !o.hasRelayed; o.Err != nil {
		return &o.Outcome, nil
	}
	differs := func() bool {
		o.Differences, o.Excuses = o.allowance.Differences(t.masks.Diff, o.Want, o.got)
		return len(o.Differences) > 0
	}
	if j := trial.Swap; j > 0 && differs() {
		o.Want = slices.Concat(o.Want, t.resultOf(j-1, j, j-1))
	}
	if trial.Play == plan.ComeLate && differs() {
		o.allowance.Inboxes = t.inboxes()
	}
	// A value from a coarse clock can be equal in two runs, and differ in a later one. A still later run then shows it.
	if differs() && t.learned.Before(o.ended) {
		if err := t.learn(t.template); err != nil {
			return nil, err
		}
		differs()
	}
	switch first := trial.Messages[0]; {
	case len(o.Differences) == 0 && trial.KeepsOrder():
		o.Differences = t.reordered(trial, o)
	case len(o.Differences) > 0 && t.Question == plan.Messages && trial.Play == plan.Race && first > 0 && first == trial.Swap && t.isReply(first):
		o.Differences, o.Excuses = nil, []string{"a race in which " + t.Question.NameOf(first) + " comes first, since it answers what its predecessor sends"}
	}
	return &o.Outcome, nil
}

// isReply reports whether message i cannot come before its predecessor: that publishes something, and without it, i has no effect.
func (t *Test) isReply(i int) bool {
	changes := func(from, to result.Result, is func(source string) bool) bool {
		return slices.ContainsFunc(t.first.diff(from, to), func(d result.Difference) bool { return is(d.Source) })
	}
	return changes(t.results[i-1], t.results[i], func(source string) bool { return !result.IsTable(source) || result.IsOutbox(source) }) &&
		!slices.ContainsFunc(t.resultOf(i-1, i), func(alone result.Result) bool {
			return changes(t.results[i-1], alone, func(source string) bool { return !result.IsInbox(source) })
		})
}

// findInboxes returns the tables that are named like an inbox, and at which the duplicate of the first message stops.
func (t *Test) findInboxes() (tables []string) {
	works := [2]*work{handling(0), handling(0)}
	r, _ := t.withRun(t.template, t.share, func(r *run) error {
		for _, w := range works {
			if _, err := r.subject.perform(w); err != nil {
				return err
			}
		}
		return nil
	})
	if r == nil || len(works[1].Steps) >= len(works[0].Steps) {
		return nil
	}
	for _, s := range works[1].Steps {
		if verb, table := s.VerbAndTable(); result.IsInbox(table) {
			tables = append(tables, result.TableNamed(table, t.Result()))
		} else if s.Sends() || verb != "SELECT" && table != "" {
			tables = nil
		}
	}
	return tables
}

// reordered returns the topics whose order the fault of a trial changes. A service may also send
// in a random order, so the trial must show the same again, and further undisturbed runs must not.
func (t *Test) reordered(trial *plan.Trial, o *playing) []result.Difference {
	const repeats = 3
	compare := func(got result.Result) []result.Difference {
		ignored := result.Patterns(o.allowance.Ignored)
		return t.masks.Reordered(t.Result().Without(ignored), got.Without(ignored))
	}
	found := compare(o.got)
	if !slices.ContainsFunc(found, func(d result.Difference) bool { return !t.isOrdered[d.Source] }) {
		return found
	}
	var again [2 * repeats]result.Result
	var all sync.WaitGroup
	for i := range again {
		all.Add(1)
		go func() {
			defer all.Done()
			if i < repeats {
				again[i] = t.play(trial, t.share).got
			} else {
				again[i] = slices.Concat(t.playInOrder(len(t.Messages))...)
			}
		}()
	}
	all.Wait()
	for _, d := range found {
		t.isOrdered[d.Source] = true
		for i, got := range again {
			if slices.ContainsFunc(compare(got), func(other result.Difference) bool { return other.Source == d.Source }) != (i < repeats) {
				t.masks.Unorder(d.Source)
				o.Excuses = append(o.Excuses, d.Name+", which differs without a fault too")
				break
			}
		}
	}
	return compare(o.got)
}
