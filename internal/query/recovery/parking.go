package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file checks that a relay tries a row again after an outage. To park a row is to give it a
// state that the query does not select. That is right for a malformed payload, a refusal or the last
// attempt, none of which follows from the outage that package outcome assumes.

// checkParking checks that a row whose send has failed once is sent again.
// It returns the zero Judgment if that is in order, or not known.
func (s *Steps) checkParking(send Query) Judgment {
	if !s.SendsMessages() || !s.index.prog.IR.Whole {
		return Judgment{}
	}
	failure := s.after(send, outcome.Fails)
	var parking []Statement
	for _, m := range s.Updates() {
		switch {
		case !Precedes(send, m.Query), failure.Runs(m.Path) == outcome.Never, s.marksOnlyNextRow(send, outcome.Fails, m):
		case s.parks(m):
			parking = append(parking, m)
		case s.mayRequeue(m):
			return Judgment{}
		}
	}
	if len(parking) == 0 || !failure.IsComplete() || s.mayRollBack(send) || slices.ContainsFunc(parking, s.mayBeRevived) {
		return Judgment{}
	}
	for _, m := range parking {
		runs := failure.Runs(m.Path)
		switch isCertain := runs == outcome.Always && !s.mayAwaitLastAttempt(send, m); {
		case runs < outcome.Sometimes, !s.recordsFailure(send, m), s.mayRetryInPlace(send, m):
		case s.preparesRetry(m) && (isCertain || s.countsOnlyWhenParking()):
			return Judgment{Fault: RetriesUnselected, Mark: m}
		case isCertain && !s.mayKeepCopy(send):
			return Judgment{Fault: ParksAtOnce, Mark: m}
		}
	}
	return Judgment{}
}

// parks reports whether m is known to take its row out of each query of the relay.
func (s *Steps) parks(m Statement) bool {
	tests, _ := store.Conditions(m.Effect)
	isLimit := func(c sqltext.Column) bool { return !isEquality(c.Op) || heuristic.AttemptCounter.Matches(c.Name) }
	if slices.ContainsFunc(tests, isLimit) { // WHERE id = $1 AND attempts >= 5
		return false
	}
	return !slices.ContainsFunc(s.Reads, func(read Statement) bool { return !s.neverSelects(read, m) })
}

// neverSelects reports whether read rejects each value that m may give to some column.
func (s *Steps) neverSelects(read, m Statement) bool {
	if sql := read.Effect.Statement; sql != nil && sql.Partial {
		return false
	}
	columns, _ := store.Conditions(read.Effect)
	return m.Deletes() || slices.ContainsFunc(s.assignments(m), func(set valueflow.Assignment) bool {
		maySelect := func(one valueflow.Assignment) bool { return !s.excludes(read, required(columns), one) }
		return !slices.ContainsFunc(eachValue(set), maySelect)
	})
}

// eachValue splits an assignment of one of several constants into an assignment of each.
func eachValue(set valueflow.Assignment) (list []valueflow.Assignment) {
	if len(set.Consts) < 2 {
		return []valueflow.Assignment{set}
	}
	for _, value := range set.Consts {
		list = append(list, valueflow.Assignment{Name: set.Name, From: set.From, Consts: []string{value}})
	}
	return list
}

// mayRequeue reports whether the update m may give a row the state for which the query asks.
func (s *Steps) mayRequeue(m Statement) bool {
	columns, _ := store.Conditions(s.Reads[0].Effect)
	sets := s.assignments(m)
	return len(sets) == 0 || slices.ContainsFunc(columns, func(c sqltext.Column) bool { return isEquality(c.Op) && assigns(sets, c.Name) })
}

// recordsFailure reports whether the state that m stores is the answer to a failure of send.
func (s *Steps) recordsFailure(send Query, m Statement) bool {
	for _, set := range s.assignments(m) {
		switch {
		case !s.hides(s.Reads[0], set):
		case mayKeepLoaded(m, set):
			return s.assignsFailure(send, m, set.At.Field)
		case len(set.Consts) > 1 && len(s.after(send, outcome.Fails).Conditions()) > 0: // the attempts may choose the state
			return false
		case heuristic.FailureState.Find(set.Consts...).OK():
			return true
		}
	}
	return s.answersFailure(m)
}

