package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file checks what an ordering guard compares, and in which direction.
//
// It does not notice a version that is compared in one text format and stored in another. It notices a guard
// that admits the wrong previous states only if the settings declare the transitions.

// checkConditions checks the comparisons that are part of the write.
func (q *orderingQuery) checkConditions() (out []Ordering) {
	var guarded []string
	for _, g := range q.o.CaseGuards() {
		out, guarded = append(out, q.checkCaseGuard(g)), append(guarded, g.Selector.Name)
	}
	for _, c := range q.conditions {
		found := q.checkCondition(c)
		switch {
		case c.Bypass != sqltext.NoBypass && slices.Contains(guarded, c.Name): // an operand beside the CASE
			continue
		case found.IsSafe() && c.Shifted: // it admits some older versions, or rejects some newer ones
			found = unreadComparison(c.Name)
		case found.IsSafe() && q.o.MayLackField(c.Name):
			found = Ordering{Reason: verdict.PossibleGuard.With("the write stores no field named " + c.Name)}
		case found.IsSafe() && (c.Optional || q.contradictsNull(c)):
			found = unreadComparison(c.Name)
		case found.IsSafe() && c.Bypass == sqltext.NoBypass && !q.o.Upsert && BypassesKey(q.o.Compared):
			found = unreadComparison(c.Name)
		case !found.IsSafe(), c.Bypass == sqltext.NoBypass:
		case c.Bypass == sqltext.AnyChange && c.From != sqltext.FromNull && !slices.ContainsFunc(q.conditions, q.mayStartOver):
			found = faulty(Bypassed, c.Name)
		default:
			found = unreadComparison(c.Name)
		}
		if c.OrUnset && (found.IsSafe() || found == unreadComparison(c.Name)) {
			found.Gap = admitsUnsetGap(c.Name)
		}
		out = append(out, found)
	}
	return out
}

// mayInsertLateMessage reports whether the write is an upsert of MongoDB whose filter excludes the
// document for a late message. The upsert then inserts the old state. It is known to be refused only if
// the filter has the _id, and the message is then handled only if the code expects that error.
func (q *orderingQuery) mayInsertLateMessage() bool {
	if !q.o.InsertsUnlessMatched() {
		return false
	}
	testsChangedField := func(c store.Condition) bool { return c.Op != "=" || q.assigns(c.Name) }
	leaf := q.chain.Path[len(q.chain.Path)-1]
	isRefused := slices.Contains(q.o.Keys, catalog.DocumentID) && slices.ContainsFunc(leaf.Func.Blocks, func(b ir.Block) bool {
		return b.If.Is(ir.TestsErrorKind, ir.TestsErrorCode) && slices.Contains(cfg.Sources(leaf.Func, b.If.Key), leaf.Node)
	})
	return slices.ContainsFunc(q.conditions, testsChangedField) && !isRefused
}

// contradictsNull reports whether c is an inequality on a column that must also be null:
//
//	WHERE version IS NULL AND version < $2
func (q *orderingQuery) contradictsNull(c store.Condition) bool {
	return strings.ContainsAny(c.Op, "<>") && slices.ContainsFunc(q.o.Compared, func(x sqltext.Column) bool {
		return x.Name == c.Name && x.Op == "is" && x.From == sqltext.FromNull && !x.OrNull
	})
}

// BypassesKey reports whether an OR makes the only test of an ID optional, as it does if parentheses are missing:
//
//	WHERE id = $1 AND version IS NULL OR version < $2
func BypassesKey(compared []sqltext.Column) bool {
	isKey := func(c sqltext.Column) bool {
		return c.Op == "=" && c.From == sqltext.FromParam && !heuristic.StateColumn.Matches(c.Name)
	}
	i := slices.IndexFunc(compared, isKey)
	return slicex.Count(compared, isKey) == 1 && heuristic.IdentifierColumn.Matches(compared[i].Name) && compared[i].Bypass != sqltext.NoBypass
}

