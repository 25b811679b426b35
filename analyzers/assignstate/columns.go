package assignstate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file decides which column of a write a late message could regress. pickColumn tries the cases
// of columnExemption on each assignment, and then the order of the broker. Of the columns that remain
// it prefers a state:
//
//	UPDATE orders SET updated_at = now(), note = $2, status = $3 WHERE id = $1 // status

// A column is one assignment of an overwrite.
type column struct {
	*candidate
	o     *store.Overwrite
	set   *valueflow.Assignment
	event event
	// state reports whether the column is named like a state, and copied whether its
	// value comes from the message.
	state, copied bool
}

// mayInsert reports whether the write is an upsert that may only be meant to create the row.
func (c *column) mayInsert() bool { return c.o.Upsert && !c.o.Loaded }

// isPlainUpdate reports whether an update stores a value of the handler's own in a column
// that is not named like a state.
func (c *column) isPlainUpdate() bool { return !c.copied && !c.state && !c.mayInsert() }

// pickColumn returns the assignment to report. If there is none, it returns the reason.
// The order of preference is part of the fingerprint.
func (r *rule) pickColumn(s *candidate, o *store.Overwrite) (*valueflow.Assignment, verdict.Reason) {
	var flag, since, other, changing, detail, constant *valueflow.Assignment
	var skipped, skippedStates verdict.Result
	event := r.eventOf(s)
	for i := range o.Sets {
		set := &o.Sets[i]
		c := &column{s, o, set, event, isState(set), fromMessage(set)}
		if !c.state && other != nil {
			continue
		}
		why := r.columnExemption(c)
		// Evidence that the column changes overrules everything but a condition or setting.
		firm := why.Code == verdict.ConditionalWrite || why.Code == verdict.DeclaredOrder
		overruled := why.IsValid() && !firm && r.changes(s, o, set, event)
		if overruled || !why.IsValid() {
			why = verdict.FirstCase(c, r.orderedByBroker)
		}
		switch {
		case why.IsValid():
			skipped.Add(why)
			if c.state {
				skippedStates.Add(why)
			}
		case overruled:
			changing = cmp.Or(changing, set)
		case !c.state && !c.copied:
			constant = cmp.Or(constant, set)
		case !c.state && heuristic.DetailColumn.Matches(set.Name):
			detail = cmp.Or(detail, set)
		case !c.state:
			other = set
		case slices.Equal(set.Consts, []string{"true"}):
			flag = cmp.Or(flag, set)
		case heuristic.StateTimeColumn.Matches(set.Name):
			since = cmp.Or(since, set)
		default: // a state
			return set, verdict.Reason{}
		}
	}
	if set := cmp.Or(flag, since, other, changing, detail, constant); set != nil {
		return set, verdict.Reason{}
	}
	why := skipped.Reasons[0]
	if skippedStates.Verdict == verdict.Unknown && len(skippedStates.Reasons) > 0 {
		why = skippedStates.Reasons[0] // a doubt about a state matters most
	}
	if i := slices.IndexFunc(o.Set, func(c sqltext.Column) bool { return c.Ref == "case" }); i >= 0 && why.IsSafe() {
		return nil, verdict.PossibleGuard.With("the CASE for " + o.Set[i].Name) // o.Sets lacks that column
	}
	writesOthersBack := o.Loaded && len(o.Set) > len(o.Sets)
	if writesOthersBack && (why.Code == verdict.NoOverwrite || why.Code == verdict.OnlyValue) {
		return nil, verdict.ReadModifyWrite.With(s.table)
	}
	if o.Unread != "" && why.IsSafe() { // that reason holds only for the other columns
		return nil, verdict.ColumnsUnresolved.With(o.Unread)
	}
	return nil, why
}

// columnExemption returns a reason if a late message is not expected to regress c.
func (r *rule) columnExemption(c *column) verdict.Reason {
	return verdict.FirstCase(c,
		r.declaredFinalState,
		keyOfUpsert,
		r.generatedValue,
		r.reloadedValue,
		writtenBack,
		remoteValue,
		requiredOldValue,
		referenceInFetchedRow,
		untracedValue,
		r.plainConstant,
		oneTimeEvent,
		creatingUpsert,
		r.uncontestedState,
		conditionalAssignment,
		r.metadataColumn,
	)
}

// declaredFinalState recognizes the one state that the settings declare to supersede all
// others, as with final: [cancelled]. It implements that setting, for which the user vouches.
func (r *rule) declaredFinalState(c *column) verdict.Reason {
	if !r.setsOnlyFinalState(c.candidate, c.set) {
		return verdict.Reason{}
	}
	return verdict.Reason{Code: verdict.DeclaredOrder, Detail: c.set.Consts[0] + " is final", IsFinalState: true}
}

