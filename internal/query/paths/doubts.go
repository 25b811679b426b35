package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// This file keeps a doubtful witness from hiding a proven one.
//
// A witness is doubtful if its effect is an unconfirmed guess from a name, or if its path takes one of
// several possible callees. A report may withhold the finding of such a witness. Since a bit has only
// one witness, that would also lose the proven bug here:
//
//	db.Exec("INSERT INTO orders ...") // proven
//	mirror.Save(order)                // a guess, and the latest write
//	producer.Publish(m)
//
// So a doubtful witness keeps the proven one that it has displaced, as its fallback. The walk then yields
// a candidate for each, and the rule judges both. A fallback only adds a candidate: it never displaces
// another, since the rule may excuse it and not the doubtful one.

// IsPossibleCallee reports whether the call at may run another function than callee, and one that
// cannot have the given effect. A dispatcher runs all of its handlers in turn, and a callback is
// determined by its caller, so neither is in doubt.
func IsPossibleCallee(p *model.Program, at ir.Call, callee *ir.Func, effect ir.Kinds) bool {
	n := at.Node
	if effect == 0 || len(n.Effects) > 0 || !n.IsCall() || n.CallsParameter() {
		return false
	}
	callees := p.Calls.PossibleCallees(at.Func, n)
	if len(callees) < 2 || !slices.Contains(callees, callee.Symbol) || p.IsEntry(callee) {
		return false
	}
	return slices.ContainsFunc(callees, func(symbol string) bool {
		other := p.IR.Funcs[symbol]
		return other != nil && other != callee && SameService(at.Func.Package, other.Package) && p.Summary.Reach(symbol)&effect == 0
	})
}

// An effectEdge is a call that leads through one of its callees to a kind of effect.
type effectEdge struct {
	at     ir.Call
	callee *ir.Func
	effect ir.Kinds
}

// isPossible is [IsPossibleCallee] with a cache.
func (w *Walker) isPossible(e effectEdge) bool {
	if e.at.Node.Static == e.callee.Symbol { // the usual case
		return false
	}
	return memo.Get(&w.cache.possibleEdges, e, func(e effectEdge) bool { return IsPossibleCallee(w.Prog, e.at, e.callee, e.effect) })
}

// effectKind returns the kind of effect of the library call at the end of the path, or 0.
func (w Witness) effectKind() ir.Kinds {
	if leaf := w.Leaf(); leaf != nil && len(leaf.Effects) > 0 {
		return ir.KindOf(&leaf.Effects[0])
	}
	return 0
}

// lift returns the witnesses l of a callee as its caller sees them.
func (w *Walker) lift(l *lazyWitness, call ir.Call) *lazyWitness {
	return l.seenFrom(call, w.isPossible(effectEdge{call, l.call.Func, l.effect}))
}

// proven returns l if it is not doubtful, and otherwise its fallback, which may be nil.
func (l *lazyWitness) proven() *lazyWitness {
	if l.isDoubtful {
		return l.fallback
	}
	return l
}

// lacksProof reports whether l would gain from a fallback. The members of a set have their own.
func (l *lazyWitness) lacksProof() bool { return l.proven() == nil && !l.isSet }

// orElse returns l, with the proven witness of other as its fallback if it needs one.
func (l *lazyWitness) orElse(other *lazyWitness) *lazyWitness {
	if !l.lacksProof() || other.proven() == nil {
		return l
	}
	both := *l
	both.fallback, both.outer, both.members = other.proven(), nil, nil
	return &both
}

// complete pairs p with l, the witness of its bit, and with the fallback of that. It reports whether a
// caller need not try its own witness, which it must if only doubtful ones were found.
func (w *Walker) complete(act *activation, p pending, l *lazyWitness) (isSettled bool) {
	if l == nil {
		return true
	}
	if !p.isFallback {
		w.report(act, p, l.get())
		if !l.isDoubtful {
			return true
		}
	}
	proven := l.proven()
	if proven != nil && !p.second.isDoubtful {
		p.isFallback = true
		w.report(act, p, proven.get())
	}
	return proven != nil || p.second.isDoubtful
}
