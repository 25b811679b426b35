package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// An Observation is a rule's assessment of an effect on one path, whether or not
// the effect is part of a candidate. It moves up through wrappers until it reaches
// a call for which Options.IsSite holds, or a function without callers.
type Observation struct {
	// Witness leads from the site to the effect.
	Witness
	Reason verdict.Reason
	// OnErrorPath reports whether the effect follows an unexpected error.
	OnErrorPath bool
	// InTx reports whether a transaction is open.
	InTx bool

	atSite bool // Witness is complete
}

// localObservations are the observations of one activation.
type localObservations struct {
	seen       map[observationKey]bool
	forCallers []Observation
}

type observationKey struct {
	site, leaf        *ir.Node
	code              verdict.Code
	onErrorPath, inTx bool
}

func (o *Observation) keyAt(site *ir.Node) observationKey {
	return observationKey{site, o.Leaf(), o.Reason.Code, o.OnErrorPath, o.InTx}
}

// observationSet holds the observations of a whole walk.
type observationSet struct {
	final []Observation
	roots []rootObservations
}

// rootObservations count only if the function turns out to have no caller.
type rootObservations struct {
	f    *ir.Func
	list []Observation
}

// Observe records an assessment of the current effect.
//
// Every function is also walked as a root, without the transactions of its callers.
// A reason with the code CallerTransaction therefore counts only on a path from a
// function that has no caller.
func (p *Path) Observe(reason verdict.Reason) {
	p.w.observe(p.act, Observation{Witness: p.now, Reason: reason, OnErrorPath: p.onErrorPath(), InTx: len(p.Txs) > 0})
}

func (w *Walker) observe(act *activation, o Observation) {
	local := &act.observations
	key := o.keyAt(o.Node())
	if local.seen[key] {
		return
	}
	if local.seen == nil {
		local.seen = map[observationKey]bool{}
	}
	local.seen[key] = true
	o.atSite = o.atSite || w.opts.IsSite(o.Path[0])
	if o.atSite && o.Reason.Code != verdict.CallerTransaction {
		w.observed.final = append(w.observed.final, o)
	} else {
		local.forCallers = append(local.forCallers, o)
	}
}

// liftObservations adds the open observations of callee, called at n, to act.
func (w *Walker) liftObservations(act *activation, s *State, n *ir.Node, callee *funcRecord, r *funcSummary) {
	if w.opts.IsSite == nil {
		return
	}
	if callee.callers == nil {
		callee.callers = map[*ir.Func]bool{}
	}
	callee.callers[act.f] = true
	for _, o := range r.observations {
		if !o.atSite {
			o.OnErrorPath = o.OnErrorPath || s.onErrorPath()
			if act.observations.seen[o.keyAt(n)] {
				continue // without the cost of extending its path
			}
			o.Witness = o.calledFrom(ir.Call{Func: act.f, Node: n})
		}
		w.observe(act, o)
	}
}

func (s *observationSet) addRoot(f *ir.Func, r *funcSummary) {
	if len(r.observations) > 0 && !f.Synthetic {
		s.roots = append(s.roots, rootObservations{f, r.observations})
	}
}

// isCalled reports whether another function in the source calls f, possibly through
// synthetic wrappers.
func (w *Walker) isCalled(f *ir.Func, seen map[*ir.Func]bool) bool {
	seen[f] = true
	for caller := range w.records[f].callers {
		if !seen[caller] && (!caller.Synthetic || w.isCalled(caller, seen)) {
			return true
		}
	}
	return false
}

// Observations returns the observations of the walk so far.
func (w *Walker) Observations() []Observation {
	all := slices.Clone(w.observed.final)
	for _, root := range w.observed.roots {
		if !w.isCalled(root.f, map[*ir.Func]bool{}) {
			all = append(all, root.list...)
		}
	}
	if w.opts.AtCaller {
		for i := range all {
			all[i].Witness = all[i].atCaller()
		}
	}
	return all
}
