package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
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
	case !always && r.getters.Get(f, r.createsDefault):
		return changes
	case r.keepsWrites.Get(f, func(f *ir.Func) bool { return isDispatcher(f) || r.fillsCache(f) }):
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

// fillsCache reports whether f writes only to remember a result that it returns anyway:
//
//	text := translate(key); _ = cache.Set(key, text); return text
//	db.Find(&members); for _, m := range members { _ = rdb.HSet(key, m.ID, m) }; return members
func (c *checker) fillsCache(f *ir.Func) bool {
	writes := func(n *ir.Node) bool { return n.IsCall() && summary.CallReaches(c.prog.Summary, n, ir.Writes) }
	isFill := func(n *ir.Node) bool {
		return (storesResultByKey(f, n) || c.copiesRowsToRedis(f, n)) && c.succeedsWithout(f, n)
	}
	return f.Any(writes) && !f.Any(func(n *ir.Node) bool { return writes(n) && !isFill(n) })
}

// copiesRowsToRedis reports whether write passes stored rows to Redis alone, and f returns stored rows.
func (c *checker) copiesRowsToRedis(f *ir.Func, write *ir.Node) bool {
	if c.writesOutsideRedis.At(ir.Call{Func: f, Node: write}) || !c.tracer.OfArgs(f, write).Has(ir.FromStored) {
		return false
	}
	for i, result := range f.ResultLineage {
		if i != f.ErrResult && c.tracer.Of(f, result).Has(ir.FromStored) {
			return f.Any(func(n *ir.Node) bool {
				return n.IsCall() && cfg.GraphOf(f).AlwaysPrecedes(n, write) && c.readsOutsideRedis.At(ir.Call{Func: f, Node: n})
			})
		}
	}
	return false
}

// outsideRedis returns a test for the calls that have an effect of the given kind on another store.
func outsideRedis(kind catalog.Kind) func(ir.Call) bool {
	return func(at ir.Call) bool {
		isRedis := at.Node.Entry != nil && at.Node.Entry.Broker == catalog.RedisBroker
		return !isRedis && check.HasEffect(kind)(at)
	}
}

// succeedsWithout reports whether f discards the error of n, or only logs it.
func (c *checker) succeedsWithout(f *ir.Func, n *ir.Node) bool {
	succeeds := func(m *ir.Node) bool { return m.Kind == ir.NodeReturn && !cfg.MayReturnError(f, m) }
	return n.ErrIgnored || !n.ErrEscapes && c.prog.Outcomes.FailureOf(f, n).LeadsTo(succeeds)
}

// storesResultByKey reports whether write is passed a result of f, and separately an input of
// the call that computes it. A constructor that saves a new entity passes only the entity.
func storesResultByKey(f *ir.Func, write *ir.Node) bool {
	for compute := range f.Calls() {
		if compute != write && returnsResultOf(f, compute) && write.UsesResultOf(compute) && passesInputOf(f, write, compute) {
			return true
		}
	}
	return false
}

// returnsResultOf reports whether a result of f, other than its error, comes from n.
func returnsResultOf(f *ir.Func, n *ir.Node) bool {
	isResult := func(r ir.LineageRef) bool { return r.Kind == ir.RefCall && r.Index == n.ID }
	for i, result := range f.ResultLineage {
		if i != f.ErrResult && result != nil && slices.ContainsFunc(result.Refs, isResult) {
			return true
		}
	}
	return false
}

// passesInputOf reports whether an argument of write is an input of compute, or a key that is
// made from one without the result.
func passesInputOf(f *ir.Func, write, compute *ir.Node) bool {
	return compute.UsesArgOf(write) || slices.ContainsFunc(write.DirectOrigins, func(o ir.Origin) bool {
		key := f.Node(o.Index)
		if o.Kind != ir.OriginCall || key == nil || key == compute { // no other call makes the argument
			return false
		}
		return key.SharesOrigin(compute) && !key.UsesResultOf(compute)
	})
}
