package assignstate

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file holds the reasons not to report a whole statement. Those for a single column
// are in columns.go.

// A statement is one effect of a write on one chain.
type statement struct {
	*candidate
	e *ir.Effect
	// o is the state that e overwrites. If it is nil, noState says why.
	o       *store.Overwrite
	noState verdict.Reason
}

// deleteOfRecreatedRow recognizes a delete from a table that another message fills. A late
// delete may remove a newer row, but keys are rarely used again. It also recognizes a delete
// that may be half of a replacement.
func (r *rule) deleteOfRecreatedRow(w *statement) verdict.Reason {
	if w.e.Op != catalog.Delete {
		return verdict.Reason{}
	}
	isFilledByOthers := r.guards.OtherMessageWrites(&w.chain, w.e.TableID(), catalog.Insert, catalog.Upsert, catalog.Save)
	if !isFilledByOthers && !r.guards.RefillsUnread(&w.chain, w.e.TableID()) {
		return verdict.Reason{}
	}
	return cmp.Or(store.AuxiliaryReason(w.e), verdict.RecreatedRow.With(w.e.Table))
}

// noStateOverwritten recognizes an insert, delete or increment, for which it is sound, and
// a write to a log or cache or one that was not understood, for which it is not.
func noStateOverwritten(w *statement) verdict.Reason { return w.noState }

// unreadRest returns a reason if why finds each column of e harmless, but e may set further ones.
func unreadRest(e *ir.Effect, why verdict.Reason) verdict.Reason {
	switch {
	case why.Code != verdict.NoOverwrite && why.Code != verdict.OnlyValue, e.Op == catalog.Delete:
	case e.Data.Unread != "":
		return verdict.ColumnsUnresolved.With(e.Data.Unread)
	case e.Statement != nil && e.Statement.Partial:
		return verdict.SQLUnresolved.Reason()
	}
	return verdict.Reason{}
}

// fetchedJob recognizes the handler of a job that is given the answer of another service. That
// is current however late the job is, unless the service only translates what the job says.
func fetchedJob(w *statement) verdict.Reason {
	if !w.chain.Handler.IsFetched {
		return verdict.Reason{}
	}
	return verdict.ValueUnresolved.With("what was fetched for " + w.chain.Path[0].Func.Name)
}

// triggeredWrite recognizes a handler that does not use its message, such as one that
// recomputes a total. The order of such messages is irrelevant, unless the choice of
// handler carries information in the form of a constant.
func (r *rule) triggeredWrite(w *statement) verdict.Reason {
	mayInform := func(set valueflow.Assignment) bool {
		isUntraced := set.From == 0 || set.From.Has(ir.FromUnknown)
		return isUntraced || set.From == ir.FromConst
	}
	switch {
	case !r.guards.HandlerIgnoresPayload(w.chain.Path[0].Func):
		return verdict.Reason{}
	case w.chain.Handler.ReadsOwnJobs(): // a stored value may be the payload
		return verdict.ValueUnresolved.With("the job of " + w.chain.Path[0].Func.Name)
	case slices.ContainsFunc(w.o.Sets, mayInform):
		return verdict.TriggerOnly.With(w.chain.Path[0].Func.Name)
	}
	return verdict.NoOverwrite.Reason()
}

// keyedByMessage recognizes a row that is selected by a column such as message_id, or by the
// ID of the job. It is likely that no other message competes for that row.
func keyedByMessage(w *statement) verdict.Reason {
	for _, c := range w.o.Compared {
		switch m := heuristic.MessageIDColumn.Find(c.Name); {
		case c.Op != "=":
		case m.OK():
			return m.Reason(verdict.StableValueName)
		case w.chain.Sources(w.o.ComparedWith(c)).Has(ir.FromJobID):
			return verdict.OwnProgress.With("the row is that of the job")
		}
	}
	if slices.Contains(w.o.Keys, ir.MessageKeyPart) {
		return verdict.StableValueName.With("the key includes the ID of the message")
	}
	return verdict.Reason{}
}

