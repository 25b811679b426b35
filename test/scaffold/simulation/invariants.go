package simulation

import (
	"fmt"
	"strings"
	"time"
)

// A Violation is a way to break an invariant.
type Violation string

// The violations.
const (
	Lost        Violation = "marked as sent, but has not arrived"
	Stuck       Violation = "neither sent nor parked"
	Reordered   Violation = "arrived before an earlier message"
	Probed      Violation = "tried before an earlier message was settled"
	ParkedGood  Violation = "parked, although the broker would take it"
	ParkedEarly Violation = "parked too soon for an unknown error"
	NotParked   Violation = "refused by the client, but not parked"
	Starved     Violation = "kept waiting by failing messages"
	Blocked     Violation = "held back for long by a bad message, although the broker is up"
)

func (w *world) report(v Violation, r *row) {
	if w.found[v] == "" {
		w.found[v] = fmt.Sprintf("row %d at %v", r.position, w.now())
	}
}

// checkOrder reports v unless r may pass each earlier message of its sequence that has not arrived.
func (w *world) checkOrder(r *row, v Violation) {
	for e := r.previous; e != nil; e = e.previous {
		switch {
		case e.arrived:
		case w.relay.Called:
			w.report(v, r)
		case e.parked: // checkColumns has judged that
		case e.nature == oversized && e.turnedDown:
		case e.nature == good, !w.mayPark(e):
			w.report(v, r)
		}
	}
}

// mayPark reports whether the relay may give up on r.
func (w *world) mayPark(r *row) bool {
	return w.relay.Parks && r.calls > 0 && w.now()-r.firstCall >= w.relay.ParkAfter
}

// checkColumns checks a row whose update has been committed.
func (w *world) checkColumns(r *row) {
	isRefused := strings.Contains(r.lastError, errOversized.Error())
	switch {
	case r.published && !r.arrived:
		w.report(Lost, r)
	case r.parked && r.nature == good:
		w.report(ParkedGood, r)
	case r.parked && !isRefused && !w.mayPark(r):
		w.report(ParkedEarly, r)
	case isRefused && !r.parked:
		w.report(NotParked, r)
	}
}

// blocker returns the earliest row that r has to wait for, or nil.
func (w *world) blocker(r *row) (first *row) {
	for e := r.previous; e != nil; e = e.previous {
		if !e.published && (w.relay.Called || !e.parked) {
			first = e
		}
	}
	return first
}

// holdsForGood reports whether r may keep its sequence waiting until an operator acts.
func (w *world) holdsForGood(r *row) bool {
	return r.parked || r.nature > oversized && !w.relay.Parks
}

// deadline returns when bad messages must have stopped holding back good ones. It is generous, because
// they compete for the time of retries. The incidents have tight deadlines.
func (w *world) deadline() time.Duration {
	end := w.calm() + 20*w.relay.Timeout
	for _, m := range w.messages {
		if m.nature != good {
			end += 4 * w.relay.ParkAfter
		}
	}
	return end
}

// inspect checks the relay's progress, and reports whether the run is over.
func (w *world) inspect() (over bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now, deadline := w.now(), w.deadline()
	var open, untried *row
	var needsTraffic bool
	for _, r := range w.rows[:len(w.messages)] {
		if r.published || r.parked {
			continue
		}
		blocker := w.blocker(r)
		if blocker != nil && w.holdsForGood(blocker) {
			continue
		}
		if r.nature == good || w.relay.Parks {
			open = r
		}
		needsTraffic = needsTraffic || r.turnedDown && w.relay.Parks && (w.relay.Called || !w.client.answers)
		if r.nature == good && blocker != nil && blocker.nature != good && now > deadline && !needsTraffic {
			w.report(Blocked, r)
		}
		if w.relay.InOrder && r.nature == good && now > deadline {
			w.report(Starved, r)
		} else if !w.relay.InOrder && blocker == nil && r.calls == 0 && r.committed <= now {
			untried = r
		}
		if r.within > 0 && !r.arrived && now > r.committed+r.within {
			w.report(Starved, r)
		}
	}
	// However many retries there are, a first attempt waits for its own last round and two of theirs.
	if untried == nil || now < w.databaseDown.to {
		w.served = max(w.served, now)
	} else if now-w.served > 3*(w.relay.Hold+w.relay.Timeout) {
		w.report(Starved, untried)
	}
	// Without answers, only other traffic can tell a bad message from an outage.
	if last := w.rows[len(w.rows)-1]; needsTraffic && last.committed < now && (last.published || len(w.rows) == len(w.messages)) {
		w.rows = append(w.rows, &row{message: message{sequence: "traffic", topic: "traffic", committed: now}, position: last.position + 1})
	}
	if open != nil && now > 200*w.relay.ParkAfter {
		w.report(Stuck, open)
	}
	return open == nil || w.found[Stuck] != "" || w.found[Starved] != "" || w.found[Blocked] != ""
}
