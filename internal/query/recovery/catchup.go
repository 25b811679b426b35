package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file finds the timers that make up for a message that its consumer loses. The message only
// names a row, which waits in its table until the work is done:
//
//	for range ticker.C { for _, id := range pending() { deliver(id) } } // as the handler does
//	for range ticker.C { for _, id := range pending() { enqueue(id) } } // for the handler

// A Loss is work that a consumer does not do, although its message is acknowledged.
type Loss struct {
	// Path leads to the first call that is not made, or that fails.
	Path []ir.Call
	// Fails reports whether the consumer goes on after that call has failed. Otherwise it has crashed.
	Fails bool
}

// CatchingUp returns a reason if a timer may have the lost work done later. It is never safe, because
// nothing shows that the message is about a selected row.
func (ix *Index) CatchingUp(loss Loss) verdict.Reason {
	for _, r := range ix.rounds() {
		if i := ix.repeatedFrom(loss.Path, r); i >= 0 && ix.leavesRowWaiting(Loss{loss.Path[i:], loss.Fails}, r.read) {
			return verdict.FailureUnproven.With(r.call.Func.Name + " may find the row again").At(r.read.Leaf().Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// A round is a call that a timer makes for each row of a query.
type round struct {
	read Statement
	call ir.Call
	// resends reports whether the call publishes, and the timer leaves the row as it is. A relay does not.
	resends bool
}

func (ix *Index) findRounds() (rounds []round) {
	for _, w := range ix.Workers() {
		if !ix.runsOnTimer(w.Func) {
			continue
		}
		for _, read := range w.Reads {
			for _, c := range w.Func.CallSites() {
				if read.IsPoll() && len(ix.Callees(c.Node))+len(c.Node.Effects) > 0 && ix.RunsPerRow(read, c) {
					resends := ix.Reaches(ir.Publishes)(c.Node) && !read.Changes() && len(ix.finishingWrites(w.Func, read)) == 0
					rounds = append(rounds, round{read, c, resends})
				}
			}
		}
	}
	return rounds
}

// runsOnTimer reports whether a program runs f again and again, whatever messages arrive.
func (ix *Index) runsOnTimer(f *ir.Func) bool {
	h, _ := ix.prog.Handlers.Root(f.Symbol)
	if !ix.prog.Handlers.Reaches(f.Symbol) || h.Queue != "" { // the timer may count as the consumer of its table
		return ix.IsPeriodic(f.Symbol) && ix.IsStarted(f)
	}
	return ix.onSchedule()[f]
}

// repeatedFrom returns the index in path of the function that r has run for each of its rows, or -1.
func (ix *Index) repeatedFrom(path []ir.Call, r round) int {
	// A function that takes more than the row, such as a new state, need not do the same for both callers.
	isCalled := func(at ir.Call) bool {
		return slices.Contains(ix.Callees(r.call.Node), at.Func) && takesOnlyRow(at.Func)
	}
	if i := slices.IndexFunc(path, isCalled); i >= 0 {
		return i
	}
	if !r.resends {
		return -1
	}
	return slices.IndexFunc(path, func(at ir.Call) bool {
		_, isHandler := ix.prog.Handlers.HandlerFor(at.Func.Symbol)
		topics := ix.prog.Handlers.Topics(at.Func.Symbol)
		return isHandler && len(topics) == 1 && ix.publishesTo(r.call.Func, topics) == ir.Yes
	})
}

// takesOnlyRow reports whether f has one parameter besides its receiver, a context and handles.
func takesOnlyRow(f *ir.Func) bool {
	data := 0
	for _, q := range f.Params[min(ir.Btoi(f.Method), len(f.Params)):] {
		data += ir.Btoi(q.Class == "" && q.Type != "Context")
	}
	return data == 1
}

// leavesRowWaiting reports whether the first function of the loss takes its row out of read, but
// only once the lost work is done.
func (ix *Index) leavesRowWaiting(loss Loss, read Statement) bool {
	lost, finishes := Query{Path: loss.Path}, ix.finishingWrites(loss.Path[0].Func, read)
	finishesAnyway := func(finish Query) bool {
		switch {
		case Precedes(finish, lost):
			return true
		case !loss.Fails: // a crash may follow a first step, such as from "pending" to "running"
			return slices.ContainsFunc(finishes, func(next Query) bool { return Precedes(finish, next) })
		case Precedes(lost, finish):
			return ix.prog.Outcomes.After(loss.Path, outcome.Fails).Runs(finish.Path) != outcome.Never
		}
		return false
	}
	return len(finishes) > 0 && !slices.ContainsFunc(finishes, finishesAnyway)
}

// finishingWrites returns the writes in and below f after which read may no longer select a row.
func (ix *Index) finishingWrites(f *ir.Func, read Statement) (writes []Query) {
	conditions, _ := store.Conditions(read.Effect)
	for q := range ix.EffectsUnder(f, f.Nodes...) {
		if q.Effect.Kind != catalog.Write || q.Effect.Op == catalog.Insert || !read.SeemsToShareTable(q) {
			continue
		}
		columns, all := q.Effect.Columns()
		isAssigned := func(c sqltext.Column) bool {
			return !all || slices.ContainsFunc(columns, func(name string) bool { return store.SameColumn(name, c.Name) })
		}
		if q.Effect.Op == catalog.Delete || slices.ContainsFunc(conditions, isAssigned) {
			writes = append(writes, q)
		}
	}
	return writes
}