// checkCaseGuard evaluates g for each pair of declared states.
func (q *orderingQuery) checkCaseGuard(g sqltext.CaseGuard) Ordering {
	column := g.Selector.Name
	declared, set := q.declared.Column(column), q.assignmentTo(column)
	if set == nil || !declared.HasStates() {
		return unreadComparison(column)
	}
	const unlisted = "" // stands for the values that only ELSE covers
	values := slices.Concat(declared.States(), declared.Final, []string{unlisted})
	for _, arm := range g.Arms {
		values = append(values, arm.When)
	}
	found := provenComparison(column)
	for _, value := range values {
		for _, stored := range declared.Protected(value) {
			switch {
			case !g.Admits(stored, value):
			case value == unlisted, set.From == ir.FromConst && !slices.Contains(set.Consts, value):
				found = unreadComparison(column) // the write may never have this value
			default:
				return Ordering{Fault: &OrderFault{Kind: AdmitsLaterState, Column: column, State: stored}}
			}
		}
		for _, next := range declared.Transitions[value] {
			if next != value && !g.Admits(value, next) { // it rejects a legal transition
				found = unreadComparison(column)
			}
		}
	}
	return found
}

// mayStartOver reports whether c is an alternative under which the versions may not be comparable,
// as in seq < $1 OR session_id <> $2.
func (q *orderingQuery) mayStartOver(c store.Condition) bool {
	return c.Op == "<>" && c.Bypass != sqltext.NoBypass && (q.isVersion(c.Name) || heuristic.ReferenceColumn.Matches(c.Name))
}

func (q *orderingQuery) checkCondition(c store.Condition) Ordering {
	mayOrder := q.assigns(c.Name) || q.isState(c.Name) || q.isVersion(c.Name)
	isUnset := c.Op == "is" && c.From == sqltext.FromNull
	switch {
	case c.Name == "", c.Op == "is not" && c.From == sqltext.FromNull: // it only selects the row
		return Ordering{}
	case isUnset && q.hasCondition(c.Name, "<", "<=", ">", ">=", "<>", "=", "in", "not in"): // version IS NULL OR version < $2
		return Ordering{}
	case isUnset && q.storesOnly(c.Name, "null"): // the next message passes too
		return Ordering{}
	case isUnset && q.isVersion(c.Name): // it rejects the newer messages too
		return unreadComparison(c.Name)
	case isUnset && columnIndex(q.o.Set, c.Name) >= 0: // only the first message sets it
		return provenComparison(c.Name)
	case c.From == sqltext.FromDelta, c.From == sqltext.FromExpr && c.Param == 0: // the operand is not understood
		if mayOrder {
			return unreadComparison(c.Name)
		}
		return Ordering{}
	case q.comparesDerivedVersion(c), c.Op != "=" && q.isVersion(c.Name) && q.hasCondition(c.Name, "is not"):
		return unreadComparison(c.Name)
	case c.Op == "<", c.Op == "<=":
		stored := valueflow.Read{Field: c.Name}
		return q.checkInequality(inequality{stored, c.Operand, true, q.otherOperand(c), q.storesOperand(c)})
	case c.Op == ">", c.Op == ">=":
		if q.hasCondition(c.Name, "<", "<=") { // a range, whose upper bound decides
			return Ordering{}
		}
		return q.checkInequality(inequality{stored: valueflow.Read{Field: c.Name}, operand: c.Operand})
	case !mayOrder, isClock(c.Operand), c.Operand&^ir.FromConst == ir.FromStored: // a late message has the current value too
		return Ordering{}
	case q.isVersion(c.Name):
		return q.checkExpectedVersion(c)
	}
	return q.checkStateCondition(c)
}

// comparesDerivedVersion reports whether an upsert requires its row to be older than a version
// that it has loaded or counted, as a projection does that reads its stream again.
func (q *orderingQuery) comparesDerivedVersion(c store.Condition) bool {
	requiresOlder := (c.Op == "<" || c.Op == "<=") && c.From == sqltext.FromExcluded && c.Ref == c.Name
	return requiresOlder && c.Operand != 0 && c.Operand&^(ir.FromConst|ir.FromStored) == 0
}

