package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the values that are older than the open transactions. Such a value cannot hold
// one of them, whatever its type admits. The exception, a field that is reassigned, is in setters.go.

// knowsTxs reports whether age means anything in s: a transaction is open, or certainly none is.
func (w *Walker) knowsTxs(s *State) bool { return len(s.Txs) > 0 || w.seesAllTxs }

// withAge returns a, the value of v, refined by its age.
func (w *Walker) withAge(act *activation, s *State, v *ir.Value, a value) value {
	if !w.knowsTxs(s) || a.hasTx() || a.kind == session || isData(v) {
		return a
	}
	if a.from != older {
		w.aging = ageQuery{w: w, act: act, s: s, seen: w.aging.seen[:0], choices: w.aging.choices[:0], known: w.nested.ages}
		if !w.aging.decide(v) {
			return a
		}
	}
	a.from = older
	switch {
	case a.kind == param, a.kind == assumedPool:
		a.kind = pool
	case a.known():
	case v.Class == catalog.Tx, v.Kind == ir.ValueCtxValue && v.AdmitsTx():
		a.kind = nilHandle
	case v.Class == catalog.Either:
		a.kind = pool
	}
	return a
}

// isData reports whether v cannot hold a transaction.
func isData(v *ir.Value) bool {
	switch v.Kind {
	case ir.ValueConst, ir.ValueNil, ir.ValueSQL, ir.ValueFunc:
		return true
	case ir.ValueUnknown:
		return v.Class == "" && !isContext(v)
	}
	return v.Type == "string" || v.Type == "bool"
}

func isContext(v *ir.Value) bool { return v != nil && v.Type == "Context" }

// An ageQuery decides the age of one value.
type ageQuery struct {
	w   *Walker
	act *activation
	s   *State
	// seen holds the calls that have been visited. None has been found to be younger.
	seen []*ir.Node
	// choices does the same for the values that merge others, which many paths of an expression may share.
	choices []*ir.Value
	// known, if not nil, holds what earlier queries in the same state have found out about such values.
	known map[*ir.Value]bool
}

// decide is isOlder for the subject of the query. If that is older, so are all the values that it has visited.
func (q *ageQuery) decide(v *ir.Value) bool {
	isOlder := q.isOlder(v)
	if isOlder && q.known != nil {
		for _, choice := range q.choices {
			q.known[choice] = true
		}
	}
	return isOlder
}

// isOlderChoice is isOlder for one of several values.
func (q *ageQuery) isOlderChoice(v *ir.Value) bool {
	if isOlder, ok := q.known[v]; ok {
		return isOlder
	}
	if slices.Contains(q.choices, v) {
		return true
	}
	q.choices = append(q.choices, v)
	isOlder := len(v.Of) > 0 && q.areOlder(v.Of)
	if !isOlder && q.known != nil {
		q.known[v] = false
	}
	return isOlder
}

// isOlder reports whether v is made only of values that are older than the open transactions.
func (q *ageQuery) isOlder(v *ir.Value) bool {
	switch {
	case v == nil, v.Unit != nil:
		return false
	case isData(v):
		return true
	}
	switch v.Kind {
	case ir.ValueParam:
		return q.isOlderInput(v, q.act.params)
	case ir.ValueFree:
		return q.isOlderInput(v, q.act.free) && !q.w.setters().isUntrackedVariable(q.act.f, v)
	case ir.ValueGlobal:
		return !q.w.setters().isUntracked(v.Name) && !slices.ContainsFunc(q.s.Txs, Tx.adoptsHandles)
	case ir.ValueField:
		if v.Name == "<-" || v.IsElement() && v.AdmitsTx() { // the container may have been filled since
			return false
		}
		return !isData(v.Of[0]) && q.isOlder(v.Of[0]) && !q.w.setters().isUntrackedField(v)
	case ir.ValueCell, ir.ValueCtxValue:
		return !isData(v.Of[0]) && q.isOlder(v.Of[0])
	case ir.ValueChoice:
		return q.isOlderChoice(v)
	case ir.ValueStruct:
		return !q.w.setters().holders[v.Owner] && q.areOlder(v.Of) && !slices.ContainsFunc(q.act.params, value.isTxOption)
	case ir.ValueWithValue, ir.ValueClosure:
		return q.areOlder(v.Of)
	case ir.ValueCall:
		return q.isOlderResult(v)
	}
	return false
}

