package deliverytest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file lists the ways in which each question disturbs the service.

// A trial is the plan for one disturbed run.
type trial struct {
	// check is its kind, such as "crash", and subject names its messages.
	check, subject string
	// when is a clause that describes it.
	when  string
	fault fault
	// play makes the run, and returns the results that would be right.
	play func(*run) ([]result.Result, error)
	// alternative, if set, returns a further right result, or nil. It takes a run of its own.
	alternative func() []result.Result
	// shorter, if set, is the failure at the step of this outage.
	shorter *trial

	outcome func() *outcome
}

// The checks that the verdict treats in a way of their own.
const (
	raceCheck  = "race"
	lateCheck  = "late"
	relayCheck = "two relays"
)

// label names the check and its step.
func (tr *trial) label() string {
	switch tr.fault.kind {
	case noFault:
		return tr.check
	case hold:
		return tr.check + " within " + tr.fault.step
	}
	return tr.check + " at " + tr.fault.step
}

func (tr *trial) name() string { return tr.subject + "/" + tr.label() }

// An outcome is what has come of a trial.
type outcome struct {
	want      []result.Result
	got       result.Result
	allowance allowance
	err       error
	story     story
	// These are those of the fault.
	hasSequel, isSwallowed, isStranded bool
	ended                              time.Time
}

// play returns nil if the trial would only repeat another.
func (u *suite) play(tr *trial) *outcome {
	if tr.shorter != nil {
		if once := tr.shorter.outcome(); once.err == nil && !once.hasSequel {
			return nil
		}
	}
	o := new(outcome)
	r, err := u.withRun(u.template, func(r *run) (err error) {
		r.fault = tr.fault
		o.want, err = tr.play(r)
		o.got, err = r.snapshotUnless(err)
		o.allowance = r.allowance()
		return err
	})
	if o.err, o.ended = err, time.Now(); r == nil {
		return o
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	o.story, o.hasSequel, o.isStranded = r.story, r.fault.hasSequel, r.fault.isStranded
	o.isSwallowed = r.fault.isSwallowed && (r.fault.kind == failure || r.fault.kind == outage) // a silent loss gives no error to ignore
	o.allowance.inboxRows = tr.check == lateCheck
	if err == nil && tr.fault.kind != noFault && !r.fault.isHit {
		o.err = &problem{unreached, r.fault.missed()}
	}
	return o
}

func (u *suite) trials() []*trial {
	switch u.question {
	case messagesOnce:
		if u.acksEarly { // a crash shows the harm of that, and the others can only doubt
			return slices.Concat(u.faults(), u.duplicates(), u.races(), u.relayRaces())
		}
		return slices.Concat(u.duplicates(), u.races(), u.faults(), u.relayRaces())
	case wholeRequests:
		return slices.Concat(u.faults(), u.relayRaces())
	case anyOrder:
		return slices.Concat(u.orders(), u.races())
	default:
		return slices.Concat(u.latecomers(), u.races())
	}
}

// possible returns the trials that can be played, and a note about the races that cannot.
func (u *suite) possible(trials []*trial) (rest []*trial, note string) {
	var leftOut []string
	for _, tr := range trials {
		switch {
		case !tr.fault.isRace():
			rest = append(rest, tr)
			continue
		case u.fixedPort != 0:
			note = fmt.Sprintf("the program has the fixed port %d, so that one process runs at a time", u.fixedPort)
		case u.acksEarly && tr.check != relayCheck:
			note = "the program acknowledges before its work, so that nothing shows when a replica is done"
		default:
			rest = append(rest, tr)
			continue
		}
		leftOut = append(leftOut, strconv.Quote(tr.check))
	}
	if slices.Sort(leftOut); leftOut != nil {
		note += ". These races are left out: " + strings.Join(slices.Compact(leftOut), ", ")
	}
	return rest, note
}

// after returns the right result after the messages up to i.
func (u *suite) after(i int) []result.Result { return u.results[i+1 : i+2 : i+2] }

// usual delivers the messages from one index up to another, and leaves their steps out of the story.
func (r *run) usual(from, to int) error {
	set := func(isUsual bool) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.isUsual, r.story.isBrief = isUsual, isUsual
	}
	set(true)
	defer set(false)
	for i := from; i < to; i++ {
		var want []result.Result
		if r.isProgram() { // a function has done all when it returns
			want = r.reference[i+1 : i+2]
		}
		if err := r.deliver(want, i); err != nil {
			return err
		}
	}
	return nil
}

// targets returns the steps that get a fault. Of those that a loop repeats, these are the first two and the last.
func targets(steps []step) (chosen []step) {
	total, seen := map[string]int{}, map[string]int{}
	for _, s := range steps {
		total[s.text]++
	}
	for _, s := range steps {
		if seen[s.text]++; seen[s.text] <= 2 || seen[s.text] == total[s.text] {
			chosen = append(chosen, s)
		}
	}
	return chosen
}