// checkInequality checks a comparison of a stored column with an operand.
func (q *orderingQuery) checkInequality(x inequality) Ordering {
	column, operand, ifLess := x.stored.Field, x.operand, x.ifLess
	advances, set := q.advances(column), q.assignmentTo(column)
	isNumberedState := set != nil && (set.From == ir.FromConst || q.isState(column))
	switch {
	case isClock(operand) && advances && ifLess && q.copiesMessage():
		return faulty(ComparesArrival, column)
	case isClock(operand): // a lease or a deadline
		return Ordering{}
	case q.isVersion(column) && operand != 0 && operand&^(ir.FromConst|ir.FromStored) == 0: // the message has no part in it
		return Ordering{}
	case operand == ir.FromConst && ifLess && isNumberedState:
		return provenComparison(column)
	case ifLess && operand.IsOnlyMessage() && !q.assigns(column) && q.neverStores(column):
		return faulty(VersionNotStored, column)
	case !operand.Has(ir.FromMessage), !q.assigns(column):
		return unreadComparison(column)
	case !ifLess && advances:
		return faulty(RejectsNewer, column)
	case !ifLess: // it may keep a minimum on purpose
		return unreadComparison(column)
	case (operand | q.o.Proposed(column)).Has(ir.FromNondeterministic), set != nil && isClock(set.From):
		return Ordering{Reason: verdict.PossibleGuard.With(column + " may be the time of arrival")}
	}
	found := q.checkOperand(x)
	if found.IsSafe() {
		found.Reason = cmp.Or(q.doubtEventTime(column), q.doubtCoarseTime(column), found.Reason)
	}
	return found
}

// checkExpectedVersion checks a test of the version for equality.
func (q *orderingQuery) checkExpectedVersion(c store.Condition) Ordering {
	switch {
	case c.Op == "<>", q.hasCondition(c.Name, "<", "<=", ">", ">="): // an older version differs too; a tie is no guard
		return Ordering{}
	case c.Operand.Has(ir.FromStored) && !c.Operand.Has(ir.FromMessage): // an optimistic lock
		return Ordering{}
	case !q.assigns(c.Name): // the next message finds the same version
	case c.Operand == ir.FromConst: // the version serves as a state
		return provenComparison(c.Name)
	case c.Operand.IsOnlyMessage() && q.storesSuccessor(c): // each message passes only after its predecessor
		return provenComparison(c.Name)
	}
	return unreadComparison(c.Name)
}

// checkStateCondition checks a condition that admits or excludes previous values.
func (q *orderingQuery) checkStateCondition(c store.Condition) Ordering {
	set := q.assignmentTo(c.Name)
	switch {
	case set == nil && !q.assigns(c.Name) && q.isOtherState(valueflow.ReadOf(q.table, c.Name)):
		return Ordering{}
	case set == nil:
		return unreadComparison(c.Name)
	case excludes(c) && isNewValue(c, set): // it only filters duplicates
		return Ordering{}
	case c.Op == "=" && c.Operand != ir.FromConst && !q.isState(c.Name) && len(q.o.Compared) == 0: // the key of a document
		return Ordering{}
	}
	m := q.listedMoves(c)
	if len(m) > 0 {
		if found := q.checkMoves(set, m); !found.IsSafe() {
			return found
		}
	}
	states := statesOf(q.conditions, c.Name)
	states.varies = len(m) > 0 || c.Operand.Has(ir.FromMessage)
	if namesNone := len(states.admitted)+len(states.excluded) == 0; namesNone && excludes(c) {
		return unreadComparison(c.Name) // the list may be that of the previous states
	}
	return q.checkStates(set, states)
}

func excludes(c store.Condition) bool { return c.Op == "<>" || c.Op == "not in" || c.Op == "is not" }

// isNewValue reports whether c compares with the value that set stores. Two variables are taken to be the same.
func isNewValue(c store.Condition, set *valueflow.Assignment) bool {
	if len(c.Consts) == 0 {
		return c.Op != "not in" && (len(set.Consts) == 0 || c.From == sqltext.FromExcluded)
	}
	return slices.Equal(c.Consts, set.Consts) && (len(c.Consts) == 1 || c.Op == "<>")
}

// stateTests holds the values of a column that a guard names.
type stateTests struct {
	admitted, excluded []string
	// unread reports whether it also compares the column with a variable.
	unread bool
	// varies reports whether the message selects among the admitted values.
	varies bool
}

func (s *stateTests) add(values []string, excluded bool) {
	s.unread = s.unread || len(values) == 0
	if excluded {
		s.excluded = append(s.excluded, values...)
	} else {
		s.admitted = append(s.admitted, values...)
	}
}

// statesOf returns the values that conditions name for a column.
func statesOf(conditions []store.Condition, column string) (states stateTests) {
	for _, c := range conditions {
		if c.Name == column && c.From != sqltext.FromNull {
			states.add(c.Consts, excludes(c))
		}
	}
	return states
}

// admits reports whether there is a guard, and it is known to let state pass.
func (s *stateTests) admits(state string) bool {
	isLeftIn := len(s.admitted) == 0 && len(s.excluded) > 0 && !s.unread
	return (isLeftIn || slices.Contains(s.admitted, state)) && !slices.Contains(s.excluded, state)
}