func (q *ageQuery) areOlder(list []*ir.Value) bool {
	for _, v := range list {
		if !q.isOlder(v) {
			return false
		}
	}
	return true
}

// adoptsHandles reports whether a handle that the path already had may belong to t.
func (t Tx) adoptsHandles() bool { return t.Outer || t.implicit && !t.inNewSession || t.onConn }

// isOlderInput is isOlder for a parameter or captured variable, given their values.
func (q *ageQuery) isOlderInput(v *ir.Value, inputs []value) bool {
	var a value
	if v.Index >= 0 && v.Index < len(inputs) {
		a = inputs[v.Index]
	}
	switch {
	case a.hasTx(), a.kind == session, v.Class == catalog.Tx:
		return false
	case q.act.entryTxs > 0:
		return a.from == older
	case q.w.seesAllTxs && isContext(v): // it would be known if it had a session
		return true
	}
	return !slices.ContainsFunc(q.s.Txs, Tx.adoptsHandles)
}

// isOlderResult is isOlder for the result of a call.
func (q *ageQuery) isOlderResult(v *ir.Value) bool {
	n := q.act.f.Node(v.Index)
	switch a := q.s.val(v.Index, v.Result); {
	case a.from == older:
		return true
	case n == nil, n.Dynamic != nil, a.hasTx(), a.kind == session:
		return false
	case slices.Contains(q.seen, n):
		return true
	}
	q.seen = append(q.seen, n)
	if len(n.Effects) > 0 {
		return n.Effects[0].Kind == catalog.Bind && q.isOlder(n.Effects[0].Handle)
	}
	callees := q.w.resolve(n)
	if len(callees) == 0 {
		return q.isOlderLibraryResult(v, n)
	}
	for _, callee := range callees {
		if !q.w.returnsInputs(callee, v.Result) {
			return false
		}
	}
	return q.areOlder(n.Args)
}

// isOlderLibraryResult is isOlder for the result v of n, whose callee is out of sight.
func (q *ageQuery) isOlderLibraryResult(v *ir.Value, n *ir.Node) bool {
	switch {
	case !slices.ContainsFunc(n.Args, isContext): // as in context.Background, Request.Context or gorm.Open
		return v.Class != catalog.Tx && n.Iface == "" && q.areOlder(n.Args)
	case isContext(v):
	case v.Class != catalog.Either, len(q.s.Txs) == 0: // the library may manage transactions of its own
		return false
	}
	for _, arg := range n.Args {
		if (isContext(arg) || arg.AdmitsTx()) && !q.isOlder(arg) {
			return false
		}
	}
	return true
}

// returnsInputs reports whether a result of f is as old as the arguments of f.
func (w *Walker) returnsInputs(f *ir.Func, result int) bool {
	if f == nil || result >= len(f.Returns) {
		return false
	}
	v := f.Returns[result]
	is, ok := w.derivedResults[v]
	if !ok {
		w.derivedResults[v] = false // for a recursive call
		q := ageQuery{w: w, act: &activation{f: f}, s: &State{}}
		is = q.isOlder(v)
		w.derivedResults[v] = is
	}
	return is
}

// aged marks the captured values of ts as older than the open transactions, and returns ts.
func aged(ts []target) []target {
	for i, t := range ts {
		free := make([]value, max(len(t.free), len(t.f.Free)))
		copy(free, t.free)
		for j, variable := range t.f.Free {
			if a := &free[j]; !a.hasTx() && a.kind != session && variable.Class != catalog.Tx {
				a.from = older
			}
		}
		ts[i].free = free
	}
	return ts
}

// agedLike returns ts, the targets of the function value fn, with the age of fn.
func (s *State) agedLike(fn value, ts []target) []target {
	if fn.from == older && len(s.Txs) > 0 {
		return aged(ts)
	}
	return ts
}