// fresh returns those steps for message i that are worth a run. The runs of a
// program take seconds, so there a step gets its faults only with the first message that has it.
func (u *suite) fresh(i int, steps []step) []step {
	if !u.isProgram() {
		return steps
	}
	earlier := slices.Concat(slices.Concat(u.handling[:i], u.relaying[:i])...)
	isOld := func(s step) bool { return slices.ContainsFunc(earlier, func(e step) bool { return e.name == s.name }) }
	return slices.DeleteFunc(slices.Clone(steps), isOld)
}

// pauses returns the faults at which a race can begin, given the steps for a message. Until its first
// statement has run, a process might as well not have begun. A write outside a transaction is also
// paused before its commit, since a condition such as WHERE NOT EXISTS does not see what is uncommitted.
func pauses(message int, steps []step) (faults []fault) {
	hasBegun := false
	for _, s := range targets(steps) {
		if hasBegun && !s.isPoll() { // a poll meets only a failure
			faults = append(faults, fault{kind: pause, message: message, step: s.name})
		}
		if s.commitsItself {
			faults = append(faults, fault{kind: hold, message: message, step: s.name})
		}
		hasBegun = hasBegun || !s.isBegin
	}
	return faults
}

func (u *suite) duplicates() (trials []*trial) {
	last := len(u.messages) - 1
	for i := range u.messages {
		name := u.nameOf(i)
		comesAgainAfter := func(j int) func(*run) ([]result.Result, error) {
			return func(r *run) ([]result.Result, error) {
				if err := r.usual(0, j+1); err != nil {
					return nil, err
				}
				return u.after(j), r.deliver(u.after(j), i)
			}
		}
		trials = append(trials, &trial{check: "duplicate", subject: name, when: name + " comes twice", play: comesAgainAfter(i)})
		if i < last {
			trials = append(trials, &trial{check: "late duplicate", subject: name, when: name + " comes again after " + u.nameOf(last), play: comesAgainAfter(last)})
		}
		if len(u.fresh(i, u.handling[i])) == 0 {
			continue
		}
		for _, f := range pauses(i, u.handling[i]) {
			trials = append(trials, &trial{
				check: "duplicate race", subject: name, when: "two replicas get " + name + " at once",
				fault: f, play: u.racing(i, i),
			})
		}
	}
	return trials
}

// races pairs each message with the next. They must end as if one had come after the other.
func (u *suite) races() (trials []*trial) {
	for j := 1; j < len(u.messages); j++ {
		if u.question == messagesOnce && u.staysInOrder(j-1, j) {
			continue
		}
		swapped := u.swapped(j)
		for _, pair := range [][2]int{{j - 1, j}, {j, j - 1}} {
			for _, f := range pauses(pair[0], u.handling[pair[0]]) {
				trials = append(trials, &trial{
					check: raceCheck, subject: fmt.Sprintf("messages %d and %d", pair[0]+1, pair[1]+1),
					when:  fmt.Sprintf("two replicas get messages %d and %d at once", j, j+1),
					fault: f, play: u.racing(pair[0], pair[1]), alternative: swapped,
				})
			}
		}
	}
	return trials
}

// swapped returns a function for the result if message j comes before its predecessor.
func (u *suite) swapped(j int) func() []result.Result {
	return sync.OnceValue(func() []result.Result { return u.resultOf(j-1, j, j-1) })
}

// isDelivered reports whether message i reaches a program through a broker.
func (u *suite) isDelivered(i int) bool { return u.deliveries != nil && u.deliveries[i] != nil }

// staysInOrder reports whether a broker gives two messages to one consumer, one after the other.
func (u *suite) staysInOrder(i, j int) bool {
	if !u.isDelivered(i) || !u.isDelivered(j) {
		return false
	}
	a, b := u.deliveries[i], u.deliveries[j]
	return a.Log != "" && a.Log == b.Log && a.Key != "" && a.Key == b.Key
}

// racing returns the play in which the delivery of a is paused, and another process gets b.
func (u *suite) racing(a, b int) func(*run) ([]result.Result, error) {
	return func(r *run) ([]result.Result, error) {
		if err := r.usual(0, min(a, b)); err != nil {
			return nil, err
		}
		// Ahead of its predecessor, a may take another path than in the reference. Then there is no such race.
		calls, err := r.race(newWork(a, false), newWork(b, false), a > b)
		if err != nil {
			return nil, err
		}
		if _, err := r.drain(a, nil); err != nil {
			return nil, err
		}
		isParked, err := r.hasNewDeadLetter()
		if err != nil {
			return nil, err
		}
		var again []int
		for i, message := range []int{a, b} {
			if calls[i].err != nil || isParked { // the loser of a race may fail; which one is the dead letter is not known
				again = append(again, message)
			}
		}
		return u.after(max(a, b)), r.deliver(nil, again...)
	}
}

