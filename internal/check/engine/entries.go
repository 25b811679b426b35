package engine

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file finds the entry points from which a function is run.

// UsesOf returns the calls of f. A closure is also used by the function that creates it, with a nil Node.
// A helper that is given the closure does not count, since it would lead to every other user of that helper.
func (p *Result) UsesOf(f *ir.Func) (uses []ir.Call) {
	for _, call := range p.Calls.Edges().Callers[f] {
		if f.Parent == "" || !call.Node.CallsParameter() {
			uses = append(uses, call)
		}
	}
	if parent := p.IR.Funcs[f.Parent]; parent != nil {
		uses = append(uses, ir.Call{Func: parent})
	}
	return uses
}

// An Ascent holds the functions between one function, its goal, and the nearest entry points above it.
type Ascent struct {
	// Entries are handlers, endpoints, and functions that nothing calls. The goal may be its own entry.
	Entries []*ir.Func
	// next holds the first step of a shortest way from each function to the goal.
	next map[*ir.Func]descent
}

type descent struct {
	call *ir.Node
	to   *ir.Func
}

// Ascend searches backwards from goal, breadth first.
func (p *Result) Ascend(goal *ir.Func) Ascent {
	a := Ascent{next: map[*ir.Func]descent{goal: {}}}
	for queue := []*ir.Func{goal}; len(queue) > 0; queue = queue[1:] {
		f := queue[0]
		isWrapper := f.Synthetic && f != goal
		if !isWrapper && (p.IsEntry(f) || len(p.SourceUsersOf(f)) == 0) {
			a.Entries = append(a.Entries, f)
			continue
		}
		for _, use := range p.UsesOf(f) {
			if !a.Has(use.Func) {
				a.next[use.Func], queue = descent{use.Node, f}, append(queue, use.Func)
			}
		}
	}
	return a
}

// SourceUsersOf returns the functions of [Result.UsesOf], but looks through synthetic wrappers.
func (p *Result) SourceUsersOf(f *ir.Func) (users []*ir.Func) {
	for used, i := []*ir.Func{f}, 0; i < len(used); i++ {
		for _, use := range p.UsesOf(used[i]) {
			if !use.Func.Synthetic {
				users = append(users, use.Func)
			} else if !slices.Contains(used, use.Func) {
				used = append(used, use.Func)
			}
		}
	}
	return users
}

// Has reports whether f leads to the goal without passing another entry point.
func (a Ascent) Has(f *ir.Func) bool {
	_, ok := a.next[f]
	return ok
}

// PathFrom returns the calls that lead from f to the goal. It returns false if a function on the
// way only creates the next one.
func (a Ascent) PathFrom(f *ir.Func) (path []ir.Call, ok bool) {
	for ; a.next[f].to != nil; f = a.next[f].to {
		if a.next[f].call == nil {
			return nil, false
		}
		path = append(path, ir.Call{Func: f, Node: a.next[f].call})
	}
	return path, true
}

// EntryName returns the qualified name of f. A closure has that of its declared function and "$",
// without its number, which any other closure may change.
func EntryName(f *ir.Func) string {
	name := f.Package + "." + ir.DeclaredName(f.Name)
	if f.Parent != "" {
		return name + "$"
	}
	return name
}
