package facts

import (
	"cmp"
	"errors"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file reduces the steps of a handler to those that matter if they are skipped, repeated or
// moved into a transaction. A step is left out only if it is known not to matter.

// An action is such a step.
type action struct {
	step
	kind actionKind
	// effect is never nil. It is that of the SQL text if a caller supplies that.
	effect *ir.Effect
}

type actionKind uint8

const (
	// unknownAction is all that is not listed, such as a stored procedure, a file or a channel send.
	unknownAction actionKind = iota
	readsRows
	writesRows
	writesKey // of a cache or a map
	publishes
	requests
)

// actions returns the actions among the steps of a finished walk.
func (w *stepWalker) actions() (list []action, err error) {
	if w.entered > limit.FixCallees.Max() {
		return nil, errors.New("the handler calls too many functions to check what the edit would change")
	}
	pass := check.NewPass("", w.prog)
	for _, x := range w.steps {
		switch access, n := x.Node.KeyAccess, x.Node; {
		case access != nil && access.Op == ir.KeyGet:
		case slices.ContainsFunc(x.path, w.onlyLogs):
		case access != nil:
			list = append(list, action{x, writesKey, new(ir.Effect)})
		case w.ownEffects(x.Call) != 0:
			list = append(list, w.describedActions(x)...)
		case n.Kind == ir.NodeSend, n.Kind == ir.NodeBuffer, n.IsCall() && !w.onlyComputes(pass, x):
			list = append(list, action{x, unknownAction, new(ir.Effect)})
		}
	}
	return list, nil
}

// onlyLogs reports whether c is the call of a logger or a metric, whatever file or map that writes to.
func (p *Program) onlyLogs(c ir.Call) bool {
	return c.Node.IsCall() && !c.Node.ErrResult && heuristic.OutputCall.Matches(calleeSymbol(c.Node)) && p.reachable([]ir.Call{c}) == 0
}

// onlyComputes reports whether a call that the catalog does not describe has no lasting effect of its own.
func (p *Program) onlyComputes(pass *check.Pass, x step) bool {
	n := x.Node
	callee, err := catalog.ParseSymbol(calleeSymbol(n))
	switch {
	case p.usesSystem(x), cmp.Or(pass.Unresolved(x.Call), pass.UnreadLibrary(n), pass.UnreadService(n)).IsValid():
		return false
	case len(p.calleesAndCallbacks(x.path)) > 0: // their steps follow
		return true
	case err != nil, catalog.HasStdlibForm(callee.Package), p.catalog.HasPackage(callee.Package): // the catalog would list an effect
		return true
	}
	// Another library needs a client to reach anything, and can then fail. Before the work, such a
	// call validates or decodes the message.
	return !n.Recv || !n.ErrResult || x.phase == beforeCall
}

// describedActions returns the actions of a call that the catalog describes.
func (p *Program) describedActions(x step) (list []action) {
	chain := &paths.Chain{Path: x.path, Tracer: p.from}
	for _, described := range p.prog.Recovery.EffectsOf(x.Call) {
		effects, _, _ := chain.Statements(&described)
		if len(effects) == 0 {
			effects = []ir.Effect{described}
		}
		for _, e := range effects {
			a := action{step: x, effect: &e}
			switch class := p.classify(x.Node, &e); {
			case !class.Any(Durable | ReadsStore), formOf(&e) == AdvisoryLock, class == CallsOut && x.Node.HTTPMethod() == "GET":
				continue
			case class == Publishes, e.Kind == catalog.OutboxWrite:
				a.kind = publishes
			case class == CallsOut:
				a.kind = requests
			case formOf(&e) != OrdinaryStatement, e.Statement != nil && (e.Statement.Routine || len(e.Statement.Tables) == 0):
			case class == ReadsStore:
				a.kind = readsRows
			case e.Auxiliary.Kind == ir.LabelTransient:
				a.kind = writesKey
			default:
				a.kind = writesRows
			}
			list = append(list, a)
		}
	}
	return list
}

// table returns the table that a reads or writes.
func (a action) table() ir.TableID { return a.effect.TableID() }

// tables returns all the tables that a uses, its own first.
func (a action) tables() []ir.TableID {
	return append([]ir.TableID{a.table()}, a.effect.OtherTables()...)
}

// mayUseTableOf reports whether the statement a may read or write the table that other writes.
func (p *Program) mayUseTableOf(a, other action) bool {
	written := other.table()
	mayShowWritten := func(table ir.TableID) bool { return a.kind == readsRows && p.mayBeView(table, written) }
	return a.effect.MayUse(written) || p.mayFireWrites(written) || slices.ContainsFunc(a.tables(), mayShowWritten)
}

// onlyInserts reports whether the write a changes no existing row.
func (a action) onlyInserts() bool {
	s := a.effect.Statement
	return kindOfWrite(a.effect) == Claims || !kindOfWrite(a.effect).Any(Changes) && (s == nil || len(s.ConflictSet) == 0)
}

// recordsArrival reports whether a adds to an inbox or a log, which is right for any delivery.
func (a action) recordsArrival() bool {
	table := a.effect.Table
	isLog := a.onlyInserts() && (a.effect.IsAuxiliary() || heuristic.DeliveryTable.Matches(table))
	return a.kind == writesRows && !heuristic.OutboxTable.Matches(table) && (isLog || heuristic.InboxTable.Matches(table))
}

// runsFirst reports whether a ends before the call of its attempt begins.
func (a action) runsFirst() bool {
	return a.phase == beforeCall && !slices.ContainsFunc(a.path, func(c ir.Call) bool { return c.Node.Kind == ir.NodeDefer || c.Node.StartsGoroutine() })
}

// place names a with its position.
func (a action) place() string {
	return cmp.Or(a.Node.Text, "the statement") + " (" + placeOfCall(a.Call) + ")"
}
