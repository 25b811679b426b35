package facts

import (
	"cmp"
	"errors"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// The fix of a consumer skips code for a duplicate or a late message, or rolls back a record that used
// to stay. This file lists the actions of a handler that are then harmless. Any other is an obstacle.

// A split divides the actions of a handler into those that an edit skips and those that still run.
type split struct {
	*Program
	chain         paths.Chain
	skipped, kept []action
	// refusals are the steps after the skipped code that fail the message although no call has failed.
	refusals []step
}

// splitAt returns the split for an edit that skips the last call of a chain, and some other calls.
func (p *Program) splitAt(chain paths.Chain, calls []ir.Call) (split, error) {
	s, w := split{Program: p, chain: chain}, p.newStepWalker()
	w.visitAround(chain)
	actions, err := w.actions()
	for _, a := range actions {
		if a.phase == inCall || passesThrough(a.path, calls) {
			s.skipped = append(s.skipped, a)
		} else {
			s.kept = append(s.kept, a)
		}
	}
	for _, x := range w.steps {
		refuses := x.Node.CreatesError() || x.Node.Response == ir.ResponseError || x.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Nack })
		isFinal := x.Node.FinalError() != "" // as asynq.SkipRetry, after which nothing is redelivered
		fork := sharedCalls(x.path, chain.Path)
		if refuses && !isFinal && x.phase == afterCall && !cfg.OnErrorPath(x.path[fork:]) && !passesThrough(x.path, calls) {
			s.refusals = append(s.refusals, x)
		}
	}
	return s, err
}

