package missinginbox

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the reasons not to report a write.

// neverRedelivered recognizes a consumer that acknowledges on receipt, such as AMQP's
// with autoAck. It is sound, because the broker has forgotten the message. A handler that keeps an
// inbox shows that its sender repeats messages, as the relay of an outbox does.
func (c *checker) neverRedelivered(s *candidate) verdict.Reason {
	h := &s.chain.Handler
	if !guard.IsForgotten(h) {
		return verdict.Reason{}
	}
	for p := range c.guards.Protections(&s.chain) {
		if p.IsInbox {
			return verdict.Reason{}
		}
	}
	return verdict.NotRedelivered.With(h.Broker)
}

// noRepeatedChange recognizes a write that is not known to change the data twice:
//
//	UPDATE orders SET note = $2 WHERE id = $1
//
// The store model says whether that is sound, or the write was not understood.
func noRepeatedChange(s *candidate) verdict.Reason { return s.harmless }

// uncertainRedelivery recognizes a handler that is not known to see duplicates, such as
// one whose acknowledgement mode comes from a configuration file. The write may be unsafe.
func uncertainRedelivery(s *candidate) verdict.Reason {
	switch h := &s.chain.Handler; {
	case h.ModeCall.Node.Mode().CommitsFirst && !s.addsAmount():
		// Only its producer can repeat a message. That is rare, but too costly where an amount is added.
		return h.Delivery(verdict.AutoAckReplay, s.chain.Path[0].Func)
	case guard.MayBeRedelivered(h):
		return verdict.Reason{}
	case guard.IsForgotten(h): // see neverRedelivered
		return verdict.PossibleGuard.With("the handler keeps an inbox, which is not shown to cover this write")
	case h.Ack == "":
		return h.UnknownMode(s.chain.Path[0].Func.Name)
	default:
		return h.Delivery(verdict.AutoAckReplay, s.chain.Path[0].Func)
	}
}

// strongestGuard recognizes a duplicate guard; package guard has the cases. Only a proven
// one makes the write safe. checkthenact reports a test that two deliveries can both pass
// and a claim that a crash separates from the write, and the review asks about the rest.
// An incidental test says nothing about duplicates, so it only weakens the finding.
func (c *checker) strongestGuard(s *candidate) verdict.Reason {
	found := c.guards.StrongestGuard(&s.chain)
	switch {
	case found.Strength == guard.Incidental:
		s.incidental = found
		return verdict.Reason{}
	case !found.LacksAtomicity():
		return found.Reason
	case s.keyless:
		if _, _, ok := c.guards.UnlockedLookup(&s.chain, s.repeated); ok {
			return verdict.Reason{} // see unlockedLookup
		}
	}
	if found.Strength == guard.Racy {
		if why := c.guards.RaceGuard(&s.chain, found); why.IsValid() {
			return why
		}
	}
	return leaveToCheckThenAct(s, found.Reason)
}

// leaveToCheckThenAct returns why with the code that promises a verdict of checkthenact on the write.
// That rule does not examine logs or enqueues.
func leaveToCheckThenAct(s *candidate, why verdict.Reason) verdict.Reason {
	why.Code = verdict.UnlockedGuard
	if s.jobWrite != nil {
		why.Code = verdict.PossibleGuard
	}
	return cmp.Or(auditLog(s), why)
}

// unlockedLookup recognizes an insert that follows a lookup of its row. checkthenact reports
// that two deliveries can both find none.
func (c *checker) unlockedLookup(s *candidate) verdict.Reason {
	if !s.repeat.AddsRow() || s.keyless { // that rule needs a schema
		return verdict.Reason{}
	}
	look, _, ok := c.guards.UnlockedLookup(&s.chain, s.repeated)
	if !ok {
		return verdict.Reason{}
	}
	return leaveToCheckThenAct(s, verdict.UnlockedGuard.With(look.Node.Text).At(look.Node.Pos.Start()))
}

// preferProvenGuard returns a proven guard of s if why leaves a doubt, and otherwise why.
func (c *checker) preferProvenGuard(s *candidate, why verdict.Reason) verdict.Reason {
	if why.IsSafe() {
		return why
	}
	if found := c.guards.ProvenGuard(&s.chain); found.IsValid() {
		return found.Reason
	}
	return why
}

// indirectGuard recognizes a write whose inputs the first delivery has changed; package
// guard has the cases. None of them is sound.
func (c *checker) indirectGuard(s *candidate) verdict.Reason { return c.guards.IndirectGuard(&s.chain) }

