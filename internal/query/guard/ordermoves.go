package guard

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file checks the moves between states that guards allow. They order messages only if none leads
// back: a row that has returned to a state admits the late message that once took it out of that state.

// moves lists, for each state, those that may replace it.
type moves map[string][]string

func (m moves) add(from, to string) {
	if from != to {
		m[from] = append(m[from], to)
	}
}

func (m moves) leads(from, to string) bool {
	return cfg.Reaches(func(s string) bool { return s == to }, func(s string) []string { return m[s] }, m[from]...)
}

// checkMoves checks those of the moves that set may make.
func (q *orderingQuery) checkMoves(set *valueflow.Assignment, m moves) Ordering {
	declared := q.declared.Column(set.Name)
	found := unreadComparison(set.Name) // unless some move lets the write run
	for _, from := range slices.Sorted(maps.Keys(m)) {
		for _, to := range m[from] {
			goesBack := usuallyFollows(from, to) || m.leads(to, from)
			if declared.HasStates() {
				goesBack = slices.Contains(declared.Protected(to), from)
			}
			switch {
			case set.From == ir.FromConst && !slices.Contains(set.Consts, to):
			case goesBack:
				return Ordering{Reason: verdict.PossibleGuard.With("it lets " + to + " replace " + from)}
			default:
				found = provenComparison(set.Name)
			}
		}
	}
	return found
}

// movesOf reads entries as a table of the next states.
func movesOf(entries []outcome.Entry) moves {
	m := moves{}
	for _, e := range entries {
		for _, to := range e.Members {
			m.add(e.Key, to)
		}
	}
	return m
}

// listedMoves returns the moves in a map from which the condition c takes the previous states:
//
//	db.Exec(`UPDATE orders SET status = $2 WHERE id = $1 AND status = ANY($3)`, id, status, previous[status])
func (q *orderingQuery) listedMoves(c store.Condition) moves {
	m := moves{}
	if c.Value == nil || excludes(c) || len(c.Consts) == 1 {
		return m
	}
	listed := q.chain.Consts(c.Value)
	for _, at := range q.chain.Path {
		for _, e := range q.finder.prog.Outcomes.Entries(at.Func) {
			for _, from := range e.Members {
				if len(listed) == 0 || slices.Contains(listed, from) {
					m.add(from, e.Key)
				}
			}
		}
	}
	return m
}

// checkDelegated checks a decision on the stored state r that a map or a helper makes. It reports false for any other.
func (c *orderedCall) checkDelegated(d cfg.Decision, r valueflow.Read, set *valueflow.Assignment) (Ordering, bool) {
	tests := c.finder.TestsOf(c.Func, d)
	call := c.Func.CallOf(d.If.Key)
	isMembership := call != nil && catalog.MembershipTests.Has(call.Static)
	// A helper can be evaluated only if it has a body and does not access a store.
	isHelper := call != nil && !isMembership && c.finder.prog.IR.Funcs[call.Static] != nil && len(c.finder.checks.callAccesses(c.Func, call)) == 0
	needsYes := d.If.OnTrue == (d.Side == 0)
	if d.If.TestsError() {
		needsYes = !d.RequiresError()
	}
	if !isHelper {
		tests = tests[:1]
	}
	if i := slices.IndexFunc(tests, func(t Test) bool { return t.LookupKey != nil }); i >= 0 {
		return c.checkEntries(set, c.finder.prog.Outcomes.Entries(tests[i].Func), needsYes), true
	}
	if isMembership {
		var listed []string
		for _, arg := range call.ArgLineage {
			if c.upper.Sources(arg) == ir.FromConst {
				listed = append(listed, c.upper.Consts(arg)...)
			}
		}
		return c.checkListed(set, listed, needsYes), true
	}
	if !isHelper {
		return Ordering{}, false
	}
	return c.checkHelper(call, r, set, needsYes, c.statesIn(call, tests)), true
}

// checkEntries checks a map that must have the stored state, or must not.
func (q *orderingQuery) checkEntries(set *valueflow.Assignment, entries []outcome.Entry, needsEntry bool) Ordering {
	switch m := movesOf(entries); {
	case len(m) > 0 && !needsEntry:
		return unreadComparison(set.Name)
	case len(m) > 0:
		return q.checkMoves(set, m)
	}
	return q.checkListed(set, slicex.Map(entries, func(e outcome.Entry) string { return e.Key }), needsEntry)
}