// checkStates checks the previous states that a guard lets set replace.
func (q *orderingQuery) checkStates(set *valueflow.Assignment, tests stateTests) Ordering {
	declared := q.declared.Column(set.Name)
	if !declared.HasStates() {
		if q.admitsOwnResult(set, tests) {
			return unreadComparison(set.Name)
		}
		found := checkUndeclaredStates(set, tests)
		if found.IsSafe() {
			found.Reason = cmp.Or(q.doubtStates(set, tests), q.doubtCycle(set, tests), q.doubtUnstored(set, tests), found.Reason)
		}
		if found.IsSafe() {
			found.Gap = q.unorderedStates(set, tests)
		}
		return found
	}
	protected := declared.Final
	if len(set.Consts) == 1 {
		protected = declared.Protected(set.Consts[0])
	}
	for _, state := range protected {
		switch passes := len(tests.admitted) == 0 || slices.Contains(tests.admitted, state); {
		case !passes, slices.Contains(tests.excluded, state):
			continue
		case tests.unread, len(set.Consts) != 1 && len(tests.admitted) > 0: // the new value may select among them
			return unreadComparison(set.Name)
		case len(tests.admitted)+len(tests.excluded) > 0:
			return Ordering{Fault: &OrderFault{Kind: AdmitsLaterState, Column: set.Name, State: state}}
		}
	}
	found := provenComparison(set.Name)
	found.Gap = q.unorderedStates(set, tests)
	return found
}

// unorderedStates returns a reason if a guard admits several states whatever the new one is, and messages may store several of them:
//
//	SET status = $2 WHERE status <> 'canceled' -- a late "paid" replaces "shipped"
//	SET status = $2 WHERE status IN ('placed', 'paid', 'shipped')
func (q *orderingQuery) unorderedStates(set *valueflow.Assignment, tests stateTests) verdict.Reason {
	admitted := slices.Compact(slices.Sorted(slices.Values(tests.admitted)))
	if len(admitted) == 1 || len(admitted)+len(tests.excluded) == 0 || tests.unread || tests.varies {
		return verdict.Reason{}
	}
	declared := q.declared.Column(set.Name)
	isConstant := func(a *valueflow.Assignment) bool { return len(a.Consts) > 0 && !a.From.Has(ir.FromMessage) }
	var isUnordered bool
	switch open := slicex.Count(set.Consts, tests.admits); {
	case len(declared.Transitions) > 0:
		values := declared.States()
		if isConstant(set) {
			values = set.Consts
		}
		isUnordered = slices.ContainsFunc(values, func(value string) bool { return slices.ContainsFunc(declared.Protected(value), tests.admits) })
	case !isConstant(set), open > 1:
		isUnordered = true
	case len(admitted) > 0:
		isUnordered = q.doubtCycle(set, tests).IsValid()
	case open == 1 && declared.HasStates(): // without a declaration, doubtStates asks the names of the rivals
		isUnordered = slices.ContainsFunc(q.rivals(set), func(w ColumnWrite) bool {
			isOther := func(state string) bool { return tests.admits(state) && !slices.Contains(set.Consts, state) }
			return w.Chain != nil && !w.Set.Unchanged && (!isConstant(&w.Set) || slices.ContainsFunc(w.Set.Consts, isOther))
		})
	}
	switch {
	case !isUnordered:
		return verdict.Reason{}
	case len(admitted) > 0:
		return verdict.PossibleGuard.With(onlyFinalStates + "the states outside its list, and an out-of-order message may replace any of " + strings.Join(admitted, ", "))
	}
	return verdict.PossibleGuard.With(onlyFinalStates + strings.Join(tests.excluded, ", ") + ", and an out-of-order message may replace any other state")
}

// These begin the details of the gaps of an [Ordering].
const (
	onlyFinalStates = "it protects only "
	admitsUnset     = "a message may pass without "
)

func admitsUnsetGap(column string) verdict.Reason {
	return verdict.PossibleGuard.With(admitsUnset + "a comparison of " + column)
}

// IsGap reports whether why is the gap of an [Ordering].
func IsGap(why verdict.Reason) bool { return RemedyFor(why) != "" }

