package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// IsEffectFreeCall reports whether n is resolved and its callees only read, decode
// or log.
func (d *Checks) IsEffectFreeCall(f *ir.Func, n *ir.Node) bool {
	runs := d.prog.Calls.PossibleCallees(f, n)
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(s string) bool { return !d.effectFree(s, idleDepth) })
}

// IsEffectFreeFunc reports whether a function and all its callees are known to have
// no durable effect.
func (d *Checks) IsEffectFreeFunc(symbol string) bool { return d.effectFree(symbol, idleDepth) }

const idleDepth = 5

func (d *Checks) effectFree(symbol string, depth int) bool {
	f := d.prog.IR.Funcs[symbol]
	if f == nil {
		return isInertStdlib(symbol)
	}
	if depth == 0 || d.prog.Summary.Reach(symbol)&(ir.Writes|ir.Publishes|ir.WritesOutbox|ir.CallsExternal|ir.Transacts) != 0 {
		return false
	}
	return !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && !d.effectFreeNode(f, n, depth) })
}

func (d *Checks) effectFreeNode(f *ir.Func, n *ir.Node, depth int) bool {
	switch {
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeMap, n.Kind == ir.NodeBuffer, n.KeyAccess != nil:
		return false
	case n.Kind > ir.NodeDefer, n.IsBuiltin():
		return true
	case len(n.Effects) > 0 || n.Entry != nil:
		return d.isReadOnly(f, n)
	}
	if runs := d.prog.Calls.PossibleCallees(f, n); len(runs) > 0 {
		return !slices.ContainsFunc(runs, func(s string) bool { return !d.effectFree(s, depth-1) })
	}
	return n.Static != "" && isInertStdlib(n.Static) || n.Iface == "error" || n.Iface != "" && isInertStdlib(n.Iface+".")
}

// isInertStdlib reports whether symbol is in a standard library package that has no
// durable effects.
func isInertStdlib(symbol string) bool {
	path := strings.TrimLeft(symbol, "(*")
	for _, prefix := range []string{"fmt.", "log.", "net/mail.", "net/url.", "path.", "html.", "text/", "unicode", "log/slog.", "errors.", "encoding/", "strings.", "strconv.", "bytes.", "time.", "context.", "slices.", "maps.", "sort.", "math", "regexp.", "sync.", "crypto/", "hash"} {
		if strings.HasPrefix(path, prefix) {
			return true
		}
	}
	return false
}

// OnlyMarksProcessed reports whether n only records the delivery in the store that
// a duplicate check of f reads, and no effect follows. It returns false if f does
// no other work, since the record is then the work itself.
func (d *Checks) OnlyMarksProcessed(f *ir.Func, n *ir.Node) bool {
	touches := slices.DeleteFunc(d.Accesses(f, n), func(t Access) bool { return t.Op == ir.KeyGet })
	if len(touches) == 0 || d.effectFollows(f, n.ID) || !slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool { return m != nil && m != n && d.mayDoWork(f, m) }) {
		return false
	}
	return slices.ContainsFunc(d.In(f), func(g Check) bool {
		return g.Keyed && g.Node != n && g.Form != ir.TestsState && len(g.Lookups) > 0 && !slices.ContainsFunc(touches, func(t Access) bool {
			return (t.Op != ir.KeySet && t.Op != ir.KeySetIfAbsent) || !slices.ContainsFunc(g.Lookups, func(l Access) bool { return l.SameStore(&t) })
		})
	})
}

// mayDoWork reports whether n has a durable effect, or is an unanalyzed call that
// takes the message and may fail.
func (d *Checks) mayDoWork(f *ir.Func, n *ir.Node) bool {
	if n.Kind > ir.NodeDefer {
		return false
	}
	unread := n.Entry == nil && len(n.Effects) == 0 && n.Static != "" && d.prog.IR.Funcs[n.Static] == nil && !isInertStdlib(n.Static)
	return !d.isReadOnly(f, n) || unread && n.ErrResult && handlers.HasMessageArg(n)
}

// UpdatesCache reports whether the first resolved call in a callee of n has a
// cache-like name. Losing such an update is harmless.
func UpdatesCache(p *model.Program, f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(p.Calls.PossibleCallees(f, n), func(s string) bool {
		for _, m := range p.IR.Funcs[s].Nodes {
			if m != nil && m.Kind == ir.NodeCall && len(p.Calls.PossibleCallees(p.IR.Funcs[s], m)) > 0 {
				return slices.ContainsFunc(p.Calls.PossibleCallees(p.IR.Funcs[s], m), func(t string) bool {
					return strings.Contains(strings.ToLower(p.IR.Funcs[t].Name), "cache")
				})
			}
		}
		return false
	})
}
