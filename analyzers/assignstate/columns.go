package assignstate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file decides which column of a write a late message could regress.

// pickColumn returns the assignment to report. It prefers a state, then a flag, then
// any other value from the message. If there is none, it
// returns the reason.
func (r *rule) pickColumn(s *candidate, o *store.Overwrite) (*valueflow.Assignment, verdict.Reason) {
	if why := r.ownProgress(s, o); why.IsValid() {
		return nil, why
	}
	var flag, since, other, changing, detail, constant *valueflow.Assignment
	var skipped verdict.Result
	event := r.eventOf(s)
	for i := range o.Sets {
		set := &o.Sets[i]
		state := isState(set)
		if !state && other != nil {
			continue
		}
		why := r.columnExemption(s, o, set, event)
		overruled := why.IsValid() && why.Code != verdict.ConditionalWrite && why.Code != verdict.DeclaredOrder && r.changes(s, o, set, event)
		if overruled || !why.IsValid() {
			why = r.guards.OrderedByBroker(&s.chain, s.home(), s.table, set)
		}
		switch {
		case why.IsValid():
			skipped.Add(why)
		case overruled:
			changing = cmp.Or(changing, set)
		case !state && !fromMessage(set):
			constant = cmp.Or(constant, set)
		case !state && heuristic.DetailColumn.Matches(set.Name): // the rank is part of the fingerprint
			detail = cmp.Or(detail, set)
		case !state:
			other = set
		case slices.Equal(set.Consts, []string{"true"}):
			flag = cmp.Or(flag, set)
		case strings.HasSuffix(heuristic.NormalizeColumn(set.Name), "at"):
			since = cmp.Or(since, set)
		default:
			return set, verdict.Reason{}
		}
	}
	if set := cmp.Or(flag, since, other, changing, detail, constant); set != nil {
		return set, verdict.Reason{}
	}
	if code := skipped.Reasons[0].Code; o.Loaded && len(o.Set) > len(o.Sets) && (code == verdict.NoOverwrite || code == verdict.OnlyValue) {
		return nil, verdict.ReadModifyWrite.With(s.table) // the other columns are written back
	}
	return nil, skipped.Reasons[0]
}

// columnExemption returns a reason if a late message is not expected to regress set.
func (r *rule) columnExemption(s *candidate, o *store.Overwrite, set *valueflow.Assignment, ev event) verdict.Reason {
	var why verdict.Reason
	state, mayInsert := isState(set), o.Upsert && !o.Loaded
	switch {
	case r.setsOnlyFinalState(s, set):
		return verdict.DeclaredOrder.With(set.Consts[0] + " is final")
	case !fromMessage(set) && !state && set.From&^ir.FromConst == ir.FromNondeterministic:
		return verdict.NoOverwrite.Reason() // a clock or random value; see arrivals
	case set.Unchanged: // it may undo a concurrent change
		return verdict.ReadModifyWrite.With(set.Name)
	case set.From&^ir.FromConst == ir.FromRemote: // current however late the message is
		return verdict.NoOverwrite.Reason()
	case !fromMessage(set) && !state && set.From != ir.FromConst:
		why = unresolved(set)
	case !fromMessage(set) && !state && !mayInsert:
		why = r.plainConstantExemption(s, set)
	case ev.frequency == creation && (!state || mayInsert || !heuristic.CreatesOtherThan(ev.name.Name, s.table)), !state && ev.frequency == milestone:
		why = ev.name.Reason(verdict.StableValueName)
	case mayInsert && (!fromMessage(set) && (!state || len(o.Set) == 0 || s.replaces) || !state && ev.frequency != recurring):
		why = verdict.StableValueName.With("no name suggests that the upsert changes " + set.Name)
	case !fromMessage(set):
		why = r.constantExemption(s, set)
	}
	if slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool {
		return c.Name == set.Name && c.Op == "=" && (!state || !o.IsKey(c, &s.chain))
	}) {
		return verdict.ConditionalWrite.With(set.Name)
	}
	if set.At != nil && set.At.Conditional {
		why = cmp.Or(why, verdict.PossibleGuard.With("the assignment to "+set.Name))
	}
	return cmp.Or(why, metadataName(set).Reason(verdict.AuxiliaryName))
}

