package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the steps of a delivery that are of some kind, such as the reads of one table.
//
// The guards ask that for each write, each of its chains and each value that a branch tests, and most
// of a large service lies below each chain. So the answers are put together from parts that do not
// depend on the chain, and each part is computed once for a kind: whether an access is of that kind,
// which calls of a function lead to one, and the steps below and beside one call. A further question
// then costs only the length of its chain and of its answer.

// A stepIndex holds the steps of one kind that have been looked for so far. Those below or beside a
// call begin in the function of that call.
type stepIndex struct {
	// selects reports whether a call is such a step, or leads to one.
	selects       func(*ir.Func, *ir.Node) bool
	selected      memo.Map[*ir.Func, []*ir.Node]
	below, beside memo.Map[ir.Call, []step]
}

// A stepKind identifies the steps that a question is about. It must hold all that their test depends on.
type stepKind struct {
	class     stepClass
	statement *sqltext.Statement
	table     ir.TableID
	// hints holds the other guesses at that table, joined.
	hints, column string
}

type stepClass uint8

const (
	changeSteps         stepClass = iota // any access but a lookup
	databaseSteps                        // any statement on a database
	countedUpdateSteps                   // conditional updates whose result is used
	querySteps                           // lookups that may be the statement, or be in the table
	statementSteps                       // runs of exactly the statement
	tableLookupSteps                     // lookups in the table
	tableUpdateSteps                     // updates of the table
	tableChangeSteps                     // any change of the table
	columnChangeSteps                    // changes that a query of the column may see
	otherIncrementSteps                  // increments in other tables
)

// onTableOf returns the kind of the steps of class c for the table of e.
func (c stepClass) onTableOf(e *ir.Effect) stepKind {
	return stepKind{class: c, table: e.TableID(), hints: strings.Join(append([]string{e.Table}, e.Hints...), "\x00")}
}

// indexed returns the index of the store accesses of a kind, which are those that satisfy match.
func (cd *code) indexed(kind stepKind, match func(Access) bool) *stepIndex {
	return memo.Get(&cd.stepIndexes, kind, func(stepKind) *stepIndex { return cd.accessing(match) })
}

// accessing returns a new index of the store accesses that satisfy match. It suits a question about
// one function. One about a chain should use [code.indexed].
func (cd *code) accessing(match func(Access) bool) *stepIndex {
	// The list of a call repeats those of all its callees, and the callers of a function share its list.
	var accesses []lazy[bool] // by their number
	var lists memo.Map[**Access, bool]
	matches := func(x *Access) bool {
		cd.work++
		if missing := x.number + 1 - len(accesses); missing > 0 {
			accesses = append(accesses, make([]lazy[bool], missing)...)
		}
		return accesses[x.number].get(func() bool { return match(*x) })
	}
	return &stepIndex{selects: func(f *ir.Func, n *ir.Node) bool {
		const short = 16 // up to this length, a list is read faster than it is looked up
		list := cd.checks.callAccesses(f, n)
		if len(list) <= short {
			return slices.ContainsFunc(list, matches)
		}
		return memo.Get(&lists, &list[0], func(**Access) bool { return slices.ContainsFunc(list, matches) })
	}}
}

// stepsBelow returns the steps of ix that the last call of path makes.
func (cd *code) stepsBelow(path []ir.Call, ix *stepIndex) []step {
	last := len(path) - 1
	return cd.appendSteps(nil, path[:last], cd.stepsOfCall(path[last], ix))
}

// stepsWith returns the steps of ix that may run in one delivery with the last call of chain,
// including that call.
func (cd *code) stepsWith(chain *paths.Chain, ix *stepIndex) []step {
	found := cd.stepsBelow(chain.Path, ix)
	for _, path := range cd.withMiddleware(chain) {
		last := len(path) - 1
		found = cd.appendSteps(found, path[:last], cd.stepsBeside(path[last], ix))
	}
	return found
}

// appendSteps appends each of the steps to out, as reached through the given callers.
func (cd *code) appendSteps(out []step, callers []ir.Call, steps []step) []step {
	cd.work += 1 + len(steps)
	for _, s := range steps {
		out = append(out, slices.Clip(slices.Concat(step(callers), s)))
	}
	return out
}

// stepsBeside returns the steps of the calls that may run before or after at, in its function.
func (cd *code) stepsBeside(at ir.Call, ix *stepIndex) []step {
	return memo.Get(&ix.beside, at, func(ir.Call) (found []step) {
		g := cfg.GraphOf(at.Func)
		for n := range at.Func.Calls() {
			cd.work++
			if n != at.Node && ix.selects(at.Func, n) && (g.Precedes(n, at.Node) || g.Precedes(at.Node, n)) {
				found = append(found, cd.stepsOfCall(ir.Call{Func: at.Func, Node: n}, ix)...)
			}
		}
		return found
	})
}

// stepsOfCall returns the steps that begin with root. It enters each function once, and only through selected calls.
func (cd *code) stepsOfCall(root ir.Call, ix *stepIndex) []step {
	if !ix.selects(root.Func, root.Node) {
		return nil
	}
	return memo.Get(&ix.below, root, func(ir.Call) (found []step) {
		seen := map[*ir.Func]bool{}
		var visit func(s step)
		visit = func(s step) {
			at, isLast := s[len(s)-1], true
			for _, g := range cd.Callees(at.Func, at.Node) {
				if seen[g] {
					isLast = false
					continue
				}
				for _, n := range cd.selectedIn(g, ix) {
					cd.work++
					seen[g], isLast = true, false
					if !callsParameter(n) { // a callback is entered where it is passed
						visit(append(s, ir.Call{Func: g, Node: n}))
					}
				}
			}
			if isLast {
				found = append(found, slices.Clone(s))
			}
		}
		visit(step{root})
		return found
	})
}

// selectedIn returns the calls and map accesses of f that ix selects.
func (cd *code) selectedIn(f *ir.Func, ix *stepIndex) []*ir.Node {
	return memo.Get(&ix.selected, f, func(f *ir.Func) (nodes []*ir.Node) {
		for n := range f.All() {
			cd.work++
			if (n.IsCall() || n.Kind == ir.NodeMap) && ix.selects(f, n) {
				nodes = append(nodes, n)
			}
		}
		return nodes
	})
}

// Work counts the calls and accesses that the searches for steps have examined, and the steps that they have returned.
func (cd *code) Work() int { return cd.work }