// keyOfUpsert recognizes a field of the primary key in an upsert of a whole entity. It is sound because
// that field selects the row, and so has the stored value.
func keyOfUpsert(c *column) verdict.Reason {
	if entity := c.effect.Entity; entity == nil || !c.o.Upsert || !entity.Declared || !slices.Contains(entity.Primary, c.set.Name) {
		return verdict.Reason{}
	}
	return verdict.NoOverwrite.Reason()
}

// generatedValue recognizes a clock or random value, as in touched = now(). It is sound
// because a late message stores no older value; arrivals checks the clocks.
func (r *rule) generatedValue(c *column) verdict.Reason {
	if c.state || c.set.From&^ir.FromConst != ir.FromNondeterministic {
		return verdict.Reason{}
	}
	// A time that another message clears is a flag, as banned_at is.
	clears := func(w guard.ColumnWrite) bool { return w.Chain != nil && w.Set.From == ir.FromConst }
	if !heuristic.WriteTimeColumn.Matches(c.set.Name) && slices.ContainsFunc(r.rivals(c), clears) {
		return verdict.ContestedValue.With("another message clears " + c.set.Name)
	}
	return verdict.NoOverwrite.Reason()
}

// reloadedValue recognizes a copy that takes the current value of its source instead of the one in the message.
// It is sound because the source stays locked until the copy commits.
func (r *rule) reloadedValue(c *column) verdict.Reason {
	if !r.guards.CopiesLockedRow(&c.chain, c.o, c.tableID, c.set) {
		return verdict.Reason{}
	}
	return verdict.NoOverwrite.With("it copies a locked row")
}

// writtenBack recognizes a column that is stored as it was loaded. The message does not
// determine it, but the write may undo a concurrent change.
func writtenBack(c *column) verdict.Reason {
	if !c.set.Unchanged {
		return verdict.Reason{}
	}
	return verdict.ReadModifyWrite.With(c.set.Name)
}

// remoteValue recognizes the answer of another service, such as a status that is fetched
// by ID. It is sound because the answer is current however late the message is.
func remoteValue(c *column) verdict.Reason {
	if c.set.From&^ir.FromConst != ir.FromRemote {
		return verdict.Reason{}
	}
	return verdict.NoOverwrite.Reason()
}

// referenceInFetchedRow recognizes an ID from the message in a row that is otherwise filled from
// the answer of another service. It is likely to say what was fetched, and never to change.
func referenceInFetchedRow(c *column) verdict.Reason {
	isFetched := func(set valueflow.Assignment) bool { return set.From.Has(ir.FromRemote) }
	if c.state || !c.copied || !slices.ContainsFunc(c.o.Sets, isFetched) {
		return verdict.Reason{}
	}
	return heuristic.ReferenceColumn.Find(c.set.Name).Reason(verdict.StableValueName)
}

// requiredOldValue recognizes a column that the write also compares:
//
//	UPDATE orders SET owner = $2 WHERE id = $1 AND owner = ''
//
// It is sound because the write replaces only that value. A condition on a state is checked as
// an ordering guard instead.
func requiredOldValue(c *column) verdict.Reason {
	for _, test := range c.o.Compared {
		if test.Name == c.set.Name && test.Op == "=" && test.Bypass == sqltext.NoBypass && !c.state {
			return verdict.ConditionalWrite.With(c.set.Name)
		}
	}
	return verdict.Reason{}
}

// untracedValue recognizes a value that is neither constant nor known to come from the
// message, such as one from another table. The message may or may not determine it.
func untracedValue(c *column) verdict.Reason {
	// A state that is loaded, and that no constant replaces, may only be written back.
	isLoaded := c.set.From&(ir.FromStored|ir.FromConst) == ir.FromStored
	if c.copied || c.state && !isLoaded || c.set.From == ir.FromConst {
		return verdict.Reason{}
	}
	return unresolved(c.set)
}

// plainConstant recognizes a constant in a column that is not named like a state, as in
// source = 'import'. It is sound if no code stores anything else there, and likely if no
// other message stores another constant.
func (r *rule) plainConstant(c *column) verdict.Reason {
	if !c.isPlainUpdate() {
		return verdict.Reason{}
	}
	return r.plainConstantExemption(c.candidate, c.set)
}