func (u *suite) faults() (trials []*trial) {
	for i := range u.messages {
		add := func(check, when string, kind faultKind, step string) *trial {
			tr := &trial{check: check, subject: u.nameOf(i), when: when, fault: fault{kind: kind, message: i, step: step}, play: u.redelivering(i)}
			if u.question == wholeRequests {
				tr.play = u.requesting(i)
			}
			trials = append(trials, tr)
			return tr
		}
		for _, steps := range [][]step{u.handling[i], u.relaying[i]} {
			hasOutage := map[string]bool{}
			for _, s := range u.fresh(i, targets(steps)) {
				if s.isPoll() { // before it, the relay has nothing in its hands
					add("failure", s.name+" fails once", failure, s.name)
					continue
				}
				add("crash", "the process crashes before "+s.name, crash, s.name)
				if s.risk == broker.Unconfirmed { // it cannot fail in any other way
					add("no confirmation", s.name+" does not reach "+s.server, loss, s.name)
					continue
				}
				once := add("failure", s.name+" fails once", failure, s.name)
				switch when := s.server + " goes down at " + s.name; {
				case !u.isProgram():
					add("outage", when, outage, s.name).shorter = once
				case !hasOutage[s.server]: // these take longest
					add("outage", when, outage, s.name)
					hasOutage[s.server] = true
				}
				if s.risk == broker.Transient {
					add("broker restart", s.server+" restarts just after "+s.name, loss, s.name)
				}
				if s.isUnrouted {
					add("no queue", "the consumer's queue is not bound yet at "+s.name, misrouting, s.name)
				}
			}
		}
		for _, name := range u.lostAcks(i) {
			when := "the process crashes before it acknowledges " + u.nameOf(i)
			if name != acknowledgement {
				when = "the process crashes before its " + name
			}
			add("crash", when, crash, name)
		}
		trials = append(trials, u.overtakings(i)...)
	}
	return trials
}

// lostAcks returns the acknowledgements for message i whose loss makes something come again, and is worth a run.
func (u *suite) lostAcks(i int) []string {
	names := []string{acknowledgement}
	if u.isProgram() {
		if names = slices.Clone(u.acks[i]); i > 0 && len(u.fresh(i, u.handling[i])) == 0 {
			return nil
		}
	}
	if u.question == wholeRequests && !u.isDelivered(i) { // nobody makes the request again
		names = slices.DeleteFunc(names, func(name string) bool { return name == acknowledgement })
	}
	return names
}

// overtakings lets the next message come while a program is at work on message i, so that it has two in its hands.
func (u *suite) overtakings(i int) (trials []*trial) {
	if !u.isProgram() || i+1 == len(u.messages) {
		return nil
	}
	add := func(when string, kind faultKind, s step) {
		trials = append(trials, &trial{
			check: "overtaking", subject: u.nameOf(i), when: fmt.Sprintf("%s comes during %s%s", u.nameOf(i+1), s.name, when),
			fault: fault{kind: kind, message: i, step: s.name, isOvertaken: true}, play: u.overtaken(i), alternative: u.swapped(i + 1),
		})
	}
	// The acknowledgement of the later message may cover the earlier. An early one loses that in any crash.
	if steps := u.fresh(i, u.handling[i]); len(steps) > 0 && u.isDelivered(i) && u.isDelivered(i+1) && !u.acksEarly {
		add(", and the process then crashes", crash, steps[0])
	}
	// The mark of a relay may cover a row that it has not read.
	relaying := u.fresh(i, u.relaying[i])
	if at := slices.IndexFunc(relaying, func(s step) bool { return s.isPublish }); at >= 0 {
		add("", delay, relaying[at])
	}
	return trials
}

// overtaken returns the play in which the handler is called for the next message while message i is held.
func (u *suite) overtaken(i int) func(*run) ([]result.Result, error) {
	return func(r *run) ([]result.Result, error) {
		if err := r.usual(0, i); err != nil {
			return nil, err
		}
		want := u.after(i + 1)
		refusal, err := r.perform(newWork(i, false))
		if err != nil {
			return nil, err
		}
		if refusal != nil { // it has given up waiting for the step that hangs
			want = append(want, u.after(i)...)
		}
		if err := r.outwait(want); err != nil {
			return nil, err
		}
		if isParked, err := r.hasNewDeadLetter(); err != nil || !isParked {
			return want, err
		}
		return want, r.deliver(want, i)
	}
}

