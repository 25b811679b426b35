package facts

import (
	"errors"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file lists the steps that a handler takes for one message, relative to one of its calls.
// For the call of save:
//
//	order := load(id) // beforeCall, as is each operation inside load
//	save(order)       // inCall, as is each operation inside save
//	notify(order)     // afterCall
//
// Fixes use the steps to decide what a retry would repeat, and what an early return would skip.

// An attempt is one run of a handler: the chain from it to a call that may fail, and the steps around that call.
type attempt struct {
	paths.Chain
	steps []step
}

// A step is an operation of an attempt, with the calls that lead to it from the handler.
type step struct {
	ir.Call
	path  []ir.Call
	phase phase
}

// A phase says when a step runs, relative to the call of its attempt. In a loop, it describes a single
// round; see [attempt.sharesItemLoop].
type phase uint8

const (
	beforeCall phase = iota
	inCall
	afterCall
)

// precedes reports whether x may run before y.
func (x step) precedes(y step) bool {
	i, forks := ir.CommonPrefix(x.path, y.path)
	return forks && cfg.GraphOf(x.path[i].Func).Precedes(x.path[i].Node, y.path[i].Node)
}

// chainOf returns the chain from the handler of a to one of its steps.
func (a attempt) chainOf(st step) *paths.Chain {
	return &paths.Chain{Handler: a.Handler, Path: st.path, Tracer: a.Tracer}
}

// sharesItemLoop reports whether the step at path is in a loop that may run the attempt's call several
// times for one message. The step may then have run before that call fails, whatever its phase:
//
//	for _, item := range m.Items { save(item); count(item) }
func (a attempt) sharesItemLoop(path []ir.Call) bool {
	for level, at := range a.Path {
		if block := at.Func.BlockOf(at.Node); block >= 0 {
			for _, head := range at.Func.Blocks[block].Loops {
				if l := (irLoop{f: at.Func, head: head}); l.contains(path[level].Node) && !a.isMessageLoop(l) {
					return true
				}
			}
		}
		if path[level] != at { // the paths have forked
			break
		}
	}
	return false
}

// isMessageLoop reports whether l receives or acknowledges a message. Such a loop is assumed to handle
// another message in each round.
func (a attempt) isMessageLoop(l irLoop) bool {
	isInside := func(c ir.Call) bool { return l.contains(c.Node) }
	acks := func(st step) bool {
		return check.HasEffect(catalog.Ack)(st.Call) && slices.ContainsFunc(st.path, isInside)
	}
	return l.contains(a.Handler.Loop) || slices.ContainsFunc(a.steps, acks)
}

// An irLoop is the loop of f that starts at the block head.
type irLoop struct {
	f    *ir.Func
	head int
}

// contains reports whether n, which may be nil, is an operation of l.
func (l irLoop) contains(n *ir.Node) bool {
	block := l.f.BlockOf(n)
	return block >= 0 && cfg.InLoop(l.f, block, l.head)
}

// attemptsAt returns an attempt for each chain to the call at s.
func (p *Program) attemptsAt(s *edit.Site) (list []attempt, err error) {
	chains, err := p.chainsTo(s)
	if err != nil {
		return nil, err
	}
	for _, chain := range chains {
		w := p.newStepWalker()
		w.visitAround(chain)
		if w.entered > limit.FixCallees.Max() {
			return nil, errors.New("the handler is too large for the fix to verify that a retry is harmless")
		}
		list = append(list, attempt{Chain: chain, steps: w.steps})
	}
	return list, nil
}

// A stepWalker collects steps by a depth-first walk into callees.
//
// It enters a function with effects once for each path to it, since the verdicts of the rules depend on
// the path. That may take exponential time, so it stops entering functions at [limit.FixCallees].
// A function without effects is called inert. It matters only for what it does to memory.
type stepWalker struct {
	*Program
	steps []step
	// entered counts the visits of functions. If it exceeds the limit, steps may be incomplete.
	entered int
	// inert holds the inert functions that the walk has entered.
	inert map[phasedFunc]bool
}

func (p *Program) newStepWalker() *stepWalker {
	return &stepWalker{Program: p, inert: map[phasedFunc]bool{}}
}

// A phasedFunc is a function with the phase in which it is called.
type phasedFunc struct {
	f    *ir.Func
	when phase
}

// visitAround visits the last call of a chain, and what may run before or after it.
func (w *stepWalker) visitAround(chain paths.Chain) {
	for level, at := range chain.Path {
		graph := cfg.GraphOf(at.Func)
		for n := range at.Func.All() {
			path := append(slices.Clone(chain.Path[:level]), ir.Call{Func: at.Func, Node: n})
			receive := chain.Handler.Loop
			hasReceive := level == 0 && receive != nil
			switch {
			case n == at.Node && level == len(chain.Path)-1:
				w.visit(path, inCall)
			case n == at.Node: // the next level covers the callee
			case hasReceive && !graph.Precedes(receive, n): // n sets up the consumer
			case hasReceive && receive.InLoop && !n.InLoop: // n shuts it down
			case graph.Precedes(n, at.Node):
				w.visit(path, beforeCall)
			case graph.Precedes(at.Node, n):
				w.visit(path, afterCall)
			}
		}
	}
}

// visit adds the last operation of path as a step, followed by the operations of its callees.
func (w *stepWalker) visit(path []ir.Call, when phase) {
	at := path[len(path)-1]
	w.steps = append(w.steps, step{Call: at, path: path, phase: when})
	for _, f := range w.calleesAndCallbacks(path) {
		callee := phasedFunc{f: f, when: when}
		isInert := w.prog.Summary.Reach(f.Symbol) == 0
		switch {
		case paths.OnPath(path, f): // recursion
			continue
		case w.isDetour(path, f):
			continue
		case isInert && !w.prog.IR.Own[f.Package]: // a helper of a library
			continue
		case isInert && when != inCall && w.inert[callee]: // its steps are listed already
			continue
		case w.entered > limit.FixCallees.Max():
			continue
		}
		// The first visit of an inert function is free, since the size of the program bounds their number.
		if !isInert || w.inert[callee] {
			w.entered++
		}
		w.inert[callee] = isInert
		for n := range f.All() {
			w.visit(append(slices.Clip(path), ir.Call{Func: f, Node: n}), when)
		}
	}
}
