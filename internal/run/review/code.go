package review

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the calls of the program behind the positions of a site.

// code indexes the source functions of a program by position.
type code struct {
	*engine.Result
	tracer *valueflow.Tracer
	byFile map[string][]*ir.Func
	// calls is filled for one file at a time, on first use.
	calls map[string]map[token.Position][]ir.Call
}

func newCode(p *engine.Result) *code {
	c := &code{p, valueflow.NewTracer(p.Values), map[string][]*ir.Func{}, map[string]map[token.Position][]ir.Call{}}
	for f := range p.IR.All() {
		if !f.Synthetic {
			file := f.Pos.Start().Filename
			c.byFile[file] = append(c.byFile[file], f)
		}
	}
	return c
}

// callsAt returns the calls that start at pos. The calls of a chain such as a.B().C()
// and the instances of a generic function may share a position.
func (c *code) callsAt(pos token.Position) []ir.Call {
	index, ok := c.calls[pos.Filename]
	if !ok {
		index = map[token.Position][]ir.Call{}
		for _, f := range c.byFile[pos.Filename] {
			for n := range f.All() {
				index[n.Pos.Start()] = append(index[n.Pos.Start()], ir.Call{Func: f, Node: n})
			}
		}
		c.calls[pos.Filename] = index
	}
	return index[pos]
}

// functionOf returns the function that contains s, or nil.
func (c *code) functionOf(s *verdict.Result) *ir.Func {
	for _, f := range c.byFile[s.Site.Filename] {
		if f.Name == s.Function && f.Package == s.Package {
			return f
		}
	}
	return nil
}

// A path is a call chain that ends in a call with effects.
type path []ir.Call

func (p path) last() ir.Call { return p[len(p)-1] }

// pathsOf returns a path to each call with effects that s is about.
func (c *code) pathsOf(s *verdict.Result) []path {
	calls := slices.Concat(slicex.Map(s.Calls, c.callsAt)...)
	var out []path
	for i, call := range calls {
		if hasEffects(call.Node) {
			out = append(out, c.callersAmong(calls[:i], call))
		}
	}
	if len(s.Calls) > 0 {
		return out
	}
	// The site has no chain of its own: it is a lone call, or the declaration of a handler.
	if at := c.callsAt(s.Site); len(at) > 0 {
		return c.pathsFrom(at)
	}
	if f := c.functionOf(s); f != nil {
		return c.pathsFrom(f.CallSites())
	}
	return nil
}

func hasEffects(n *ir.Node) bool { return len(n.Effects) > 0 || n.KeyAccess != nil }

// callersAmong rebuilds the chain to call from earlier, in which callers precede callees.
func (c *code) callersAmong(earlier []ir.Call, call ir.Call) path {
	p := path{call}
	for _, caller := range slices.Backward(earlier) {
		if slices.Contains(c.Calls.PossibleCallees(caller.Func, caller.Node), p[0].Func.Symbol) {
			p = slices.Insert(p, 0, caller)
		}
	}
	return p
}

// pathsFrom returns the paths that start at one of the calls. It visits the nearest functions first.
func (c *code) pathsFrom(calls []ir.Call) []path {
	var queue, out []path
	for _, call := range calls {
		queue = append(queue, path{call})
	}
	seen := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		p, at := queue[0], queue[0].last()
		if hasEffects(at.Node) {
			out = append(out, p)
			continue
		}
		for _, symbol := range c.Calls.PossibleCallees(at.Func, at.Node) {
			f := c.IR.Funcs[symbol]
			leadsToEffect := f != nil && c.Summary.Reach(symbol) != 0
			if !leadsToEffect || seen[symbol] || len(seen) == limit.ReviewCallees.Max() {
				continue
			}
			seen[symbol] = true
			for _, next := range f.CallSites() {
				queue = append(queue, append(slices.Clip(p), next))
			}
		}
	}
	return out
}

// evidencePaths returns the paths that start at the evidence of s, such as a suspected guard.
func (c *code) evidencePaths(s *verdict.Result) []path {
	var calls []ir.Call
	for _, why := range s.Reasons {
		if why.Pos.IsValid() && why.Pos != s.Site {
			calls = append(calls, c.callsAt(why.Pos)...)
		}
	}
	return c.pathsFrom(calls)
}