// unresolved returns the reason for a value that the message may or may not determine.
func unresolved(set *valueflow.Assignment) verdict.Reason {
	return verdict.ValueUnresolved.With(fmt.Sprintf("%s (%s)", set.Name, set.From))
}

// plainConstantExemption assesses a constant in a column that is not named like a state.
// The column acts as one if another message stores a different constant.
func (r *rule) plainConstantExemption(s *candidate, set *valueflow.Assignment) verdict.Reason {
	why := verdict.StableValueName.With(fmt.Sprintf("%q is not named like a state", set.Name))
	if len(set.Consts) != 1 || s.table == "" {
		return why
	}
	writes := r.guards.CompetingWrites(s.home(), s.table, set)
	if !slices.ContainsFunc(writes, func(w guard.ColumnWrite) bool { return !w.Set.Unchanged && !slices.Equal(w.Set.Consts, set.Consts) }) {
		return cmp.Or(r.constantExemption(s, set), why)
	}
	if !heuristic.IsProse(set.Consts[0]) && slices.ContainsFunc(writes, func(w guard.ColumnWrite) bool {
		return w.Chain != nil && w.Differs(set) && !guard.SameDelivery(w.Chain, &s.chain)
	}) {
		return verdict.Reason{}
	}
	return why
}

// metadataName finds a name that suggests a key, version, timestamp or diagnostic.
func metadataName(set *valueflow.Assignment) heuristic.Match {
	return cmp.Or(heuristic.MetadataColumn.Find(set.Name), heuristic.VersionColumn.Find(set.Name), heuristic.WriteTimeColumn.Find(set.Name))
}

// constantExemption returns a reason unless a state is set to a constant that the
// message selects, or that competes with constants stored by other code.
func (r *rule) constantExemption(s *candidate, set *valueflow.Assignment) verdict.Reason {
	switch {
	case set.From != ir.FromConst || len(set.Consts) == 0:
		return unresolved(set)
	case slices.ContainsFunc(set.Consts, heuristic.IsProse):
		return verdict.StableValueName.With(set.Name + " is set to a phrase rather than a state")
	case len(set.Consts) > 1 && r.selectedByMessage(s, set):
		return verdict.Reason{}
	case len(set.Consts) > 1:
		return verdict.PossibleGuard.With("stored data selects the value of " + set.Name)
	}
	owner := s.table
	if set.At != nil && set.At.Owner != "" {
		owner = set.At.Owner
	}
	if set.At != nil && set.At.Const == "true" && r.values().Contradicted(owner, set.Func, heuristic.StateColumn.Matches, r.sharesStore(s.home())) {
		return verdict.Reason{}
	}
	value := set.Consts[0]
	var others []string
	if value != "true" { // an aggregate's flag may be cleared although that of its copy is not
		others = r.values().Others(owner, unqualified(set.Name), set.Consts, r.sharesStore(s.home()))
	}
	variable := false // whether other code stores a value that is not a constant
	for _, w := range r.guards.CompetingWrites(s.home(), s.table, set) {
		others = append(others, slices.DeleteFunc(slices.Clone(w.Set.Consts), func(c string) bool { return c == value })...)
		variable = variable || len(w.Set.Consts) == 0 && !w.Set.Unchanged
	}
	others = slices.DeleteFunc(others, func(c string) bool { return isFalse(c) && isFalse(value) })
	switch {
	case value == "true" && (variable || len(others) > 0):
		return verdict.Reason{}
	case len(others) > 0:
		return supersedingName(value, others).Reason(verdict.StableValueName)
	case variable && !heuristic.FinalState.Matches(value):
		return verdict.Reason{}
	case variable:
		return verdict.ValueUnresolved.With("other writes of " + set.Name)
	}
	return verdict.OnlyValue.With(set.Name)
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

// isState reports whether the column, field or field type is named like a state.
func isState(set *valueflow.Assignment) bool {
	return heuristic.StateColumn.Matches(set.Name) || set.At != nil && heuristic.StateColumn.Matches(set.At.Type)
}

// isFalse accepts both of PostgreSQL's spellings.
func isFalse(value string) bool { return value == "false" || value == "f" }

// fromMessage reports whether the value comes from the message, and not from a
// store or a remote call.
func fromMessage(set *valueflow.Assignment) bool {
	return set.From.Has(ir.FromMessage) && set.From&(ir.FromStored|ir.FromRemote) == 0
}

// selectedByMessage reports whether the choice among several constants may depend
// on the message, rather than only on stored data or a running total.
func (r *rule) selectedByMessage(s *candidate, set *valueflow.Assignment) bool {
	f := set.Func
	if f == nil || !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.DataTest() != nil }) {
		f = s.call().Func
	}
	return !r.guards.BranchesOnTotal(&s.chain, f) && (r.guards.BranchesOn(&s.chain, f, ir.FromMessage) || !r.guards.BranchesOn(&s.chain, f, ir.FromStored))
}

