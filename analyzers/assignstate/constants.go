package assignstate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file compares a constant with the values that other code stores in its column.

// plainConstantExemption assesses a constant in a column that is not named like a state.
// The column acts as one if another message stores a different constant, unless this delivery does
// so too, to record its own progress.
func (r *rule) plainConstantExemption(s *candidate, set *valueflow.Assignment) verdict.Reason {
	why := verdict.StableValueName.With(fmt.Sprintf("%q is not named like a state", set.Name))
	if len(set.Consts) > 1 && r.guards.ComparesMessage(&s.chain, set) { // two messages set it differently
		return r.constantExemption(s, set)
	}
	if len(set.Consts) != 1 {
		return why
	}
	writes := r.guards.CompetingWrites(s.home(), s.tableID, set)
	if s.table == "" { // only the same statement is known to have the same table
		writes = r.writesOfStatement(s, set)
	}
	if !slices.ContainsFunc(writes, func(w guard.ColumnWrite) bool { return !w.Set.Unchanged && !slices.Equal(w.Set.Consts, set.Consts) }) {
		if s.table == "" {
			return why
		}
		return cmp.Or(r.constantExemption(s, set), why)
	}
	byOtherValue := func(w guard.ColumnWrite) bool { return w.Chain != nil && w.Differs(set) }
	if heuristic.IsProse(set.Consts[0]) || !slices.ContainsFunc(writes, byOtherValue) {
		return why
	}
	return verdict.FirstCase(&column{candidate: s, set: set}, r.stepOfOneDelivery)
}

// isSwitched reports whether two kinds of message store different constants in c, which makes it a state
// whatever it is called. Clearing a text or resetting a count does not.
func (r *rule) isSwitched(c *column) bool {
	isValue := func(set *valueflow.Assignment) bool {
		if set.From != ir.FromConst || len(set.Consts) != 1 {
			return false
		}
		value := set.Consts[0]
		return value != "" && !isNumber(value) && !heuristic.IsProse(value)
	}
	return isValue(c.set) && slices.ContainsFunc(r.rivals(c), func(w guard.ColumnWrite) bool {
		return w.Chain != nil && isValue(&w.Set) && w.Differs(c.set)
	})
}

// writesOfStatement returns what the statement of s stores in the column of set on each chain from a handler.
func (r *rule) writesOfStatement(s *candidate, set *valueflow.Assignment) []guard.ColumnWrite {
	statement := s.chain.Path[len(s.chain.Path)-1]
	return slices.DeleteFunc(slices.Clone(r.guards.CompetingWrites(s.home(), s.tableID, set)), func(w guard.ColumnWrite) bool {
		return w.Chain == nil || w.Chain.Path[len(w.Chain.Path)-1] != statement
	})
}

// raisesContradictedFlag reports whether set is one of several flags that together hold a state,
// and other code raises another combination of them.
func (r *rule) raisesContradictedFlag(s *candidate, set *valueflow.Assignment) bool {
	if set.At == nil || set.At.Const != "true" {
		return false
	}
	return r.values().Contradicted(cmp.Or(set.At.Owner, s.table), set.Func, heuristic.StateColumn.Matches, r.sharesStore(s.home()))
}

// constantExemption returns a reason unless a state is set to a constant that the
// message selects, or that competes with constants stored by other code.
func (r *rule) constantExemption(s *candidate, set *valueflow.Assignment) verdict.Reason {
	switch {
	case r.isContestedState(s, set):
		return verdict.Reason{}
	case set.From != ir.FromConst || len(set.Consts) == 0:
		return unresolved(set)
	case storesPhrase(set):
		return verdict.StableValueName.With(set.Name + " is set to a phrase rather than a state")
	case len(set.Consts) > 1 && r.selectedByMessage(s, set):
		return verdict.Reason{}
	case len(set.Consts) > 1:
		return verdict.PossibleGuard.With("the new value of " + set.Name + " depends on a test of stored data")
	}
	owner := s.table
	if set.At != nil && set.At.Owner != "" {
		owner = set.At.Owner
	}
	if r.raisesContradictedFlag(s, set) {
		return verdict.Reason{}
	}
	value := set.Consts[0]
	var others []string
	if value != "true" { // an aggregate's flag may be cleared although that of its copy is not
		others = r.values().Others(owner, heuristic.Unqualified(set.Name), set.Consts, r.sharesStore(s.home()))
	}
	variable := false // whether other code stores a value that is not a constant
	for _, w := range r.guards.CompetingWrites(s.home(), s.tableID, set) {
		others = append(others, slices.DeleteFunc(slices.Clone(w.Set.Consts), func(c string) bool { return c == value })...)
		variable = variable || len(w.Set.Consts) == 0 && !w.Set.Unchanged
	}
	others = slices.DeleteFunc(others, func(c string) bool { return isFalse(c) && isFalse(value) })
	switch {
	case value == "true" && (variable || len(others) > 0):
		return verdict.Reason{}
	case len(others) > 0:
		return supersedingName(value, others).Reason(verdict.StableValueName)
	case (variable || r.isSketchedTransition(s, set)) && !heuristic.FinalState.Matches(value):
		return verdict.Reason{}
	case variable, owner == "": // no other write can be matched with an unknown table
		return verdict.ValueUnresolved.With("other writes of " + set.Name)
	case isNumber(value) && r.guards.IsIncremented(s.home(), s.tableID, set.Name):
		return verdict.ContestedValue.With("other code adds to " + set.Name)
	}
	return verdict.OnlyValue.With(set.Name)
}