// RemedyFor returns the change that closes the gap of an [Ordering], or "" if why is no such gap.
func RemedyFor(why verdict.Reason) string {
	switch {
	case why.Code != verdict.PossibleGuard:
		return ""
	case strings.HasPrefix(why.Detail, onlyFinalStates):
		return "admit only the states that may precede the new one, as the fix does once the settings have the column's `transitions`, or compare a version"
	case strings.HasPrefix(why.Detail, admitsUnset):
		return "return an error for a message without its version or time, and delete the part of the guard that admits it, such as `OR $3 <= 0`"
	}
	return ""
}

// admitsOwnResult reports whether the states of a guard leave two messages that make the same write unordered.
func (q *orderingQuery) admitsOwnResult(set *valueflow.Assignment, tests stateTests) bool {
	isData := set.From.Has(ir.FromMessage) && !q.isState(set.Name) && !q.isVersion(set.Name)
	if isData && (q.storesVersion() || slices.Contains(tests.admitted, "0")) {
		return true // in SET cents = $2 WHERE cents = 0, a message may store 0 again
	}
	if len(set.Consts) != 1 { // a message may replace one outcome by another
		return len(tests.admitted) > 1 && (q.storesVersion() || heuristic.SuccessState.Find(tests.admitted...).OK())
	}
	if slices.Equal(tests.admitted, set.Consts) { // the state only selects the row
		return q.copiesMessage()
	}
	isAdmitted := slices.Contains(tests.admitted, set.Consts[0])
	isLeftIn := len(tests.admitted) == 0 && len(tests.excluded) > 0 && !slices.Contains(tests.excluded, set.Consts[0])
	return (isAdmitted || isLeftIn) && q.storesVersion()
}

// storesOnly reports whether the write always sets column to the given constant.
func (q *orderingQuery) storesOnly(column, value string) bool {
	set := q.assignmentTo(column)
	return set != nil && slices.Equal(set.Consts, []string{value})
}

// checkUndeclaredStates takes the states that a guard names to be the legal ones, unless their
// names suggest that it is the wrong way round.
func checkUndeclaredStates(set *valueflow.Assignment, tests stateTests) Ordering {
	isOpen := func(state string) bool { return state == "false" || !heuristic.FinalState.Matches(state) }
	switch {
	case len(tests.admitted) > 0 && !slices.ContainsFunc(tests.admitted, isOpen) && !heuristic.ReversedState.Find(set.Consts...).OK():
		return Ordering{Reason: verdict.PossibleGuard.With("it admits only " + strings.Join(tests.admitted, ", "))}
	case len(tests.admitted) > 0, len(tests.excluded) == 0, slices.ContainsFunc(tests.excluded, isOutcome):
		return provenComparison(set.Name)
	case heuristic.WaitingState.Find(tests.excluded...).OK() && !tests.unread: // status <> 'pending' admits every later state
		return Ordering{}
	}
	return Ordering{Reason: verdict.PossibleGuard.With("it excludes only " + strings.Join(tests.excluded, ", "))}
}

func isOutcome(state string) bool {
	return heuristic.FinalState.Matches(state) || heuristic.SuccessState.Matches(state) || heuristic.OutcomeState.Matches(state)
}

// doubtStates returns a reason if the usual order of states suggests that a guard is reversed or incomplete.
func (q *orderingQuery) doubtStates(set *valueflow.Assignment, tests stateTests) verdict.Reason {
	passing := tests.admitted
	if len(passing) == 0 && len(tests.excluded) > 0 && !tests.unread {
		if len(set.Consts) == 0 && slicex.Count(tests.excluded, heuristic.FailureState.Matches) == len(tests.excluded) {
			return verdict.PossibleGuard.With("it excludes only " + strings.Join(tests.excluded, ", "))
		}
		for _, w := range q.rivals(set) {
			passing = append(passing, w.Set.Consts...)
		}
	}
	for _, state := range passing {
		isOlder := func(value string) bool { return usuallyFollows(state, value) || q.areAlternatives(set, state, value) }
		// Of several new values, each may have its own list of states.
		replacesByOlder := len(set.Consts) > 0 && slicex.Count(set.Consts, isOlder) == len(set.Consts)
		if len(tests.admitted) == 0 {
			replacesByOlder = slices.ContainsFunc(set.Consts, isOlder)
		}
		if replacesByOlder && !slices.Contains(tests.excluded, state) {
			return verdict.PossibleGuard.With("it admits " + state)
		}
	}
	needsOutcome := len(tests.admitted) > 0 && slicex.Count(tests.admitted, isOutcome) == len(tests.admitted) && !slices.Contains(tests.admitted, "false")
	staysInState := len(set.Consts) == 1 && slices.Contains(tests.admitted, set.Consts[0])
	switch waiting := heuristic.WaitingState.Find(tests.excluded...); {
	case len(set.Consts) == 1 && heuristic.ReversedState.Matches(set.Consts[0]) && !slices.Equal(tests.admitted, set.Consts): // it undoes an outcome
	case waiting.OK() && !slices.Equal(set.Consts, []string{waiting.Name}):
		return verdict.PossibleGuard.With("it rejects " + waiting.Name)
	case needsOutcome && (len(set.Consts) != 1 || staysInState || heuristic.FailureState.Matches(set.Consts[0])):
		return verdict.PossibleGuard.With("it admits only " + strings.Join(tests.admitted, ", "))
	}
	return verdict.Reason{}
}

