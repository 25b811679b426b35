package facts

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file examines what a handler does outside the transaction that records its message.

// MaySkip returns an error unless a duplicate can skip the code around s, and still make the handler's other writes.
func MaySkip(s *edit.Site, code ast.Node) error {
	q := Of(s.Package)
	calls := q.callsIn(s.Fset.Position(code.Pos()), s.Fset.Position(code.End()))
	isSkipped := func(x step) bool { return passesThrough(x.path, calls) }
	isImplicit := func(c ir.Call) bool { return c.Node.Pos.Line == 0 && !c.Func.Synthetic }
	isRoutine := func(e *ir.Effect) bool {
		return e.Statement != nil && e.Table == "" && len(e.Statement.Tables) == 0 && formOf(e) != AdvisoryLock
	}
	repeats := func(x step) error {
		return edit.Decline("a duplicate would repeat "+x.describe()+" without the writes that go with it", oneTransaction)
	}
	attempts, err := q.visibleAttempts(s, calls...)
	for _, a := range attempts {
		for _, x := range a.steps {
			isWrittenBy := func(y step) bool {
				return y.table() == x.table() && q.ownEffects(y.Call).Any(WritesStore) && isSkipped(y)
			}
			switch kind := x.kindOfWrite(); {
			case isSkipped(x):
			case slices.ContainsFunc(x.path, isImplicit): // a loop over handlers runs it
			case x.usesSystem(), x.Node.HasEffect(isRoutine): // it may reset or overwrite anything
				return repeats(x)
			case x.table() == "":
			case x.phase == afterCall && cfg.OnErrorPath(x.path) && !slices.ContainsFunc(a.steps, isWrittenBy): // a dead letter
			case x.phase == afterCall && q.ownEffects(x.Call) == ReadsStore && slices.ContainsFunc(a.steps, isWrittenBy):
				return edit.Decline("the handler reads "+x.table()+" afterwards, and may ask for a redelivery to finish the work", oneTransaction)
			case !kind.Any(Changes | Inserts):
			case x.phase == afterCall, // it may store a result of the skipped code
				kind.Any(Adds), // it may be the other half of a transfer
				x.Node.HasEffect(func(e *ir.Effect) bool { return e.Op == catalog.Delete }),
				slices.ContainsFunc(a.steps, isWrittenBy): // it may reset what the skipped code has stored
				return repeats(x)
			}
		}
	}
	return err
}

// visibleAttempts is like attemptsAt, but accepts a function whose handler is not in sight.
func (q *Program) visibleAttempts(s *edit.Site, skipped ...ir.Call) ([]attempt, error) {
	if chains, isComplete := q.chainsToCalls(q.instancesOf(s)); chains == nil && isComplete {
		return nil, nil
	}
	return q.attemptsAt(s, skipped...)
}

const oneTransaction = "do all work for the message in one transaction"

func (x step) kindOfWrite() (kind Effects) {
	for _, e := range x.Node.Effects {
		if e.Kind == catalog.Write || e.Kind == catalog.SQL {
			kind |= kindOfWrite(&e)
		}
		if e.Statement != nil && len(e.Statement.ConflictSet) > 0 {
			kind |= Changes
		}
	}
	return kind
}

// MayRollBack returns an error if a new rollback, and the redelivery after it, would repeat what no
// transaction undoes. The call of s is the handler's duplicate check or claim.
func MayRollBack(s *edit.Site) error {
	q := Of(s.Package)
	attempts, err := q.visibleAttempts(s)
	for _, a := range attempts {
		for _, x := range a.steps {
			isEarlierWork := x.phase == beforeCall && !slices.Contains(q.inboxInserts(), x.Call) && (x.kindOfWrite().Any(Adds|Inserts) || q.ownEffects(x.Call).Any(Publishes))
			if isEarlierWork || x.usesSystem() || x.Node.Kind == ir.NodeSend {
				return edit.Decline("a rollback would not undo "+x.describe()+", so a redelivery would repeat it", oneTransaction)
			}
		}
	}
	for _, write := range OuterCalls(s.File, s.Body(), WritesStore) {
		attempts, _ := q.attemptsAt(write)
		for _, a := range attempts {
			if name := (retry{Program: q, attempt: a}).changedVariable(s.Module); name != "" {
				return edit.Decline("a rollback would not undo the change to "+name+", so a redelivery would repeat it", "change it after the writes")
			}
		}
	}
	return err
}

// IsFailureDropped reports whether a caller of the function of s lets a message succeed although that function fails.
func IsFailureDropped(s *edit.Site) bool {
	chains, _ := Of(s.Package).chainsTo(s)
	for _, chain := range chains {
		if slices.ContainsFunc(chain.Path[:len(chain.Path)-1], func(c ir.Call) bool { return Frame{pkg: s.Package, call: c}.SwallowsError() }) {
			return true
		}
	}
	return false
}

// IsPanicDropped reports whether a function between a handler and s recovers from a panic, and only logs it.
func IsPanicDropped(s *edit.Site) bool {
	logs := func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(test *ast.IfStmt) bool { return edit.Mentions(test, "recover") && fn.OnlyTells(test.Body) })
	}
	drops := func(c ir.Call) bool {
		at := s.CallAt(c.Node.Pos.Start())
		return at != nil && at.Body() != nil && edit.Contains(at.Body(), func(later *ast.DeferStmt) bool {
			return slices.ContainsFunc(Below(at.File, later), logs)
		})
	}
	chains, _ := Of(s.Package).chainsTo(s)
	for _, chain := range chains {
		if slices.ContainsFunc(chain.Path, drops) {
			return true
		}
	}
	return false
}