// storesPhrase reports whether the constants of set are text for people. In a column that is named
// like a state, one constant that may name a state shows that they are not.
func storesPhrase(set *valueflow.Assignment) bool {
	namesState := func(value string) bool {
		const longest = 3 // words, as in "out for delivery"
		isTerse := value == strings.ToLower(value) && len(strings.Fields(value)) <= longest
		return value != "" && (isTerse || !heuristic.IsProse(value))
	}
	if isState(set) && slices.ContainsFunc(set.Consts, namesState) {
		return false
	}
	return slices.ContainsFunc(set.Consts, heuristic.IsProse)
}

// isSketchedTransition reports whether an unwired handler does nothing but store a state. The state
// is then what its message reports, and the code that sets the others is left out.
func (r *rule) isSketchedTransition(s *candidate, set *valueflow.Assignment) bool {
	const otherWork = ir.Transacts | ir.Receives | ir.Publishes | ir.CallsExternal
	isSketched := s.chain.Handler.Unwired
	return isSketched && isState(set) && set.Consts[0] != "true" && r.p.Summary.Reach(s.chain.Path[0].Func.Symbol)&otherWork == 0
}

// isContestedState reports whether set stores a state that was not traced fully, in a
// column that other code changes. The state may come from the message or be a constant
// that is assigned to a loaded entity; one that another service reports is current.
func (r *rule) isContestedState(s *candidate, set *valueflow.Assignment) bool {
	mixed := set.From.Has(ir.FromStored) && (set.From.Has(ir.FromMessage) || set.From.Has(ir.FromConst))
	if !mixed || set.From.Has(ir.FromRemote) || !isState(set) {
		return false
	}
	return slices.ContainsFunc(r.guards.CompetingWrites(s.home(), s.tableID, set), func(w guard.ColumnWrite) bool {
		return !w.Set.Unchanged && (w.Chain == nil || !guard.SameDelivery(w.Chain, &s.chain))
	})
}

// supersedingName finds a word that suggests that value is never older than any of
// the other states. A failure does not supersede a success: the event of a failed
// attempt may arrive after that of the successful one.
func supersedingName(value string, others []string) heuristic.Match {
	if m := heuristic.ReversedState.Find(value); m.OK() {
		return m
	}
	if heuristic.FinalState.Find(others...).OK() || heuristic.FailureState.Matches(value) && heuristic.SuccessState.Find(others...).OK() {
		return heuristic.Match{}
	}
	return heuristic.FinalState.Find(value)
}

// isFalse accepts both of PostgreSQL's spellings.
func isFalse(value string) bool { return value == "false" || value == "f" }

// selectedByMessage reports whether the choice among several constants may depend
// on the message, rather than only on stored data or a running total.
func (r *rule) selectedByMessage(s *candidate, set *valueflow.Assignment) bool {
	f := set.Func
	if f == nil || !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.DataTest() != nil }) {
		f = s.call().Func
	}
	return !r.guards.BranchesOnTotal(&s.chain, f) && (r.guards.BranchesOn(&s.chain, f, ir.FromMessage) || !r.guards.BranchesOn(&s.chain, f, ir.FromStored))
}

// isFinal reports whether set stores only constants that are named like final states.
func isFinal(set *valueflow.Assignment) bool {
	isOpen := func(state string) bool { return !heuristic.FinalState.Matches(state) }
	return len(set.Consts) > 0 && !slices.ContainsFunc(set.Consts, isOpen)
}

// soleOutcome recognizes the state in which the sender of a message ends its work on a row:
//
//	case "session.completed": UPDATE orders SET status = 'completed' WHERE id = $1
//	case "session.expired":   UPDATE orders SET status = 'expired' WHERE id = $1
//
// Each row is likely to get one of these. That does not hold for a failure, which a second attempt
// may follow, nor if a refund or other code can end the row in another way.
func (r *rule) soleOutcome(c *column) verdict.Reason {
	if !c.state || c.set.From != ir.FromConst || len(c.set.Consts) != 1 {
		return verdict.Reason{}
	}
	value := c.set.Consts[0]
	if !heuristic.OutcomeState.Matches(value) || r.settings(c.candidate, c.set).Column(c.set.Name).HasStates() {
		return verdict.Reason{}
	}
	// The rivals in an unknown table are unknown too.
	if c.table == "" && !hasOneSender(&c.chain) || r.uncomparedVersion(c) != nil {
		return verdict.Reason{}
	}
	for _, w := range r.rivals(c) {
		if maySupersede(w, c) {
			return verdict.Reason{}
		}
	}
	return verdict.ContestedValue.With(value + " may be final")
}

// maySupersede reports whether w may store a later state than the outcome that c stores.
func maySupersede(w guard.ColumnWrite, c *column) bool {
	others := slices.DeleteFunc(slices.Clone(w.Set.Consts), func(state string) bool { return state == c.set.Consts[0] })
	ends := heuristic.OutcomeState.Find(others...).OK() || heuristic.SuccessState.Find(others...).OK()
	switch {
	case heuristic.ReversedState.Find(others...).OK():
		return true
	case w.Chain == nil:
		return ends
	case hasOneSender(&c.chain):
		return ends && w.Chain.Handler.Symbol != c.chain.Handler.Symbol
	}
	// Events of a broker may come from services that disagree about the end.
	mayEndToo := ends || len(w.Set.Consts) == 0 || heuristic.FinalState.Find(others...).OK()
	return mayEndToo || !isFinal(c.set)
}

// hasOneSender reports whether all messages of the handler of chain come from one party.
func hasOneSender(chain *paths.Chain) bool { return isWebhook(chain) || chain.Handler.RunsJobs() }
