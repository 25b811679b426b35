package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides which writes of a function are not paired with its callers' messages.

// changes are the bits that record a change of state.
const changes = wrote | committed | inserted | wroteViaPool | txWrote

// privateBits hides the writes of f from its callers, whose events do not describe them.
// always reports whether f writes on every successful path.
func (r rule) privateBits(f *ir.Func, local paths.Bits, always bool) paths.Bits {
	switch {
	case local&announced != 0 && local&(wrote|committed) != 0: // f has published its own event
		return changes
	case !always && memo.Get(&r.getters, f, r.createsDefault):
		return changes
	case memo.Get(&r.keepsWrites, f, func(f *ir.Func) bool { return isDispatcher(f) || r.cacheFills.In(f) }):
		return changes
	}
	return 0
}

// createsDefault reports whether f is a getter that writes only if it finds no row:
//
//	if s, err := load(user); err == nil { return s }; return insertDefaults(user)
func (c *checker) createsDefault(f *ir.Func) bool {
	const widestKey = 2 // as in tenant and ID
	isEntity := func(p ir.Param) bool { return f.PayloadNamed(p.Type) != nil }
	switch params := f.Params[min(ir.Btoi(f.Method), len(f.Params)):]; {
	case f.Parent != "", len(f.Results) == 0, f.ErrResult == 0: // it is no getter
		return false
	case f.BoolResult >= 0: // its caller learns whether the row is new
		return false
	case slicex.Count(params, isData) > widestKey, slices.ContainsFunc(params, isEntity): // it stores more than a default
		return false
	}
	return c.prog.Summary.Reach(f.Symbol).Has(ir.Reads|ir.Writes) && guard.WritesOnlyOnMiss(c.prog.Program, f) && c.takesOnlyKey(f)
}

func isData(p ir.Param) bool { return p.Type != "Context" && p.Class == "" }

// takesOnlyKey reports whether f may look its row up by all that it is given. Any other parameter is
// content for the new row, as the owner is in CreateRoom(name, owner).
func (c *checker) takesOnlyKey(f *ir.Func) bool {
	isKey := map[int]bool{0: f.Method}
	for n := range f.Calls() {
		// A query builder gets the key before it reads.
		feedsRead := f.Any(func(read *ir.Node) bool {
			return read.IsCall() && (read == n || cfg.GraphOf(f).Precedes(n, read)) && summary.CallReaches(c.prog.Summary, read, ir.Reads)
		})
		for _, o := range n.Origins {
			if feedsRead && o.Kind == ir.OriginParam {
				isKey[o.Index] = true
			}
		}
	}
	for i, p := range f.Params {
		if isData(p) && !isKey[i] {
			return false
		}
	}
	return true
}

// isDispatcher reports whether f passes a parameter to each element of a list of
// listeners and has no effect of its own. Their writes react to an event.
func isDispatcher(f *ir.Func) bool {
	if !f.Method || f.Any(func(n *ir.Node) bool { return len(n.Effects) > 0 }) {
		return false
	}
	isEvent := func(o ir.Origin) bool { return o.Kind == ir.OriginParam && o.Index > 0 } // not the receiver
	for n := range f.Calls() {
		if n.InLoop && !n.DataResult && guard.CallsListener(n) && slices.ContainsFunc(n.DirectOrigins, isEvent) {
			return true
		}
	}
	return false
}
