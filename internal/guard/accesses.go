package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// Access is one store operation that a call performs, directly or through its
// callees.
type Access struct {
	Op ir.KeyOp
	// Names identifies the store by its tables, entities, map or cache.
	Names []string
	// External reports whether the store is other than the database, and Memory whether
	// it is in the process.
	External, Memory bool
	// Func and Node locate the library call. Effect is its database effect, if any.
	Func   *ir.Func
	Node   *ir.Node
	Effect *ir.Effect
}

// SameStore reports whether t and o access the same store.
func (t *Access) SameStore(o *Access) bool {
	if t.External != o.External {
		return false
	}
	return slices.ContainsFunc(t.Names, func(n string) bool { return slices.Contains(o.Names, n) })
}

// maxTouches bounds what is kept of one function.
const maxTouches = 60

// Accesses returns the store accesses of n and its callees.
func (d *Checks) Accesses(f *ir.Func, n *ir.Node) []Access {
	if n == nil {
		return nil
	}
	if n.KeyAccess != nil {
		return []Access{KeyValueAccess(f, n)}
	}
	var out []Access
	for i := range n.Effects {
		if t, ok := TableAccess(f, n, &n.Effects[i]); ok {
			out = append(out, t)
		}
	}
	for _, s := range d.prog.Calls.PossibleCallees(f, n) {
		out = append(out, d.funcAccesses(s)...)
	}
	if n.Entry != nil {
		for _, a := range n.Args { // functions that a library runs
			for _, s := range d.prog.Calls.DirectFuncs(a, f.Symbol) {
				out = append(out, d.funcAccesses(s)...)
			}
		}
	}
	if len(n.Effects) == 0 && n.Iface != "" {
		if t := d.prog.Calls.Resolve(n); t.Entry != nil {
			out = append(out, d.libraryAccesses(f, n, t.Entry)...)
		}
	}
	return uniqueAccesses(out)
}

// uniqueAccesses removes accesses that were reached through more than one call
// chain.
func uniqueAccesses(ts []Access) []Access {
	var out []Access
	seen := map[*ir.Node]int{}
	for _, t := range ts {
		if i, ok := seen[t.Node]; ok && out[i].Effect == t.Effect || len(out) == maxTouches {
			continue
		}
		seen[t.Node] = len(out)
		out = append(out, t)
	}
	return out
}

// libraryAccesses returns the accesses of library method e, called through an
// interface of the module.
func (d *Checks) libraryAccesses(f *ir.Func, n *ir.Node, e *catalog.Entry) []Access {
	if op := lower.KeyOpOf(e.Kind); op != 0 {
		return []Access{{Op: op, Names: []string{e.Library}, External: true, Memory: e.Broker == "memory", Func: f, Node: n}}
	}
	if x := summary.EffectAs(n, e, f); x != nil {
		if t, ok := TableAccess(f, n, x); ok {
			return []Access{t}
		}
	}
	return nil
}

// funcAccesses returns the store accesses of a function. Recursive calls contribute
// none.
func (d *Checks) funcAccesses(symbol string) []Access {
	if got, ok := d.accessMemo[symbol]; ok {
		return got
	}
	f := d.prog.IR.Funcs[symbol]
	if f == nil || f.Test || d.busy[symbol] {
		return nil
	}
	d.busy[symbol] = true
	var out []Access
	for _, n := range f.Nodes {
		if n != nil && len(out) < maxTouches && (n.Kind <= ir.NodeDefer || n.Kind == ir.NodeMap) {
			out = append(out, d.Accesses(f, n)...)
		}
	}
	delete(d.busy, symbol)
	out = uniqueAccesses(out)
	d.accessMemo[symbol] = out
	return out
}

// KeyValueAccess returns the access that n makes to a map, cache or key-value
// store.
func KeyValueAccess(f *ir.Func, n *ir.Node) Access {
	k := n.KeyAccess
	return Access{Op: k.Op, Names: []string{k.Store}, External: true, Memory: k.Memory, Func: f, Node: n}
}

// TableAccess returns the table access of e, if any. A read is a lookup, and an
// insert is a claim.
func TableAccess(f *ir.Func, n *ir.Node, e *ir.Effect) (Access, bool) {
	t := Access{Names: e.TableNames(), Func: f, Node: n, Effect: e}
	switch e.Kind {
	case catalog.Read:
		t.Op = ir.KeyGet
	case catalog.Write:
		switch e.Op {
		case catalog.Insert:
			t.Op = ir.KeySetIfAbsent
		case catalog.Upsert:
			t.Op = ir.KeySet
			if IsClaimingInsert(e) {
				t.Op = ir.KeySetIfAbsent
			}
		case catalog.Delete:
			t.Op = ir.KeyDelete
		case catalog.Index: // a search engine's copy says nothing of what was handled
			return t, false
		default:
			t.Op = ir.KeySet
			if IsStateTransition(e) {
				t.Op = ir.KeySetIfAbsent
			}
		}
	default:
		return t, false
	}
	if len(t.Names) == 0 { // the type that hides it stands for the table
		t.Names = []string{receiverOrPackage(f)}
	}
	return t, true
}

// receiverOrPackage returns the receiver type of f, or its package if it is not a
// method.
func receiverOrPackage(f *ir.Func) string {
	if t := summary.ReceiverOfSymbol(f.Symbol); t != "" {
		return t
	}
	return f.Package
}