// checkSplits checks the split of each handler that leads to s. There may be none in sight.
func checkSplits(s *edit.Site, skipped ast.Node, check func(split) error) error {
	q := Of(s.Package)
	chains, isComplete := q.chainsToCalls(q.instancesOf(s))
	if !isComplete {
		return errors.New("too many call chains lead to " + s.CalleeName(s.Call))
	}
	for _, chain := range chains {
		parts, err := q.splitAt(chain, callsOfNode(s, skipped))
		if err == nil {
			err = check(parts)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func callsOfNode(s *edit.Site, n ast.Node) []ir.Call {
	return Of(s.Package).callsIn(s.Fset.Position(n.Pos()), s.Fset.Position(n.End()))
}

// meetsSkipped reports whether the statement a may use a table that the skipped code writes.
func (s split) meetsSkipped(a action) bool {
	return slices.ContainsFunc(s.skipped, func(b action) bool { return b.kind == writesRows && s.mayUseTableOf(a, b) })
}

// handlesFailure reports whether a runs only if the skipped code has failed, as a dead letter does.
func (s split) handlesFailure(a action) bool {
	fork := sharedCalls(a.path, s.chain.Path)
	follows := func(o outcome.Outcome) bool {
		return s.prog.Outcomes.After(s.chain.Path[fork:fork+1], o).Runs(a.path[fork:fork+1]) != outcome.Never
	}
	return a.phase == afterCall && follows(outcome.Fails) && !follows(outcome.Succeeds)
}

// takes reports whether an operand of a may come from a source.
func (s split) takes(a action, source ir.Sources) bool {
	operands := slices.Concat(a.Node.ArgLineage, a.effect.Data.Values())
	return slices.ContainsFunc(operands, func(x *ir.Lineage) bool { return x != nil && s.from.At(a.path, x).Has(source) })
}

// hasSameOperands reports whether a duplicate gives a what it got from the delivery that did the work.
func (s split) hasSameOperands(a action) bool {
	seesWork := func(b action) bool { return b.kind == readsRows && s.meetsSkipped(b) }
	storesFreshValue := func(b action) bool { return s.takes(b, ir.FromNondeterministic) }
	switch {
	case s.takes(a, ir.FromStored) && slices.ContainsFunc(slices.Concat(s.kept, s.skipped), seesWork):
		return false
	case s.takes(a, ir.FromNondeterministic) && slices.ContainsFunc(s.skipped, storesFreshValue): // as the key of a new row
		return false
	}
	return true
}

// suitsDuplicate reports whether a may run again without the skipped code.
func (s split) suitsDuplicate(a action) bool {
	switch {
	case slices.ContainsFunc(a.path, func(c ir.Call) bool { return c.Node.Pos.Line == 0 && !c.Func.Synthetic }):
		return true // a loop over handlers runs it
	case a.kind == readsRows: // after the work, it may find that unfinished and ask for a redelivery
		return a.runsFirst() || !s.meetsSkipped(a)
	case s.handlesFailure(a):
		return a.kind != writesRows || !s.meetsSkipped(a)
	case a.Node.Kind == ir.NodeSend && !a.runsFirst(): // it reports the end of each delivery
		return s.hasSameOperands(a)
	case a.kind == unknownAction:
		return false
	case a.recordsArrival() && !s.meetsSkipped(a):
		return true
	case !s.hasSameOperands(a):
		return false
	case a.kind != writesRows: // before the work, it may start what that ends, as a lock does
		return !a.runsFirst() || !slices.ContainsFunc(s.skipped, func(b action) bool { return b.kind == a.kind })
	case kindOfWrite(a.effect) == Claims: // the row is there already, unless the work consumes it
		return !slices.ContainsFunc(s.skipped, func(b action) bool { return b.effect.Op == catalog.Delete && s.mayUseTableOf(a, b) })
	}
	// What is left must store the same values again, in a table of its own.
	isAbsolute := !kindOfWrite(a.effect).Any(Adds|Inserts) && a.effect.Op != catalog.Delete
	return isAbsolute && a.runsFirst() && !s.meetsSkipped(a) && !s.mayFireWrites(a.table())
}

// MaySkip returns an error unless a duplicate can skip the code around s, and run the rest of its handler.
func MaySkip(s *edit.Site, code ast.Node) error {
	return checkSplits(s, code, func(parts split) error {
		// A refusal deep in a later call is about that call, unless it may depend on what is stored.
		reads := slices.ContainsFunc(parts.kept, func(a action) bool { return a.kind == readsRows })
		for _, x := range parts.refusals {
			if x.Node.Pos.Line == 0 && x.Func == funcOf(s) {
				continue // it assigns an error, and the caller checks where the function returns that
			}
			at := s.At(x.Node.Pos.Start())
			isOwn := sharedCalls(x.path, parts.chain.Path) == len(x.path)-1 && !parts.handlesFailure(action{step: x})
			if isSkipped := at != nil && edit.Encloses(code, at.Around[0]); (isOwn || reads) && !isSkipped {
				return errors.New("the handler may ask for a redelivery after the commit, in " + ir.DeclaredName(x.Func.Name) + ", which would skip the work")
			}
		}
		if i := slices.IndexFunc(parts.skipped, func(a action) bool { return a.Node.Kind == ir.NodeSend }); i >= 0 {
			return errors.New("a duplicate would skip the channel send at " + placeOfCall(parts.skipped[i].Call))
		}
		for _, a := range parts.kept {
			switch {
			case parts.suitsDuplicate(a):
			case a.kind == readsRows:
				return errors.New("the handler reads " + cmp.Or(a.table().String(), "the database") + " afterwards, and may ask for a redelivery to finish the work")
			default:
				return errors.New("a duplicate would repeat " + a.describe() + ", and the fix cannot show that this is harmless")
			}
		}
		return checkSharedState(s, code, parts.chain.Path)
	})
}

// suitsLateMessage reports whether a may run although a guard has left the row as it is.
func (s split) suitsLateMessage(a action) bool {
	switch access := a.Node.KeyAccess; {
	case s.handlesFailure(a):
		return true
	case a.kind == readsRows: // afterwards, it would not find the values of its message
		return a.runsFirst() || !s.meetsSkipped(a)
	case access != nil: // a claim or an invalidation stores no state
		return access.Op == ir.KeySetIfAbsent || access.Op == ir.KeyDelete
	case a.kind != writesRows:
		return false
	case s.meetsSkipped(a): // it may only create the row if that is missing
		return kindOfWrite(a.effect) == Claims && len(a.effect.OtherTables()) == 0
	}
	return a.recordsArrival()
}

// CheckAlone returns an error unless a late message can skip w, with the statements of an early
// return if there is one, and run the rest of its handler. The caller judges the writes, publishes
// and requests that those statements make beside w.
func (w *RowWrite) CheckAlone(skipped []ast.Stmt) error {
	var calls []ir.Call
	for call := range edit.All[*ast.CallExpr](&ast.BlockStmt{List: skipped}) {
		if w.Through(w.Site.Enclosing(call)) != nil {
			continue // all that it does beside the write must suit a late message
		}
		if changed := stateChangedBy(w.Site.File, call); len(changed) > 0 && EffectsOf(w.Site.Package, call) == 0 {
			return errors.New("an early return would also skip the change to " + changed[0].Name() + " in " + w.Site.CalleeName(call))
		}
		calls = append(calls, w.q.instancesOf(w.Site.Enclosing(call))...)
	}
	for _, x := range w.own {
		parts, err := w.q.splitAt(*x.chain, calls)
		if err != nil {
			return err
		}
		for _, a := range slices.Backward(parts.kept) { // the nearest one explains most
			if !parts.suitsLateMessage(a) {
				a.Call = a.path[sharedCalls(a.path, x.chain.Path)]
				return errors.New("the fix cannot tell whether an out-of-order message must also skip " + a.place())
			}
			if a.kind != readsRows && !parts.handlesFailure(a) && skipped != nil && passesThrough(a.path, callsOfNode(w.Site, edit.SpanOf(skipped))) {
				return errors.New("an early return would also skip " + a.place())
			}
		}
		for _, a := range parts.skipped {
			if a.phase != inCall && (a.kind == unknownAction || a.kind == writesKey) {
				return errors.New("an early return would also skip " + a.place())
			}
		}
		if v := rememberedBeside(w.Site, x.chain.Path); v != nil {
			return errors.New("the fix cannot tell whether an out-of-order message must also skip the change to " + v.Name())
		}
	}
	return w.checkTriggers()
}

// MayRollBack returns an error if a new rollback, and the redelivery after it, would repeat what no
// transaction undoes. The call of s is the handler's duplicate check or claim.
func MayRollBack(s *edit.Site) error {
	q := Of(s.Package)
	for _, write := range OuterCalls(s.File, s.Body(), WritesStore) {
		attempts, _ := q.attemptsAt(write)
		for _, a := range attempts {
			if name := (retry{Program: q, attempt: a}).changedVariable(s.Module); name != "" {
				return errors.New("a rollback would not undo the change to " + name + ", which a redelivery may repeat")
			}
		}
	}
	return checkSplits(s, s.Call, func(parts split) error {
		all := slices.Concat(parts.kept, parts.skipped)
		for _, a := range all {
			precedesWrite := slices.ContainsFunc(all, func(b action) bool { return b.kind == writesRows && a.precedes(b.step) })
			switch {
			case a.kind == readsRows, a.recordsArrival(), slices.Contains(q.inboxInserts(), a.Call):
			case a.phase != beforeCall && (a.kind == writesRows || a.kind == publishes): // the caller puts it into the transaction, or after it
			case a.kind == writesRows && !kindOfWrite(a.effect).Any(Adds|Inserts): // it stores the same values again
			case a.kind != unknownAction && !precedesWrite: // a rollback comes before it
			default:
				return errors.New("a rollback was not shown to undo " + a.describe() + ", which a redelivery may repeat")
			}
		}
		return nil
	})
}

// passesThrough reports whether path includes one of the calls.
func passesThrough(path, calls []ir.Call) bool {
	return slices.ContainsFunc(path, func(c ir.Call) bool { return slices.Contains(calls, c) })
}

// sharedCalls returns the number of calls with which both paths begin.
func sharedCalls(a, b []ir.Call) int {
	n, _ := ir.CommonPrefix(a, b)
	return n
}