// preparesRetry reports whether m sets a due time that the query compares, or counts an attempt that it limits.
func (s *Steps) preparesRetry(m Statement) bool {
	columns, _ := store.Conditions(s.Reads[0].Effect)
	sets := slices.DeleteFunc(s.assignments(m), func(a valueflow.Assignment) bool {
		return slices.Contains(a.Consts, null) || heuristic.WriteTimeColumn.Matches(a.Name)
	})
	return slices.ContainsFunc(required(columns), func(c sqltext.Column) bool { return (c.Op == "<" || c.Op == "<=") && assigns(sets, c.Name) })
}

// countsOnlyWhenParking reports whether no write can record an attempt and leave the row to a later round.
// A mark that depends on the number of attempts then cannot be waiting for the last one.
func (s *Steps) countsOnlyWhenParking() bool {
	return !slices.ContainsFunc(s.Claims(), s.countsAttempts) && !slices.ContainsFunc(s.Updates(), func(m Statement) bool { return !s.parks(m) })
}

// mayRollBack reports whether the failure of send may end a transaction around it, and undo the marks.
func (s *Steps) mayRollBack(send Query) bool {
	return slices.ContainsFunc(slices.Concat(send.Path, s.index.Graph().Callers[s.Func]), MayBeginTransaction) && s.commitAfterFailure(send) == outcome.Never
}

// mayRetryInPlace reports whether send may be tried several times before m runs.
func (s *Steps) mayRetryInPlace(send Query, m Statement) bool {
	read, fork := s.Reads[0], Fork(send, m.Query)
	loops := 0 // around the send, and not the query
	for level, at := range send.Path {
		f := at.Func
		for _, head := range f.Blocks[f.BlockOf(at.Node)].Loops {
			switch {
			case level == 0 && cfg.InLoop(f, f.BlockOf(read.Path[0].Node), head):
			case level < fork, level == fork && cfg.InLoop(f, f.BlockOf(m.Path[fork].Node), head):
				loops++
			case !s.after(Query{Path: send.Path[level:]}, outcome.Succeeds).MovesOn(at): // a success ends it
				return true
			}
		}
		if level >= fork && slices.ContainsFunc(at.Node.Args, (*ir.Value).IsFunc) { // retry(func() error { ... })
			return true
		}
	}
	rowLoops := ir.Btoi(read.Many || read.Changes())
	callsItself := func(c ir.Call) bool { return c.Func.Any(func(n *ir.Node) bool { return n.Static == c.Func.Symbol }) }
	return loops > rowLoops || slices.ContainsFunc(send.Path, callsItself)
}

// mayBeRevived reports whether other code may send the row that m has parked, or make it wait again.
func (s *Steps) mayBeRevived(m Statement) bool {
	if m.Deletes() {
		return false
	}
	// The query of the relay may also run with another state, or as a part of another worker.
	for _, w := range s.index.WorkersOn(s.Table) {
		finds := func(read Statement) bool {
			return s.index.SuppliesRows(read.Path[1:]) && !startsService(read.Path) && revisitsRows(read) && !s.neverSelects(read, m)
		}
		if (w.HasSend || w.HasMark && !w.Reads[0].Is(s.Reads[0])) && !isMain(w.Func) && s.index.IsStarted(w.Func) && slices.ContainsFunc(w.Reads, finds) {
			return true
		}
	}
	return len(s.index.StatementsOn(s.Table, func(other Statement) bool {
		switch {
		case !other.Changes(), other.Deletes(), !s.index.IsStarted(other.Leaf().Func):
			return false
		case slices.ContainsFunc(slices.Concat(s.Claims(), s.Updates()), other.Is) && !isUpkeep(other): // it is for the row at hand
			return false
		}
		return s.mayRequeue(other) && !s.neverSelects(s.Reads[0], other) && !s.neverSelects(other, m)
	})) > 0
}
