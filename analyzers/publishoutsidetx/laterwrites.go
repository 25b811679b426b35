package publishoutsidetx

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the exemptions for a publish, s.First, that precedes a write, s.Second.
// That order is common in correct code, such as queueing a job and then recording its run.
// Each case makes it only likely that the message does not describe the write.

func unrelatedLaterWrite(s candidate) verdict.Reason {
	if s.Category != beforeWrite {
		return verdict.Reason{}
	}
	return verdict.FirstCase(s, storesReceipt, calleeWroteFirst, cleanup, noSharedData, uncheckedWrite, insertOfOtherValue)
}

// unrelatedIf returns the reason of this file if cond holds.
func (s candidate) unrelatedIf(cond bool) verdict.Reason {
	if cond {
		return verdict.UnrelatedWrite.With(s.Second.Node().Text)
	}
	return verdict.Reason{}
}

// storesReceipt applies if the write stores what the client library returned:
//
//	info, err := client.Enqueue(task); save(info.ID)
func storesReceipt(s candidate) verdict.Reason {
	return s.unrelatedIf(len(s.First.Path) == 1 && s.Second.Node().UsesResultOf(s.First.Node()))
}

// calleeWroteFirst applies if the callee that publishes may have a change of its own to announce:
//
//	reserve(o); save(o) // reserve may write before it publishes
func calleeWroteFirst(s candidate) verdict.Reason {
	for at, write := range s.siblingWrites(calleesOf(s.First)) {
		if write.ID < at.Node.ID {
			return s.unrelatedIf(true)
		}
	}
	return verdict.Reason{}
}

// cleanup applies if the write removes rows, and the message is not named like a removal:
//
//	publish(o); deleteDraft(o)
func cleanup(s candidate) verdict.Reason {
	return s.unrelatedIf(removesRows(s.Second) && !heuristic.RemovalName.Find(callNames(s.First)...).OK())
}

// mayAnnounceRemoval reports whether the message is about the rows that are then deleted. Only a name
// tells that from a cleanup, so the publish is not safe.
func mayAnnounceRemoval(s *paths.Candidate) bool {
	return removesRows(s.Second) && s.First.Node().SharesOrigin(s.Second.Node())
}

func removesRows(write paths.Witness) bool { return write.Effect.Op == catalog.Delete }

// callNames returns the names of the calls and functions on the path of w. They may only add a finding.
func callNames(w paths.Witness) []string {
	names := guard.SubjectNames(w.Path)
	for _, at := range w.Path {
		names = append(names, at.Node.Text, at.Func.Name)
	}
	return names
}

// noSharedData applies if the arguments of the two calls have no common origin:
//
//	publish(order); save(customer)
//
// A removal that is announced as one is related whatever its arguments.
func noSharedData(s candidate) verdict.Reason {
	publish, write := s.First.Node(), s.Second.Node()
	known := len(publish.Origins) > 0 && len(write.Origins) > 0
	return s.unrelatedIf(known && !publish.SharesOrigin(write) && !removesRows(s.Second))
}

// uncheckedWrite applies if the function succeeds whether or not the write does:
//
//	publish(o); _ = touch(o)
func uncheckedWrite(s candidate) verdict.Reason {
	write, n := s.Second, s.Second.Node()
	switch {
	case s.leavesTask(write.Path[0]):
		return s.unrelatedIf(s.Func.ErrResult >= 0 && s.prog.Outcomes.After(write.Path, outcome.Fails).Succeeds() == outcome.Always)
	case len(write.Path) > 1 && !n.ErrResult && !n.BoolResult: // the callee cannot report a failure
		return s.unrelatedIf(true)
	case write.Dropped:
		return s.unrelatedIf(!removesRows(write))
	}
	return s.unrelatedIf(n.ErrResult && s.walker.IgnoresError(s.Func, n))
}

// insertOfOtherValue applies if the message is not made from a value that is inserted:
//
//	publish(o); insert(newRun(o))
func insertOfOtherValue(s candidate) verdict.Reason {
	return s.unrelatedIf(s.Second.Effect.Op == catalog.Insert && !s.First.Node().UsesArgOf(s.Second.Node()))
}

// leavesTask reports whether a call runs a task, so that an error below it does not come back as its result.
func (c *checker) leavesTask(at ir.Call) bool {
	switch callback := at.Node.Callback(); {
	case at.Node.StartsGoroutine():
		return true
	case callback.Result == catalog.ToJob: // it has the same effect as an error of the handler
		return false
	case callback.InPlace():
		seemsToReturnError := callback.ByName && at.Node.ErrResult // the library is not in the catalog
		return callback.Result != catalog.ToCaller && !seemsToReturnError
	}
	return len(c.prog.Calls.TasksOf(at.Func, at.Node)) > 0
}