// ownProgress applies the cases for a constant state that records how the handling of
// this message went, rather than what the message says. They do not apply if the statement also
// stores a state that the message reports.
func (r *rule) ownProgress(w *statement) verdict.Reason {
	isReported := func(set valueflow.Assignment) bool {
		return isState(&set) && fromMessage(&set) && !heuristic.DetailColumn.Matches(set.Name)
	}
	if slices.ContainsFunc(w.o.Sets, isReported) {
		return verdict.Reason{}
	}
	for i := range w.o.Sets {
		set := &w.o.Sets[i]
		if set.From != ir.FromConst || len(set.Consts) == 0 || !isState(set) {
			continue
		}
		c := &column{candidate: w.candidate, o: w.o, set: set, state: true}
		if why := verdict.FirstCase(c, r.currentState, r.stepOfOneDelivery); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// currentState applies the cases in which the handler finds out for itself which constant to store.
func (r *rule) currentState(c *column) verdict.Reason {
	return verdict.FirstCase(c, r.recordedFailure, r.recordedOutcome, r.recordedRemoteState, r.selectedByStore)
}

// recordedFailure recognizes a state that is set because the handler's own work failed:
//
//	if err := charge(order); err != nil { setStatus(order, "failed") }
//
// That is likely to be the latest news about the row.
func (r *rule) recordedFailure(c *column) verdict.Reason {
	if !r.guards.RecordsFailure(&c.chain) {
		return verdict.Reason{}
	}
	return verdict.OwnProgress.With("it follows a failure")
}

// recordedOutcome recognizes a state that says whether the handler's own work succeeded:
//
//	status := "done"; if err := run(task); err != nil { status = "failed" }
//
// The run that ends last is likely to be the latest news about the row.
func (r *rule) recordedOutcome(c *column) verdict.Reason {
	if len(c.set.Consts) < 2 || !r.guards.RecordsOutcome(&c.chain, c.set.Consts) {
		return verdict.Reason{}
	}
	return verdict.OwnProgress.With("the outcome of a call selects it")
}

// selectedByStore recognizes states between which stored data chooses:
//
//	if stock(id) > 0 { setStatus(id, "available") } else { setStatus(id, "sold_out") }
//
// A late message reads the current data, so it is likely to choose the current state.
func (r *rule) selectedByStore(c *column) verdict.Reason {
	for _, other := range r.guards.CompetingWrites(c.home(), c.tableID, c.set) {
		if other.Chain != nil && other.Differs(c.set) && r.guards.StoredDataSeparates(&c.chain, other.Chain) {
			return verdict.PossibleGuard.With("the new value of " + c.set.Name + " depends on a test of stored data")
		}
	}
	return verdict.Reason{}
}

// recordedRemoteState recognizes a state that another service's answer selects:
//
//	if fetch(id).Status == "captured" { setStatus(id, "paid") }
//
// The answer is likely to be current however late the message is.
func (r *rule) recordedRemoteState(c *column) verdict.Reason {
	if !r.guards.BranchesOnRemoteState(&c.chain) {
		return verdict.Reason{}
	}
	return verdict.OwnProgress.With("it depends on a remote call")
}

// stepOfOneDelivery recognizes a column that one delivery sets to several states, such as
// "running" and then "done". The row is likely to belong to that delivery.
func (r *rule) stepOfOneDelivery(c *column) verdict.Reason {
	for _, other := range r.guards.CompetingWrites(c.home(), c.tableID, c.set) {
		if other.Chain != nil && other.Differs(c.set) && guard.SameDelivery(other.Chain, &c.chain) {
			return verdict.OwnProgress.With("one delivery may set " + c.set.Name + " several times")
		}
	}
	return verdict.Reason{}
}

// overrule weighs the exemption why against the guard of o, which may be nil. A guard shows that the
// order matters, so it settles a doubt either way. If it is faulty, s is added to found.
// Without a guard, other evidence decides.
func (r *rule) overrule(found *overwrites, s *candidate, o *store.Overwrite, why verdict.Reason) verdict.Reason {
	if o == nil {
		return why
	}
	ordering := r.guards.OrderingGuard(&s.chain, o, s.tableID)
	s.noteGuard(o, ordering)
	switch {
	case ordering.Limit == limit.OrderingValues: // a faulty guard would have overruled the exemption
		return ordering.Reason
	case ordering.IsSafe() && !why.IsSafe(): // a sound guard ends the doubt
		return ordering.Verdict()
	case ordering == guard.Ordering{} && yieldsToEvidence(why):
		return r.weighEvidence(found, s, o, why)
	case ordering.Fault == nil: // nothing speaks against the exemption
		return why
	case excuses(why, ordering.Fault): // the fault does no harm where the exemption holds
		return why
	}
	isCompared := func(set valueflow.Assignment) bool { return store.SameColumn(set.Name, ordering.Fault.Column) }
	s.fault = ordering.Fault
	s.setColumn(&o.Sets[max(0, slices.IndexFunc(o.Sets, isCompared))], o)
	g := found.sites.of(s)
	g.unguarded = append(g.unguarded, s)
	return verdict.Reason{}
}

// weighEvidence is overrule for a write without a guard.
func (r *rule) weighEvidence(found *overwrites, s *candidate, o *store.Overwrite, why verdict.Reason) verdict.Reason {
	e := r.findEvidence(s, o)
	if why.Code == verdict.OrderAssumed && (e == nil || e.kind != storedVersion) { // the other writes have the same consumer
		e = r.findDisorder(s, o)
	}
	switch {
	case e == nil:
		return why
	case e.kind == rivalMessage && r.isExcusedByName(s, o, e.set, why): // the rival makes it a state
	case !e.isConclusive():
		return verdict.ContestedValue.With(e.describe())
	}
	s.evidence = e
	s.setColumn(e.set, o)
	g := found.sites.of(s)
	g.unguarded = append(g.unguarded, s)
	return verdict.Reason{}
}

// isExcusedByName reports whether only the name of its table or column keeps set from being reported.
func (r *rule) isExcusedByName(s *candidate, o *store.Overwrite, set *valueflow.Assignment, why verdict.Reason) bool {
	isName := why.Code == verdict.AuxiliaryName || why.Code == verdict.StableValueName
	if !isName || s.write.e.Auxiliary.Kind == ir.LabelTransient {
		return false
	}
	asState := &column{s, o, set, r.eventOf(s), true, fromMessage(set)}
	return !verdict.FirstCase(asState, r.columnExemption, r.orderedByBroker, r.soleOutcome).IsValid()
}

// excuses reports whether the exemption why holds although the guard has a fault.
func excuses(why verdict.Reason, fault *guard.OrderFault) bool {
	switch fault.Kind {
	case guard.RejectsNewer, guard.AdmitsLaterState: // it does harm even if messages arrive in order
		return false
	case guard.ComparesUnlocked, guard.ComparesOtherRow, guard.Bypassed: // a test of a state may serve another purpose
		return why.IsSafe() || !heuristic.VersionColumn.Matches(fault.Column)
	}
	return why.IsSafe()
}