// checkListed checks a guard that admits the listed states, or else all others.
func (q *orderingQuery) checkListed(set *valueflow.Assignment, listed []string, admits bool) Ordering {
	if len(listed) == 0 {
		return unreadComparison(set.Name)
	}
	var states stateTests
	states.add(listed, !admits)
	return q.checkStates(set, states)
}

// rankedMoves returns the moves to a higher rank, if d looks the ranks of states up in a map.
func (c *orderedCall) rankedMoves(d cfg.Decision) moves {
	m := moves{}
	for _, t := range c.finder.TestsOf(c.Func, d) {
		if t.Order == nil || t.LookupKey == nil {
			continue
		}
		ranks := c.finder.prog.Outcomes.Entries(t.Func)
		for _, from := range ranks {
			for _, to := range ranks {
				if from.Number < to.Number {
					m.add(from.Key, to.Key)
				}
			}
		}
	}
	return m
}

// statesIn returns the constants that may be states in the helper of call, which makes the tests.
func (c *orderedCall) statesIn(call *ir.Node, tests []Test) []string {
	states := outcome.Texts(c.finder.prog.IR.Funcs[call.Static])
	for _, t := range tests[1:] {
		states = append(states, t.Consts...)
	}
	isSentence := func(text string) bool { return strings.Contains(text, " ") }
	return slices.Compact(slices.Sorted(slices.Values(slices.DeleteFunc(states, isSentence))))
}

// checkHelper evaluates a call such as isFinal(stored) or canMove(stored, next) for the given states.
func (c *orderedCall) checkHelper(call *ir.Node, r valueflow.Read, set *valueflow.Assignment, needsYes bool, states []string) Ordering {
	stored, next := -1, -1
	for i, arg := range call.ArgLineage {
		switch from := c.upper.Sources(arg); {
		case from.Has(ir.FromStored) && stored < 0:
			stored = i
		case from.Has(ir.FromMessage), from == ir.FromConst:
			next = i
		}
	}
	if stored < 0 || len(states) == 0 {
		return unreadComparison(set.Name)
	}
	mayPass := func(from, to string) bool {
		given := []outcome.Given{{Param: stored, Field: r.Field, Value: from}}
		if next >= 0 {
			given = append(given, outcome.Given{Param: next, Field: r.Field, Value: to})
		}
		answer := c.finder.prog.Outcomes.Accepts(ir.Call{Func: c.Func, Node: call}, given...)
		return answer == ir.Unknown || (answer == ir.Yes) == needsYes
	}
	if next >= 0 && len(set.Consts) != 1 {
		m := moves{}
		for _, from := range states {
			for _, to := range slices.Concat(states, set.Consts) {
				if mayPass(from, to) {
					m.add(from, to)
				}
			}
		}
		return c.checkMoves(set, m)
	}
	// The helper names either the states that pass or those that do not. Its answer for any other state shows which.
	const otherState = "-1" // valid as a string and as an integer
	to := strings.Join(set.Consts, "")
	othersPass := mayPass(otherState, to)
	named := slices.DeleteFunc(states, func(from string) bool { return mayPass(from, to) == othersPass })
	return c.checkListed(set, named, !othersPass)
}

// rivals returns the writes to the column of set.
func (q *orderingQuery) rivals(set *valueflow.Assignment) []ColumnWrite {
	return q.finder.CompetingWrites(q.chain.Path[len(q.chain.Path)-1].Func.Package, q.table, set)
}

// doubtCycle returns a reason if the conditions of other writes lead from the new state back to an admitted one:
//
//	SET status = 'paused' WHERE status = 'active'
//	SET status = 'active' WHERE status = 'paused'
func (q *orderingQuery) doubtCycle(set *valueflow.Assignment, tests stateTests) verdict.Reason {
	if len(set.Consts) != 1 {
		return verdict.Reason{}
	}
	state, m := set.Consts[0], moves{}
	for _, w := range q.rivals(set) {
		// A user's retry starts the work over, and asks for another message.
		if len(w.Set.Consts) != 1 || w.Chain == nil && heuristic.WaitingState.Matches(w.Set.Consts[0]) {
			continue
		}
		other := w.requiredStates()
		for _, from := range other.admitted {
			m.add(from, w.Set.Consts[0])
		}
		if w.Chain != nil && len(tests.admitted) > 0 && other.admits(state) {
			m.add(state, w.Set.Consts[0])
		}
	}
	for later := range cfg.Reachable(func(s string) []string { return m[s] }, state) {
		if later != state && tests.admits(later) {
			return verdict.PossibleGuard.With("it admits " + later + ", which may follow " + state)
		}
	}
	return verdict.Reason{}
}