// redelivering returns the play in which message i meets the fault. The later ones
// must still work. They follow only if the result is right, since they may overwrite a loss.
func (u *suite) redelivering(i int) func(*run) ([]result.Result, error) {
	n := len(u.messages)
	return func(r *run) ([]result.Result, error) {
		err := r.usual(0, i)
		if err == nil {
			err = r.deliver(u.after(i), i)
		}
		if i == n-1 {
			return u.after(i), err
		}
		if got, err := r.snapshotUnless(err); err != nil || len(r.allowance().harms(r.masks, u.after(i), got)) > 0 {
			return u.after(i), err
		}
		return u.after(n - 1), r.usual(i+1, n)
	}
}

// requesting returns the play in which request i meets the fault.
func (u *suite) requesting(i int) func(*run) ([]result.Result, error) {
	return func(r *run) ([]result.Result, error) {
		if err := r.usual(0, i); err != nil {
			return nil, err
		}
		want := u.after(i)
		refusal, err := r.perform(newWork(i, false))
		if err != nil {
			return nil, err
		}
		if refusal != nil {
			want = append(want, u.results[i])
		}
		if _, err = r.drain(i, want); err == nil {
			_, err = r.hasNewDeadLetter()
		}
		return want, err
	}
}

// relayRaces lets the relays of two replicas make a round at once, when the first message that gives them work has come.
func (u *suite) relayRaces() (trials []*trial) {
	i := slices.IndexFunc(u.firstRounds, func(steps []step) bool { return len(steps) > 0 })
	if i < 0 {
		return nil
	}
	for _, f := range pauses(i, u.firstRounds[i]) {
		trials = append(trials, &trial{
			check: relayCheck, subject: u.nameOf(i), when: "the relays of two replicas run at once",
			fault: f, play: u.racingRelays(i),
		})
	}
	return trials
}

// racingRelays returns the play in which two relays start on the rows of message i.
func (u *suite) racingRelays(i int) func(*run) ([]result.Result, error) {
	return func(r *run) ([]result.Result, error) {
		if err := r.usual(0, i); err != nil {
			return nil, err
		}
		first := newWork(i, false)
		if !r.isProgram() { // the relay of a program follows by itself
			if _, err := r.perform(first); err != nil {
				return nil, err
			}
			first = newWork(i, true)
		}
		if _, err := r.race(first, newWork(i, true), false); err != nil {
			return nil, err
		}
		_, err := r.drain(i, u.after(i))
		return u.after(i), err
	}
}

// orders permutes the first two messages, the first three and so on, since a final state would hide the earlier ones.
func (u *suite) orders() (trials []*trial) {
	orders := [][]int{{0}}
	for newest := 1; newest < len(u.messages); newest++ {
		var longer [][]int
		for _, order := range orders {
			for at := newest; at >= 0; at-- {
				order := slices.Insert(slices.Clone(order), at, newest)
				if longer = append(longer, order); at == newest { // the shorter order has its own trial
					continue
				}
				var numbers []string
				for _, i := range order {
					numbers = append(numbers, fmt.Sprint(i+1))
				}
				trials = append(trials, &trial{
					check: "order", subject: "messages " + strings.Join(numbers, " "), when: "the messages come in the order " + strings.Join(numbers, ", "),
					play: func(r *run) ([]result.Result, error) {
						err := r.deliver(nil, order...)
						if err == nil && r.isProgram() { // it may have stored a message to try it later
							err = r.outwait(u.after(newest))
						}
						return u.after(newest), err
					},
				})
			}
		}
		orders = longer
	}
	return trials
}

// latecomers holds back each message until after each later one.
func (u *suite) latecomers() (trials []*trial) {
	for newest := range u.messages {
		for late := range newest {
			trials = append(trials, &trial{
				check: lateCheck, subject: fmt.Sprintf("message %d after %d", late+1, newest+1),
				when: fmt.Sprintf("%s comes after %s, and should change nothing", u.nameOf(late), u.nameOf(newest)),
				play: u.comingLate(late, newest),
			})
		}
	}
	return trials
}

// comingLate returns the play in which a message comes after all later ones up to newest.
func (u *suite) comingLate(late, newest int) func(*run) ([]result.Result, error) {
	return func(r *run) ([]result.Result, error) {
		if err := r.usual(0, late); err != nil {
			return nil, err
		}
		var waiting []int
		for i := late + 1; i <= newest; i++ {
			refusal, err := r.perform(newWork(i, false))
			if err != nil {
				return nil, err
			}
			if refusal != nil {
				waiting = append(waiting, i)
			}
		}
		if len(waiting) > 0 { // the service makes them wait for their predecessor, which is then not late
			return u.after(newest), r.deliver(nil, append([]int{late}, waiting...)...)
		}
		_, err := r.drain(newest, nil)
		before, err := r.snapshotUnless(err)
		if err != nil {
			return nil, err
		}
		return []result.Result{before}, r.deliver(nil, late)
	}
}