// areAlternatives reports whether the handler stores a success for some messages, and a failure for others.
// Its "cancelled" then means that the attempt has failed, and not that a success is taken back.
func (q *orderingQuery) areAlternatives(set *valueflow.Assignment, success, failure string) bool {
	storesSuccess := func(w ColumnWrite) bool {
		return w.Chain != nil && w.Chain.Handler.Symbol == q.chain.Handler.Symbol && slices.Contains(w.Set.Consts, success)
	}
	return isSuccess(success) && heuristic.FailureState.Matches(failure) && slices.ContainsFunc(q.rivals(set), storesSuccess)
}

func isSuccess(state string) bool {
	return heuristic.SuccessState.Matches(state) && !heuristic.WaitingState.Find(heuristic.Words(state)...).OK() // not waiting_confirmation
}

// usuallyFollows reports whether the names of two states suggest that a row does not go back from later to earlier.
func usuallyFollows(later, earlier string) bool {
	switch {
	case heuristic.ReversedState.Matches(later):
		return !heuristic.ReversedState.Matches(earlier)
	case heuristic.FulfilledState.Matches(later):
		isUnderway := !heuristic.FinalState.Matches(earlier) && (isSuccess(earlier) || heuristic.FulfilledState.Matches(earlier) && heuristic.FinalState.Matches(later))
		return isUnderway || precedesSuccess(earlier)
	case isSuccess(later):
		return precedesSuccess(earlier)
	}
	return false
}

func precedesSuccess(state string) bool {
	return heuristic.WaitingState.Matches(state) || heuristic.FailureState.Matches(state) && !heuristic.CancelledState.Matches(state)
}

func provenComparison(column string) Ordering {
	return Ordering{Reason: verdict.ConditionalWrite.With(column)}
}

func unreadComparison(column string) Ordering {
	return Ordering{Reason: store.ConditionReason(nil, []sqltext.Column{{Name: column}})}
}

func isClock(from ir.Sources) bool { return from&^ir.FromConst == ir.FromNondeterministic }

func (q *orderingQuery) hasCondition(column string, ops ...string) bool {
	return slices.ContainsFunc(q.conditions, func(c store.Condition) bool { return c.Name == column && slices.Contains(ops, c.Op) })
}

// assigns reports whether the write changes column, or the settings say that every message does.
func (q *orderingQuery) assigns(column string) bool {
	if q.assignmentTo(column) != nil || catalog.SameName(q.declared.Version, column) {
		return true
	}
	if columnIndex(q.o.Set, column) >= 0 { // with an expression such as GREATEST
		return !slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool { return set.Name == column && set.Unchanged })
	}
	return q.o.Sets[0].Name == "" && q.isVersion(column) // the whole row is replaced
}

// advances reports whether the write stores in column a version or time that should only grow.
func (q *orderingQuery) advances(column string) bool {
	switch {
	case catalog.SameName(q.declared.Version, column), q.declared.Column(column).Increasing:
		return true
	case !q.assigns(column), heuristic.BoundaryColumn.Matches(column):
		return false
	}
	datesOtherColumns := len(q.o.Sets) > 1 && heuristic.DomainTimeColumn.Matches(heuristic.NormalizeColumn(column))
	return q.isVersion(column) || datesOtherColumns
}

// copiesMessage reports whether the write stores data from the message, other than a key.
func (q *orderingQuery) copiesMessage() bool {
	return slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool {
		return set.From.Has(ir.FromMessage) && !heuristic.ReferenceColumn.Matches(set.Name)
	})
}