// doubtUnstored returns a reason if the program moves a column between known states, and the guard excludes
// none of them, as with status <> 'completed' where the code stores 'paid'.
func (q *orderingQuery) doubtUnstored(set *valueflow.Assignment, tests stateTests) verdict.Reason {
	if len(tests.admitted) > 0 || len(tests.excluded) == 0 || tests.unread || set.From != ir.FromConst {
		return verdict.Reason{}
	}
	stored := slices.Clone(set.Consts)
	for _, w := range q.rivals(set) {
		if w.Set.From&^(ir.FromConst|ir.FromStored) != 0 { // it may store any state
			return verdict.Reason{}
		}
		stored = append(stored, w.Set.Consts...)
	}
	if stored = slices.Compact(stored); len(stored) < 2 || slicex.Count(stored, tests.admits) < len(stored) {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("nothing is seen to store " + strings.Join(tests.excluded, ", "))
}

// requiredStates returns what the statement of x requires of the column that it sets.
func (x *ColumnWrite) requiredStates() stateTests {
	return memo.Get(&x.write.states, x.Set.Name, func(column string) stateTests {
		if o := store.AnyOverwrite(x.write.effect, x.write.data); o != nil {
			return statesOf(o.Conditions(), column)
		}
		return stateTests{}
	})
}

// checkOwner recognizes a write that ends a state only for the object that has begun it:
//
//	SET status = 'active', subscription = $2 WHERE id = $1
//	SET status = 'cancelled' WHERE id = $1 AND subscription = $2
//
// A late end of one subscription then leaves the next alone.
func (q *orderingQuery) checkOwner() (out []Ordering) {
	state := slices.IndexFunc(q.o.Sets, func(set valueflow.Assignment) bool {
		return q.isState(set.Name) && len(set.Consts) == 1 && endsForGood(set.Consts[0])
	})
	if state < 0 || len(q.o.Compared) < 2 || q.copiesMessage() {
		return nil
	}
	set := &q.o.Sets[state]
	selects := func(c store.Condition) bool {
		isKey := func(other sqltext.Column) bool { return other.Op == "=" && other.Param > 0 && other.Name != c.Name }
		isRequired := c.Op == "=" && c.Bypass == sqltext.NoBypass && !c.Optional
		return isRequired && c.Operand.IsOnlyMessage() && slices.ContainsFunc(q.o.Compared, isKey)
	}
	if !slices.ContainsFunc(q.conditions, selects) {
		return nil
	}
	begins := slices.DeleteFunc(slices.Clone(q.rivals(set)), func(w ColumnWrite) bool { return slices.Equal(w.Set.Consts, set.Consts) })
	for _, c := range q.conditions {
		storesOwner := func(w ColumnWrite) bool {
			return slices.ContainsFunc(q.finder.assignments(w.write, ""), func(x valueflow.Assignment) bool {
				if !sameField(x.Name, c.Name) || !x.From.IsOnlyMessage() {
					return false
				}
				owner := operand{w.write.data.Path, store.AnyOverwrite(w.write.effect, w.write.data).ValueOf(x.Name)}
				fields := q.finder.fieldsOf(owner)
				return len(fields) == 1 && !heuristic.PartyField.Matches(fields[0]) && slices.Equal(fields, q.finder.fieldsOf(operand{q.chain.Path, c.Value}))
			})
		}
		if selects(c) && len(begins) > 0 && slicex.Count(begins, storesOwner) == len(begins) {
			out = append(out, provenComparison(c.Name))
		}
	}
	return out
}

// endsForGood reports whether a state is named like one that its object never leaves. A failure may be retried.
func endsForGood(state string) bool {
	isResult := heuristic.FailureState.Matches(state) || heuristic.SuccessState.Matches(state)
	return heuristic.CancelledState.Matches(state) || heuristic.FinalState.Matches(state) && !isResult
}
