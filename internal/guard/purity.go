package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// Idle reports whether what a call runs is known, all of it, and nothing of it lasts:
// the functions log, decode and look at things.
func (d *Dedupe) Idle(f *ir.Func, n *ir.Node) bool {
	runs := d.prog.Calls.RunsAny(f, n)
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(s string) bool { return !d.idle(s, idleDepth) })
}

// IdleFunc is the same of a function.
func (d *Dedupe) IdleFunc(symbol string) bool { return d.idle(symbol, idleDepth) }

const idleDepth = 5

func (d *Dedupe) idle(symbol string, depth int) bool {
	f := d.prog.IR.Funcs[symbol]
	if f == nil {
		return inert(symbol)
	}
	if depth == 0 || d.prog.Summary.Reach(symbol)&(ir.Writes|ir.Publishes|ir.Outboxes|ir.Outside|ir.Transacts) != 0 {
		return false
	}
	return !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && !d.idles(f, n, depth) })
}

// idles is the same of a node.
func (d *Dedupe) idles(f *ir.Func, n *ir.Node, depth int) bool {
	switch {
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeMap, n.Kind == ir.NodeKeep, n.Keyed != nil:
		return false
	case n.Kind > ir.NodeDefer, n.IsBuiltin():
		return true
	case len(n.Effects) > 0 || n.Entry != nil:
		return d.harmless(f, n)
	}
	if runs := d.prog.Calls.RunsAny(f, n); len(runs) > 0 {
		return !slices.ContainsFunc(runs, func(s string) bool { return !d.idle(s, depth-1) })
	}
	return n.Static != "" && inert(n.Static) || n.Iface == "error" || n.Iface != "" && inert(n.Iface+".")
}

// inert: a function of the standard library that changes nothing outside the process.
func inert(symbol string) bool {
	path := strings.TrimLeft(symbol, "(*")
	for _, prefix := range []string{"fmt.", "log.", "net/mail.", "net/url.", "path.", "html.", "text/", "unicode", "log/slog.", "errors.", "encoding/", "strings.", "strconv.", "bytes.", "time.", "context.", "slices.", "maps.", "sort.", "math", "regexp.", "sync.", "crypto/", "hash"} {
		if strings.HasPrefix(path, prefix) {
			return true
		}
	}
	return false
}

// Notes reports whether a call does nothing but note that the delivery was handled, in
// the store that its function has asked before, and nothing comes after it. Where the
// function does nothing else, what it stores is what the delivery is for.
func (d *Dedupe) Notes(f *ir.Func, n *ir.Node) bool {
	touches := slices.DeleteFunc(d.Touches(f, n), func(t Touch) bool { return t.Op == ir.Recalls })
	if len(touches) == 0 || d.goesOn(f, n.ID) || !slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool { return m != nil && m != n && d.mayWork(f, m) }) {
		return false
	}
	return slices.ContainsFunc(d.Gates(f), func(g Gate) bool {
		return g.Keyed && g.Node != n && g.Form != ir.AsksState && len(g.Lookups) > 0 && !slices.ContainsFunc(touches, func(t Touch) bool {
			return (t.Op != ir.Remembers && t.Op != ir.Claims) || !slices.ContainsFunc(g.Lookups, func(l Touch) bool { return l.Same(&t) })
		})
	})
}

// mayWork: a call changes something that lasts, or nobody knows: it is given the message
// and may fail.
func (d *Dedupe) mayWork(f *ir.Func, n *ir.Node) bool {
	if n.Kind > ir.NodeDefer {
		return false
	}
	unread := n.Entry == nil && len(n.Effects) == 0 && n.Static != "" && d.prog.IR.Funcs[n.Static] == nil && !inert(n.Static)
	return !d.harmless(f, n) || unread && n.ErrResult && handlers.HasMessage(n)
}

// Caches reports whether what a call runs brings a cache up to date: the first of its
// own calls is one of a cache. That may be lost.
func Caches(p *model.Program, f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(p.Calls.RunsAny(f, n), func(s string) bool {
		for _, m := range p.IR.Funcs[s].Nodes {
			if m != nil && m.Kind == ir.NodeCall && len(p.Calls.RunsAny(p.IR.Funcs[s], m)) > 0 {
				return slices.ContainsFunc(p.Calls.RunsAny(p.IR.Funcs[s], m), func(t string) bool {
					return strings.Contains(strings.ToLower(p.IR.Funcs[t].Name), "cache")
				})
			}
		}
		return false
	})
}
