package requirements

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that a record, such as an outbox row, and a change commit together.

// isRecord reports whether w inserts into the table of r, or is a write of its function.
func (c *checker) isRecord(r catalog.Requirement, w *write) bool {
	if r.Table != "" {
		return c.isOn(w, r.Table) && w.mayInsert()
	}
	return slices.ContainsFunc(w.Path, func(at ir.Call) bool {
		n := at.Node
		return denotes(at.Func.Symbol, r.Function) || denotes(n.Static, r.Function) ||
			denotes("("+n.Iface+")."+n.Method, r.Function) || n.Entry != nil && n.Entry.Symbol == r.Function
	})
}

func denotes(symbol string, function catalog.Symbol) bool {
	if !strings.Contains(symbol, function.Name) {
		return false
	}
	parsed, _ := catalog.ParseSymbol(ir.WithoutTypeArgs(symbol))
	return parsed == function
}

// checkTogether checks the writes that r is about, and reports whether others await a caller.
func (c *checker) checkTogether(r catalog.Requirement) (places []place, awaited bool) {
	for _, w := range c.writes {
		applies, check := c.isRecord(r, w), c.checkRecord
		if r.Kind == catalog.WithEachChange {
			applies, check = !applies && c.isOn(w, r.Changed), c.checkChange
		}
		switch {
		case !applies:
		case c.awaitsCaller(w):
			awaited = true
		default:
			p := w.at(w.caller(), check(r, w))
			p.restates = p.why.Code == verdict.Finding && c.followsFromPoolWrite(r, w)
			places = append(places, p)
		}
	}
	return blameCallers(places), awaited
}

// checkRecord requires the record w to share its transaction with another write.
func (c *checker) checkRecord(r catalog.Requirement, w *write) verdict.Reason {
	switch changes, doubt := c.partners(w, func(other *write) bool { return other != w && !c.isRecord(r, other) && other.canJoinTx() }); {
	case len(changes) > 0:
		return met
	case doubt.IsValid():
		return doubt
	case w.Place == paths.Outside:
		return violation(w.String() + " runs outside any transaction: it can commit without its change")
	}
	return violation(w.String() + " shares no transaction with a change: either can commit without the other")
}

// checkChange requires a record in the transaction of w.
func (c *checker) checkChange(r catalog.Requirement, w *write) verdict.Reason {
	name := cmp.Or(r.Table, r.Function.Name)
	switch records, doubt := c.partners(w, func(other *write) bool { return c.isRecord(r, other) }); {
	case c.alwaysRunsWith(w, records):
		return met
	case doubt.IsValid():
		return doubt
	case len(records) > 0:
		return violation(fmt.Sprintf("%s can commit on a path that skips %s or ignores its failure: the change goes unrecorded", w, name))
	}
	return violation(fmt.Sprintf("%s shares no transaction with %s: the change can go unrecorded", w, name))
}

// followsFromPoolWrite reports whether w, or the record that belongs in its transaction, is reported
// for bypassing that transaction.
func (c *checker) followsFromPoolWrite(r catalog.Requirement, w *write) bool {
	return c.IR.Catalog.Requires(catalog.NoPoolWrite) && slices.ContainsFunc(c.byEntry[w.entry()], func(other *write) bool {
		isOwnRecord := r.Kind == catalog.WithEachChange && w.Holder >= 0 && forkOf(w, other) > w.Opener && c.isRecord(r, other)
		return (other == w || isOwnRecord && c.onOnePath(w, other)) && c.checkJoin(other).Code == verdict.Finding
	})
}

// hasOuterTx reports whether w is in a transaction whose beginning was not seen.
func (w *write) hasOuterTx() bool { return w.Place == paths.Inside && w.Tx == paths.TxID{} }

// hasUnseenCaller reports whether f, in which a path starts, may be called as a function value. The
// walk has ruled out the calls through an interface.
func (c *checker) hasUnseenCaller(f *ir.Func) bool {
	return f.Parent != "" || slices.ContainsFunc(c.Calls.Edges().Callers[f], func(caller ir.Call) bool {
		return !caller.Func.Synthetic && caller.Node.Iface == ""
	})
}

// awaitsCaller reports whether w is in a helper that nothing calls yet, and that would get its
// transaction from a caller.
func (c *checker) awaitsCaller(w *write) bool {
	f := w.entry()
	if _, handles := c.Handlers.HandlerFor(f.Symbol); handles || c.hasUnseenCaller(f) {
		return false
	}
	takesHandle := slices.ContainsFunc(f.Params[ir.Btoi(f.Method):], func(p ir.Param) bool {
		return p.Class == catalog.Either || p.Interface && strings.HasSuffix(w.Path[0].Node.Iface, "."+p.Type) // or a store
	})
	switch inner := w.statement().Func; {
	case w.Place != paths.Undecided, w.Holder >= 0:
		return w.hasOuterTx()
	case takesHandle, c.borrowsTx[ownerOf(f)]:
		return true
	default: // a store's method or a wrapper that only calls such a helper
		onlyForwards := !f.Any(func(n *ir.Node) bool { return n.IsCall() && n != w.Path[0].Node })
		return (f.IsStoreMethod() || onlyForwards) && f.Package == inner.Package && c.borrowsTx[ownerOf(inner)]
	}
}

// partners returns the selected writes that commit together with w, and a reason if there may be more.
func (c *checker) partners(w *write, selects func(*write) bool) (found []*write, doubt verdict.Reason) {
	if w.hasOuterTx() || w.Place == paths.Undecided && w.Holder < 0 && c.hasUnseenCaller(w.entry()) {
		doubt = verdict.CallerTransaction.Reason()
	}
	for _, other := range c.byEntry[w.entry()] {
		switch {
		case !c.onOnePath(w, other), !selects(other):
		case slices.Equal(w.Path, other.Path): // one statement is atomic
			found = append(found, other)
		case w.Place == paths.Outside, other.Place == paths.Outside:
		case w.Place == paths.Undecided, other.Place == paths.Undecided:
			if w.Holder >= 0 && other.Holder >= 0 && forkOf(w, other) >= w.Opener {
				doubt = verdict.HandleUnresolved.Reason()
			} else if w.Place == other.Place { // a caller that is out of sight may supply both
				doubt = cmp.Or(doubt, verdict.CallerTransaction.Reason())
			}
		case w.Tx == other.Tx:
			found = append(found, other)
		}
	}
	return found, doubt
}

// forkOf returns the index of the first calls in which the paths of a and b differ, or else of their last common one.
func forkOf(a, b *write) int {
	level, _ := ir.CommonPrefix(a.Path, b.Path)
	return min(level, len(a.Path)-1, len(b.Path)-1)
}

// onOnePath reports whether one execution may run both a and b.
func (c *checker) onOnePath(a, b *write) bool {
	level := forkOf(a, b)
	x, y := a.Path[level], b.Path[level]
	if x.Func != y.Func { // two callees of one call
		return a.Path[level-1].Node.InLoop
	}
	g := cfg.GraphOf(x.Func)
	return x == y || g.Precedes(x.Node, y.Node) || g.Precedes(y.Node, x.Node)
}