// ownProgress returns a reason if the write records how the handling of this message
// went, so that no other message competes for the row.
func (r *rule) ownProgress(s *candidate, o *store.Overwrite) verdict.Reason {
	for _, c := range o.Compared {
		if m := heuristic.MessageIDColumn.Find(c.Name); m.OK() && c.Op == "=" {
			return m.Reason(verdict.StableValueName)
		}
	}
	for i := range o.Sets {
		set := &o.Sets[i]
		if set.From != ir.FromConst || len(set.Consts) == 0 || !isState(set) {
			continue
		}
		if r.guards.RecordsFailure(&s.chain) {
			return verdict.OwnProgress.With("it follows a failure")
		}
		if r.guards.BranchesOnRemoteState(&s.chain) {
			return verdict.OwnProgress.With("it depends on a remote call")
		}
		if slices.ContainsFunc(r.guards.CompetingWrites(s.home(), s.table, set), func(x guard.ColumnWrite) bool {
			return x.Chain != nil && x.Differs(set) && guard.SameDelivery(x.Chain, &s.chain)
		}) {
			return verdict.OwnProgress.With("one delivery sets " + set.Name + " several times")
		}
	}
	return verdict.Reason{}
}

// A frequency is how often an event occurs in the life of an entity.
type frequency uint8

const (
	unknownFrequency frequency = iota
	creation
	milestone // a state that is usually reached once; its other data arrives once
	recurring
)

// An event is the frequency of a handler's messages and the name that suggests it.
type event struct {
	frequency frequency
	name      heuristic.Match
}

// eventOf classifies the messages of s by the event types that branches on the chain
// select, or else by the names of its functions, innermost first. A store method such
// as Update describes the row rather than the event, so its callers take precedence.
func (r *rule) eventOf(s *candidate) event {
	var best event
	for i := range slices.Backward(s.chain.Path) {
		for _, name := range r.guards.EventTypes(&s.chain, i) {
			if ev := eventNamed(name); ev.frequency > best.frequency {
				best = ev
			}
		}
		if best.frequency != unknownFrequency {
			return best
		}
	}
	for _, at := range slices.Backward(s.chain.Path) {
		switch ev := eventNamed(at.Func.Name); {
		case ev.frequency == recurring && at.Func.IsStoreMethod():
			best = ev
		case ev.frequency != unknownFrequency:
			return ev
		}
	}
	return best
}

func eventNamed(name string) event {
	for _, ev := range []event{
		{recurring, heuristic.RecurringEvent.Find(name)},
		{creation, heuristic.CreationEvent.Find(name)},
		{milestone, heuristic.MilestoneEvent.Find(name)},
	} {
		if ev.name.OK() {
			return ev
		}
	}
	return event{}
}