// oneTimeEvent recognizes the data of an event such as OrderCreated or OrderShipped, which
// is likely to arrive once. A state still counts, unless the event creates its row.
func oneTimeEvent(c *column) verdict.Reason {
	once := false
	switch {
	case c.isPlainUpdate(): // the other writes of the column decide
	case c.event.frequency == milestone:
		once = !c.state
	case c.event.frequency == creation:
		once = !c.state || c.mayInsert() || !heuristic.CreatesOtherThan(c.event.name.Name, c.table)
	}
	if !once {
		return verdict.Reason{}
	}
	return c.event.name.Reason(verdict.StableValueName)
}

// creatingUpsert recognizes an upsert that is likely to serve only to make a creation
// idempotent:
//
//	INSERT INTO users (id, email) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET email = $2
func creatingUpsert(c *column) verdict.Reason {
	// A state that is set by the handler is an initial one, unless ON CONFLICT names it.
	initialValue := !c.copied && (!c.state || len(c.o.Set) == 0 || c.replaces)
	arrivesOnce := !c.state && c.event.frequency != recurring
	if !c.mayInsert() || !(initialValue || arrivesOnce) {
		return verdict.Reason{}
	}
	return verdict.StableValueName.With("the upsert may only create the row, with a first value for " + c.set.Name)
}

// uncontestedState recognizes a state that the handler chooses and that no other value
// should replace, as in status = 'cancelled'. It is sound if the program stores no other
// value, and likely if the name suggests a final state.
func (r *rule) uncontestedState(c *column) verdict.Reason {
	if c.copied || c.isPlainUpdate() {
		return verdict.Reason{}
	}
	return r.constantExemption(c.candidate, c.set)
}

// conditionalAssignment recognizes a field that is assigned depending on its own value:
//
//	if order.Owner == "" { order.Owner = e.Owner }
//	if order.Status == "open" { order.Status = "paid" }; db.Updates(map[string]any{"status": order.Status})
//
// It is only likely, because nothing shows that the row is locked.
func conditionalAssignment(c *column) verdict.Reason {
	if isConditional := c.set.At != nil && c.set.At.Conditional; !isConditional && !c.replacesTestedValue() {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("the assignment to " + c.set.Name)
}

// replacesTestedValue reports whether c is either written back, or set to a constant where its stored value equals another.
func (c *column) replacesTestedValue() bool {
	if c.set.From != ir.FromStored|ir.FromConst {
		return false
	}
	var assigns []ir.Assign
	for _, at := range c.chain.Path {
		for _, a := range at.Func.Assigns {
			if a.Const != "" && store.SameColumn(a.Field, c.set.Name) {
				assigns = append(assigns, a)
			}
		}
	}
	return len(assigns) > 0 && !slices.ContainsFunc(assigns, func(a ir.Assign) bool { return !a.Conditional })
}

// metadataColumn recognizes a column such as last_error or updated_at, in which an older
// value is likely to do no harm.
func (r *rule) metadataColumn(c *column) verdict.Reason {
	name := metadataName(c.set)
	if name.OK() && r.isSwitched(c) {
		return verdict.Reason{}
	}
	return name.Reason(verdict.AuxiliaryName)
}

// orderedByBroker recognizes a column that only the messages of one ordered topic set. It
// is sound if their key identifies the row.
func (r *rule) orderedByBroker(c *column) verdict.Reason {
	return r.guards.OrderedByBroker(&c.chain, c.home(), c.tableID, c.set)
}

// unresolved returns the reason for a value that the message may or may not determine.
func unresolved(set *valueflow.Assignment) verdict.Reason {
	return verdict.ValueUnresolved.With(fmt.Sprintf("%s (possible sources: %s)", set.Name, set.From))
}

// metadataName finds a name that suggests a key, version, timestamp or diagnostic.
func metadataName(set *valueflow.Assignment) heuristic.Match {
	return cmp.Or(heuristic.MetadataColumn.Find(set.Name), heuristic.VersionColumn.Find(set.Name), heuristic.WriteTimeColumn.Find(set.Name))
}

// isState reports whether the column, field or field type is named like a state.
func isState(set *valueflow.Assignment) bool {
	return heuristic.StateColumn.Matches(set.Name) || set.At != nil && heuristic.StateColumn.Matches(set.At.Type)
}

// fromMessage reports whether the value comes from the message, and not from a
// store or a remote call.
func fromMessage(set *valueflow.Assignment) bool {
	return set.From.Has(ir.FromMessage) && set.From&(ir.FromStored|ir.FromRemote) == 0
}
