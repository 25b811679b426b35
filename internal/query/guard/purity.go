package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// IsEffectFreeCall reports whether n is resolved and its callees only read, decode
// or log.
func (cs *Checks) IsEffectFreeCall(f *ir.Func, n *ir.Node) bool {
	callees := cs.prog.Calls.PossibleCallees(f, n)
	return len(callees) > 0 && !slices.ContainsFunc(callees, func(s string) bool { return !cs.IsEffectFreeFunc(s) })
}

// IsEffectFreeFunc reports whether a function and all its callees are known to have
// no durable effect.
func (cs *Checks) IsEffectFreeFunc(symbol string) bool {
	f := cs.prog.IR.Funcs[symbol]
	if f == nil {
		return onlyComputesOrLogs(symbol)
	}
	if cs.prog.Summary.Reach(symbol)&(ir.Writes|ir.Publishes|ir.WritesOutbox|ir.CallsExternal|ir.Transacts) != 0 {
		return false
	}
	return !memo.Visit(&cs.effectful, f, func() bool {
		return f.Any(func(n *ir.Node) bool { return !cs.effectFreeNode(f, n) })
	})
}

func (cs *Checks) effectFreeNode(f *ir.Func, n *ir.Node) bool {
	switch {
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeMap, n.Kind == ir.NodeBuffer, n.KeyAccess != nil:
		return false
	case !n.IsCall(), n.IsBuiltin():
		return true
	case len(n.Effects) > 0 || n.Entry != nil:
		return cs.isReadOnly(f, n)
	}
	if callees := cs.prog.Calls.PossibleCallees(f, n); len(callees) > 0 {
		return !slices.ContainsFunc(callees, func(s string) bool { return !cs.IsEffectFreeFunc(s) })
	}
	if n.Static != "" && onlyComputesOrLogs(n.Static) {
		return true
	}
	return n.Iface == "error" || n.Iface != "" && onlyComputesOrLogs(n.Iface+".")
}

// onlyComputesOrLogs reports whether symbol, a function without a body, has no durable effect.
func onlyComputesOrLogs(symbol string) bool {
	return isInertStdlib(symbol) || catalog.LogFuncs.Has(symbol)
}

// isInertStdlib reports whether symbol is in a standard library package that has no
// durable effects.
func isInertStdlib(symbol string) bool {
	path, _, _ := strings.Cut(strings.TrimLeft(symbol, "(*"), ".")
	return catalog.IsInertStdlib(path) || path == "sync" // a lock is visible, but not durable
}

// OnlyMarksProcessed reports whether n only records the delivery in the store that
// a duplicate check of f reads, and no effect follows. It returns false if f does
// no other work, since the record is then the work itself.
func (cs *Checks) OnlyMarksProcessed(f *ir.Func, n *ir.Node) bool {
	accesses := slices.DeleteFunc(cs.Accesses(f, n), func(t Access) bool { return t.Op == ir.KeyGet })
	if len(accesses) == 0 || cs.effectFollows(f, n.ID) || !f.Any(func(m *ir.Node) bool { return m != n && cs.MayDoWork(f, m) }) {
		return false
	}
	return slices.ContainsFunc(cs.In(f), func(g Check) bool {
		checksKey := g.Keyed && g.Form != ir.TestsState && len(g.Lookups) > 0
		return checksKey && g.Node != n && !slices.ContainsFunc(accesses, func(t Access) bool {
			return (t.Op != ir.KeySet && t.Op != ir.KeySetIfAbsent) || !slices.ContainsFunc(g.Lookups, func(l Access) bool { return l.SeemsToShareStore(&t) })
		})
	})
}

// MayDoWork reports whether n has a durable effect, or is an unanalyzed call that
// takes the message and may fail.
func (cs *Checks) MayDoWork(f *ir.Func, n *ir.Node) bool {
	if !n.IsCall() {
		return false
	}
	isModeled := n.Entry != nil || len(n.Effects) > 0
	unread := !isModeled && n.Static != "" && cs.prog.IR.Funcs[n.Static] == nil && !isInertStdlib(n.Static)
	return !cs.isReadOnly(f, n) || unread && n.ErrResult && handlers.HasMessageArg(n)
}

// isReadOnly reports whether n has no durable effect. It may still read, log,
// acknowledge or respond.
func (cs *Checks) isReadOnly(f *ir.Func, n *ir.Node) bool {
	if !n.IsCall() || n.KeyAccess != nil {
		return n.Kind != ir.NodeSend
	}
	for i := range n.Effects {
		switch n.Effects[i].Kind {
		case catalog.Write:
			if !classify.IsExpendable(&n.Effects[i]) {
				return false
			}
		case catalog.Publish, catalog.OutboxWrite, catalog.Begin, catalog.RunInTx:
			return false
		case catalog.SideEffect:
			if n.HTTPMethod() != "GET" {
				return false
			}
		}
	}
	return !cs.HasEffectfulCallee(f, n) && !CallsNext(n) && !slices.ContainsFunc(n.Args, cs.isEffectfulClosure)
}

// HasEffectfulCallee reports whether a resolved callee of n may have a durable
// effect.
func (cs *Checks) HasEffectfulCallee(f *ir.Func, n *ir.Node) bool {
	return cs.prog.Summary.AnyReaches(cs.prog.Calls.PossibleCallees(f, n), ir.Writes|ir.Publishes|ir.WritesOutbox|ir.CallsExternal)
}

// CallsNext reports whether n calls the next HTTP handler or a supplied function
// that returns an error.
func CallsNext(n *ir.Node) bool {
	return catalog.RunsNextHTTPHandler(n.Static, n.Iface, n.Method) || (n.CallsFuncValue() && n.ErrResult)
}

// CallsListener reports whether n calls an element of a list that is stored in a field.
func CallsListener(n *ir.Node) bool {
	if n.Static != "" {
		return false
	}
	for v := cmp.Or(n.Dynamic, n.Arg(catalog.ReceiverArg)); v != nil && v.Kind == ir.ValueField; v = v.Of[0] {
		if v.Name == "[]" {
			return v.Of[0].Kind == ir.ValueField
		}
	}
	return false
}

// CallsWrappedHandler reports whether n passes control to a wrapped handler, as
// middleware does.
func CallsWrappedHandler(n *ir.Node) bool {
	if CallsNext(n) {
		return true
	}
	if n.Iface == "" || !n.Recv || !heuristic.HandlerMethod.Matches(n.Method) {
		return false
	}
	recv := n.Args[0]
	return recv != nil && (recv.Kind == ir.ValueParam || recv.Kind == ir.ValueFree)
}

// isEffectfulClosure reports whether v is a closure that writes or publishes.
func (cs *Checks) isEffectfulClosure(v *ir.Value) bool {
	return v != nil && v.Kind == ir.ValueClosure && cs.prog.Summary.Reach(v.Name)&(ir.Writes|ir.Publishes|ir.WritesOutbox) != 0
}

// WritesOnlyOnMiss reports whether each write of f runs only if a lookup has found nothing.
func WritesOnlyOnMiss(p *model.Program, f *ir.Func) bool {
	for write := range f.Calls() {
		if !summary.CallReaches(p.Summary, write, ir.Writes) {
			continue
		}
		decisions := cfg.GraphOf(f).Decisions(write)
		isMissed := func(n *ir.Node) bool {
			return n.IsCall() && requiresMiss(decisions, n) && summary.CallReaches(p.Summary, n, ir.Reads)
		}
		if !f.Any(isMissed) {
			return false
		}
	}
	return true
}
