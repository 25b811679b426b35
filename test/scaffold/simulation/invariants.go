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
	isProbe := w.mayProbe(r)
	for e := r.previous; e != nil; e = e.previous {
		switch {
		case isProbe:
			e.overtaken = e.overtaken || v == Reordered
		case e.arrived:
		case w.relay.Called:
			w.report(v, r)
		case e.parked: // checkColumns has judged that
		case e.nature == oversized && e.turnedDown:
		case e.topic != r.topic && !w.relay.StrictOrder && (e.nature == forbidden || w.followsBadMessage(e)):
		case e.nature == good, !w.hasFailedForLong(e):
			w.report(v, r)
		}
	}
}

// hasFailedForLong reports whether the relay may give up on r. A row stores no time of its first
// failure, so the relay takes each attempt to have lasted as long as the latest. If only that one was slow,
// just the pauses have really passed, and they are over a third of the estimate.
func (w *world) hasFailedForLong(r *row) bool {
	return r.calls > 0 && w.now()-r.committed >= w.relay.ParkAfter && w.now()-r.firstCall >= w.relay.ParkAfter/3
}

// mayProbe reports whether r waits for a message that has long failed for no known reason.
func (w *world) mayProbe(r *row) bool {
	for e := r.previous; e != nil && !w.relay.StrictOrder; e = e.previous {
		if !e.published && !e.parked && !w.client.explains(e.nature) && w.hasFailedForLong(e) {
			return true
		}
	}
	return false
}

// followsBadMessage reports whether r's topic may count as rejected: the broker has failed a message
// of it up to r, after the relay had given up on another.
func (w *world) followsBadMessage(r *row) bool {
	failedAgain := false
	for e := r; e != nil; e = e.previous {
		switch {
		case e.topic != r.topic:
		case failedAgain && e.nature != good && w.hasFailedForLong(e):
			return true
		case e.turnedDown, e.calls > 0 && !e.published:
			failedAgain = true
		}
	}
	return false
}

// checkColumns checks a row whose update has been committed.
func (w *world) checkColumns(r *row) {
	isRefused := strings.Contains(r.lastError, errOversized.Error())
	switch {
	case r.published && !r.arrived:
		w.report(Lost, r)
	case r.parked && r.nature == good && !r.overtaken:
		w.report(ParkedGood, r)
	case r.parked && !isRefused && !w.hasFailedForLong(r):
		w.report(ParkedEarly, r)
	case isRefused && !r.parked:
		w.report(NotParked, r)
	}
}

// blocker returns the earliest row that r has to wait for, or nil.
func (w *world) blocker(r *row) (first *row) {
	for e := r.previous; e != nil; e = e.previous {
		otherTopicRejected := e.topic != r.topic && !w.relay.StrictOrder && w.isRejected(e)
		if !e.published && (w.relay.Called || !e.parked && !otherTopicRejected) {
			first = e
		}
	}
	return first
}

func (w *world) isRejected(r *row) bool {
	return strings.Contains(r.lastError, w.relay.Rejected.Error()) || strings.HasPrefix(r.lastError, "topic rejected:")
}

// deadline returns when bad messages must have stopped holding back good ones. It is generous, because
// they compete for the time of retries. The schedules of Stalls have tight deadlines.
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
		if blocker != nil && blocker.parked {
			continue
		}
		if r.nature == good || w.relay.StrictOrder { // a bad message that holds back no good one may be retried for ever
			open = r
		}
		needsTraffic = needsTraffic || r.turnedDown && (w.relay.Called || w.relay.StrictOrder && !w.client.answers)
		if r.nature == good && blocker != nil && blocker.nature != good && now > deadline && !needsTraffic {
			w.report(Blocked, r)
		}
		if blocker == nil && r.calls == 0 && r.committed <= now {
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
	// Without answers and probes, only other traffic can tell a bad message from an outage.
	if last := w.rows[len(w.rows)-1]; needsTraffic && last.committed < now && (last.published || len(w.rows) == len(w.messages)) {
		w.rows = append(w.rows, &row{message: message{sequence: "traffic", topic: "traffic", committed: now}, position: last.position + 1})
	}
	if open != nil && now > 200*w.relay.ParkAfter {
		w.report(Stuck, open)
	}
	return open == nil || w.found[Stuck] != "" || w.found[Starved] != "" || w.found[Blocked] != ""
}