// keyedCallback recognizes a write in a callback that an unimplemented method is given with the
// ID of the message, as in store.Once(m.ID, func...). That method is likely to skip a duplicate.
func keyedCallback(s *candidate) verdict.Reason {
	for _, at := range s.chain.Path {
		if e := at.Node.Entry; e != nil && e.ByName && e.Kind == catalog.RunInTx && e.Key >= 0 {
			return verdict.PossibleGuard.With(at.Node.Text).At(at.Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// partlyGuarded recognizes a write that one implementation of an interface guards and
// another does not. The first is likely to be a decorator that is always installed.
// Without this case, the guarded chain alone would make the site safe.
func partlyGuarded(g *group) verdict.Reason {
	if !g.unguarded || g.violation != nil {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("only some call chains are guarded")
}

// auditLog recognizes a row or entry with a name such as LogEntry,
// which is likely meant to record every attempt. A total stays wrong whoever adds to it,
// and a key that defeats a unique index is a mistake anywhere.
func auditLog(s *candidate) verdict.Reason {
	if s.repeat.Kind == store.RepeatAdd || s.repeat.Kind == store.RepeatKey || s.repeat.Despite != store.NoPrecaution {
		return verdict.Reason{}
	}
	if s.chain.Handler.Declared {
		return verdict.Reason{}
	}
	return guard.AuditLogName(s.chain.Path).Reason(verdict.AuxiliaryName)
}

// A statement is one effect of the write at the end of a chain.
type statement struct {
	chain *paths.Chain
	e     *ir.Effect
}

// findRepeat records in s the worst of the effects that a redelivery applies again. If
// there is none, it returns the weakest of the reasons.
func (c *checker) findRepeat(s *candidate, effects []ir.Effect) verdict.Reason {
	if len(effects) == 0 {
		return verdict.SQLUnresolved.Reason()
	}
	if s.jobWrite != nil {
		s.repeat, s.repeated = &store.Repeat{Kind: store.RepeatKey}, &effects[0]
		return verdict.Reason{}
	}
	var all verdict.Result
	for i := range effects {
		w := statement{&s.chain, c.pass.Prog.Store.Inline(&effects[i])}
		if why := verdict.FirstCase(w, outboxEvent); why.IsValid() {
			all.Add(why)
			continue
		}
		repeat, why := c.pass.Prog.Store.RepeatOf(w.e, w.chain)
		if why.Code == verdict.SchemaUnresolved {
			repeat = c.keylessInsert(w)
			s.keyless = s.keyless || repeat != nil
		}
		if repeat != nil {
			if why := verdict.FirstCase(w, c.drawnNumber); why.IsValid() {
				all.Add(why)
				continue
			}
			if other := (&candidate{chain: s.chain, repeat: repeat, repeated: w.e}); s.repeat == nil || other.outranks(s) {
				s.repeat, s.repeated = repeat, w.e
			}
			continue
		}
		all.Add(why)
		if why.Code == verdict.Idempotent {
			all.Add(verdict.FirstCase(w, readModifyWrite))
		}
		if why.Code == verdict.UniqueKey {
			all.Add(guard.HiddenAbort(c.pass.Prog.Program, w.chain.Path, w.e))
			all.Add(verdict.FirstCase(w, c.requeuedConflict))
			all.Add(verdict.FirstCase(w, c.writeAfterConflict))
		}
		if why.Code == verdict.ConditionalWrite {
			all.Add(verdict.FirstCase(w, c.passableCondition))
		}
	}
	if s.repeat != nil {
		return verdict.Reason{}
	}
	return all.Reasons[0]
}

// outboxEvent recognizes an insert into an outbox. Its consumers must tolerate duplicates
// anyway, so a second event is likely harmless. That does not hold for a webhook, where
// the outbox is the effect.
func outboxEvent(s statement) verdict.Reason {
	if s.e.Kind != catalog.OutboxWrite || s.chain.Handler.Discovery == handlers.ByWebhook {
		return verdict.Reason{}
	}
	return verdict.DuplicateEvent.With(s.e.Table)
}

// requeuedConflict recognizes an insert whose unique key makes a duplicate fail, in a handler that
// takes that for an outage:
//
//	if err := insert(e); err != nil { m.Nak(); return }
//
// No second row is stored, but the message comes back until the broker gives up.
func (c *checker) requeuedConflict(s statement) verdict.Reason {
	if s.e.Op != catalog.Insert || s.e.Conditional || s.e.Data.OnConflict {
		return verdict.Reason{}
	}
	if heuristic.InboxTable.Matches(s.e.Table) || c.pass.Prog.IR.Catalog.InboxTable(s.e.Table) {
		return verdict.Reason{} // a claim need only keep a duplicate from the work, which checkthenact verifies
	}
	path := c.guards.FromRoot(s.chain.Path)
	if path == nil {
		return verdict.Reason{}
	}
	root, _ := c.pass.Prog.Handlers.Root(path[0].Func.Symbol)
	errorRequeues := root.Ack == ir.AckReturn && root.OnError == ir.Redeliver
	if !errorRequeues && root.Ack != ir.AckExplicit {
		return verdict.Reason{}
	}
	if after := c.messages.Of(paths.Witness{Path: path}, outcome.Conflicts); !after.AsksAgain && !after.IsOutOfReach {
		return verdict.Reason{}
	}
	if c.guards.StrongestGuard(s.chain).Strength > guard.Incidental { // the next delivery does not get to the insert
		return verdict.Reason{}
	}
	return verdict.ConflictRequeued.With(s.e.Table)
}

// writeAfterConflict recognizes an insert whose unique key rejects a duplicate, in a handler that
// answers this with a write:
//
//	if err := insert(badge); err != nil { remove(badge); return err }
//
// No second row is stored, but the write may undo what the first delivery has done.
// The other half of an upsert does not, and has a site of its own.
func (c *checker) writeAfterConflict(s statement) verdict.Reason {
	rejection := outcome.Conflicts
	insert := s.chain.Path[len(s.chain.Path)-1].Node
	dropsRowCount := s.e.Statement != nil && !s.e.Statement.Returning && insert.ResultsIgnored
	switch {
	case classify.IgnoresDuplicates(s.e) && dropsRowCount: // nothing shows a duplicate
		return verdict.Reason{}
	case classify.IgnoresDuplicates(s.e):
		rejection = outcome.NoRow
	case s.e.Op != catalog.Insert, s.e.Conditional, s.e.Data.OnConflict: // a duplicate succeeds
		return verdict.Reason{}
	}
	writes := c.pass.Prog.Outcomes.After(s.chain.Path, rejection).Reactions(c.stateChanges.At)
	writes = slices.DeleteFunc(writes, func(write ir.Call) bool {
		isWrite := func(at ir.Call) bool { return at == write }
		return c.completesUpsert(write, s) && !c.pass.Prog.Outcomes.After(s.chain.Path, outcome.Fails).Reacts(isWrite)
	})
	if len(writes) == 0 {
		return verdict.Reason{}
	}
	return verdict.ConflictWrites.With(check.CallName(writes[0].Node)).At(writes[0].Node.Pos.Start())
}

// changesState reports whether a call stores an event, or writes to anything but a log or the like.
func changesState(at ir.Call) bool {
	return at.Node.HasEffect(func(e *ir.Effect) bool {
		return paths.IsWrite(e) && (!e.IsAuxiliary() || e.Op == catalog.Delete)
	})
}

// completesUpsert reports whether a call only updates columns that the insert s sets too, and to the same values of the message.
func (c *checker) completesUpsert(at ir.Call, s statement) bool {
	inserted, _ := s.e.Columns()
	isOther := func(column string) bool {
		isInserted := slices.ContainsFunc(inserted, func(name string) bool { return store.SameColumn(name, column) })
		return !isInserted && !heuristic.ModificationTime.Matches(column)
	}
	isInsertedValue := func(name string, updated valueflow.Origins) bool {
		return s.e.Statement != nil && slices.ContainsFunc(s.e.Statement.Set, func(set sqltext.Column) bool {
			inserted := s.chain.Tracer.OriginsAt(s.chain.Path, s.e.LineageOf(set))
			return store.SameColumn(set.Name, name) && slices.Equal(inserted.Fields, updated.Fields) && slices.Equal(inserted.Consts, updated.Consts)
		})
	}
	setsOtherValue := func(path []ir.Call, e *ir.Effect) bool {
		if e.Statement == nil {
			return e.SetsConstants
		}
		return slices.ContainsFunc(e.Statement.Set, func(set sqltext.Column) bool {
			from := s.chain.Tracer.At(path, e.LineageOf(set))
			switch {
			case heuristic.ModificationTime.Matches(set.Name):
				return false
			case !from.Has(ir.FromMessage), from.Has(ir.FromNondeterministic):
				return true
			}
			return !isInsertedValue(set.Name, s.chain.Tracer.OriginsAt(path, e.LineageOf(set)))
		})
	}
	for q := range c.pass.Prog.Recovery.EffectsUnder(at.Func, at.Node) {
		e := q.Effect
		switch updated, _ := e.Columns(); {
		case !paths.IsWrite(e):
		case e.Op != catalog.Update, !e.TableID().MustBe(s.e.TableID()), setsOtherValue(q.Path, e), slices.ContainsFunc(updated, isOther):
			return false
		}
	}
	return true
}

// passableCondition recognizes an increment whose condition need not stop a duplicate that comes
// after another message:
//
//	UPDATE accounts SET n = n + $2, last_event = $3 WHERE id = $1 AND last_event <> $3
func (c *checker) passableCondition(s statement) verdict.Reason {
	assigned, _ := s.e.Columns()
	totals := store.IncrementedColumns(s.e)
	if len(totals) == 0 {
		return verdict.Reason{}
	}
	var doubt verdict.Reason
	for _, test := range store.FilterOf(s.e).Comparisons {
		from := s.chain.Sources(test.Value)
		admitsOlder := from.Has(ir.FromMessage) && (test.Op == "<>" || test.Op == "is not" || test.Op == ">")
		switch {
		case !slices.Contains(assigned, test.Name), slices.Contains(totals, test.Name), test.From == sqltext.FromNull:
		case admitsOlder, from.Has(ir.FromNondeterministic), c.guards.MayPassOwnVersion(s.chain.Path, s.e, test):
			doubt = verdict.PossibleGuard.With("the condition on " + test.Name)
		default: // this one stops it
			return verdict.Reason{}
		}
	}
	return doubt
}

// readModifyWrite recognizes a column that is computed from one that the write changes:
//
//	UPDATE accounts SET balance = $2 -- where $2 is convert(balance)
//
// The statement looks idempotent, but the function need not be.
func readModifyWrite(s statement) verdict.Reason {
	e, chain := s.e, s.chain
	if e.Statement == nil {
		return recomputedField(s)
	}
	isChanged := func(r valueflow.Read) bool {
		isRead := func(c sqltext.Column) bool { return store.SameColumn(r.Field, c.Name) }
		return r.SeemsToShareTable(e) && (r.Field == "" || slices.ContainsFunc(e.Statement.Set, isRead))
	}
	isStored := func(field valueflow.Assignment) bool { return field.From.Has(ir.FromStored) }
	for _, column := range e.Statement.Set {
		value := e.LineageOf(column)
		if column.From != sqltext.FromParam || !slices.ContainsFunc(chain.Reads(value), isChanged) {
			continue
		}
		// A loaded entity is harmless if none of its fields is assigned a stored value.
		fields, _ := chain.Parts(value)
		if slices.ContainsFunc(fields, isStored) || (len(fields) == 0 && !store.IsUnchanged(column.Name, value, chain)) {
			return verdict.ReadModifyWrite.With(column.Name)
		}
	}
	return verdict.Reason{}
}

// recomputedField is readModifyWrite for a write without SQL text. It recognizes a value that is
// computed from what was read from the same field, or from an unknown one.
func recomputedField(s statement) verdict.Reason {
	var fields []ir.FieldLineage
	if whole := s.e.Data.Whole; whole != nil {
		fields = slices.Clone(whole.Fields)
	}
	for _, c := range s.e.Data.Clauses {
		if c.Kind == "set" && len(c.Params) == 1 {
			fields = append(fields, ir.FieldLineage{Name: strings.TrimRight(c.Text, " =?"), Of: c.Params[0]})
		}
	}
	for _, f := range fields {
		name := heuristic.Unqualified(f.Name)
		isOld := func(r valueflow.Read) bool { return r.Field == "" || store.SameColumn(r.Field, name) }
		from := s.chain.Sources(f.Of)
		isComputed := from.Has(ir.FromStored) && (from.Has(ir.FromMessage) || s.chain.IsSum(f.Of))
		if isComputed && slices.ContainsFunc(s.chain.Reads(f.Of), isOld) {
			return verdict.ReadModifyWrite.With(name)
		}
	}
	return verdict.Reason{}
}

// storedInbox applies if the worker of a stored inbox makes the write, and marks its row afterwards:
//
//	for _, m := range pending() { credit(m); markDone(m.ID) }
//
// The status is a duplicate check, although a broken one, and checkthenact reports it.
func (c *checker) storedInbox(s *candidate) verdict.Reason {
	mark, ok := c.pass.Prog.Recovery.LateMarkOf(s.effect().Node)
	if !ok || s.chain.Handler.Queue == "" {
		return verdict.Reason{}
	}
	return verdict.UnlockedGuard.With("the status in " + mark.Table.Name).At(mark.Leaf().Node.Pos.Start())
}
