package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file infers the shape of a call of an outbox, inbox or store, and lowers shapes to effects.

func (s *shape) isNamedStore() bool {
	return s.ownerIs(heuristic.StoreInterface, heuristic.DatabaseRole) || s.isOnTx()
}

// isOnTx reports whether the receiver is a transaction, or a store that is lent to a callback.
func (s *shape) isOnTx() bool {
	_, isParam := s.recv.(*ssa.Parameter)
	isLent := isParam && s.fn.Parent() != nil && len(s.methods) > 1 && !s.ownerIs(heuristic.BrokerRole)
	return s.isTx(s.recv.Type()) || s.isPlaceholder && isLent && s.isPort(s.recv.Type())
}

// record returns the index and type name of the first argument that is a struct, or [catalog.NoArg].
func (s *shape) record() (int, string) {
	for _, i := range s.data {
		if name := recordName(ssax.Unbox(s.args[i]).Type()); name != "" {
			return i, name
		}
	}
	return catalog.NoArg, ""
}

// recordName returns the name of the struct that t is or holds, or "" if it is none or a time.
func recordName(t types.Type) string {
	if _, ok := ssax.ElementType(t).Underlying().(*types.Struct); ok && !ssax.IsTime(t) {
		return ssax.TypeName(t)
	}
	return ""
}

func (s *shape) inferOutbox() {
	entity, record := s.record()
	stores := heuristic.RecordVerb.Matches(s.name) || heuristic.PublishMethod.Matches(s.name)
	isNamed := heuristic.OutboxTable.Find(s.name, record, recordName(s.result())).OK() || s.ownerIs(heuristic.OutboxTable)
	isRelayed := s.hasMethod(heuristic.RelayMethod) && (heuristic.RelayMethod.Matches(s.name) || heuristic.WaitingState.Matches(s.name))
	marks := heuristic.RelayMethod.Matches(s.name) || heuristic.DeleteVerb.Matches(s.name) || heuristic.SettleVerb.Matches(s.name)
	marks = marks || s.ownerIs(heuristic.OutboxTable) && heuristic.InboxRole.Matches(s.name) // outbox.MarkProcessed
	isRelayed = isRelayed || slices.ContainsFunc(s.methods, func(m *types.Func) bool { return s.listsPending(m) && (marks || m.Name() == s.name) })
	// A transaction cannot reach a broker, so tx.Enqueue(event) stores the event.
	emitsInTx := (s.isOnTx() || s.Handle.Arg >= 0 || s.hasMethod(heuristic.TxHelperFunc)) && heuristic.PublishMethod.Matches(s.name)
	switch {
	case !isNamed && !isRelayed && !emitsInTx:
		return
	case s.ownerIs(heuristic.BrokerRole) && !s.ownerIs(heuristic.OutboxTable) && !emitsInTx: // it is given a row to send
		return
	case recordName(s.result()) != "" && entity < 0:
		s.Kind, s.statement = catalog.Read, "SELECT id, payload FROM outbox WHERE sent_at IS NULL"
		if heuristic.LockingRead.Matches(s.name) {
			s.statement += " FOR UPDATE SKIP LOCKED"
		}
	case len(s.data) > 0 && marks:
		s.Kind, s.statement, s.Key = catalog.Write, "UPDATE outbox SET sent_at = now() WHERE id = ?", s.data[0]
	case heuristic.OutboxMarkMethod.Matches(s.name):
		s.Kind, s.Op = catalog.Write, classify.OutboxMark
	case stores && (s.isMethod() || !heuristic.PublishMethod.Matches(s.name)):
		s.Kind, s.Op = catalog.OutboxWrite, catalog.Insert
	default:
		return
	}
	s.tables = []string{"outbox"}
}

// listsPending reports whether m returns the messages that wait to be sent.
func (s *shape) listsPending(m *types.Func) bool {
	if m.Signature().Results().Len() == 0 || !heuristic.WaitingState.Find(heuristic.Words(m.Name())...).OK() && !s.hasMethod(heuristic.RelayMethod) {
		return false
	}
	row := ssax.ElementType(m.Signature().Results().At(0).Type())
	return s.p.types.isEvent("", row) || ssax.HasMember(row, heuristic.StoredMessageMembers...)
}

// inferInbox recognizes a set of keys, by its name or because it can do nothing but test and add them.
func (s *shape) inferInbox() {
	_, record := s.record()
	isNamed := heuristic.InboxRole.Matches(s.name) || s.ownerIs(heuristic.InboxRole) || heuristic.DedupeName.Matches(record)
	isPaired := s.takesOnlyMessageID() && s.hasSibling(func(other *shape) bool { // Known(m.ID) and Note(m.ID)
		return other.takesOnlyMessageID() && other.returnsValue() != s.returnsValue() && slices.Equal(other.owners, s.owners)
	})
	switch {
	case len(s.data) == 0, !isNamed && !isPaired && !s.isKeySet() && !s.recordsMessageID():
		return
	case s.ownerIs(heuristic.SupportRole) && !s.ownerIs(heuristic.InboxRole): // metrics.RecordProcessed
		return
	}
	const insert = "INSERT INTO inbox (message_id) VALUES (?)"
	isClaim := func(other *shape) bool {
		return ssax.IsBool(other.result()) && heuristic.RecordVerb.Matches(other.name)
	}
	switch adds := heuristic.RecordVerb.Matches(s.name) || s.takesOnlyMessageID() && !s.returnsValue() && !s.hasSibling(isClaim); {
	case adds && ssax.IsBool(s.result()):
		s.Kind, s.statement = catalog.Write, insert+" ON CONFLICT (message_id) DO NOTHING"
	case adds:
		s.Kind, s.statement = catalog.Write, insert
	case s.returnsValue() && (isPaired || s.hasRecorder()):
		s.Kind, s.statement = catalog.Read, "SELECT 1 FROM inbox WHERE message_id = ?"
	case heuristic.DeleteVerb.Matches(s.name):
		s.Kind, s.statement = catalog.Write, "DELETE FROM inbox WHERE message_id = ?"
	default:
		return
	}
	s.Key = s.data[0]
}

// hasRecorder reports whether another method, or another call of the function, may record what
// s looks up. Otherwise s may do that itself.
func (s *shape) hasRecorder() bool {
	records := func(name string) bool {
		return heuristic.RecordVerb.Matches(name) && (heuristic.InboxRole.Matches(name) || len(heuristic.Words(name)) == 1 || s.ownerIs(heuristic.InboxRole))
	}
	for call := range ssax.Instrs[*ssa.Call](s.fn) {
		if !call.Call.IsInvoke() && call.Call.StaticCallee() == nil && records(variableName(call.Call.Value)) {
			return true
		}
	}
	return slices.ContainsFunc(s.methods, func(m *types.Func) bool { return records(m.Name()) })
}

// isMessageID reports whether an argument is the ID of an event.
func (s *shape) isMessageID(i int) bool {
	field, owner := ssax.LoadedField(s.args[i])
	if getter, ok := s.args[i].(*ssa.Call); ok && getter.Call.IsInvoke() {
		field, owner = getter.Call.Method.Name(), getter.Call.Value
	}
	if heuristic.UniqueMessageField.Find(field, s.paramName(i)).OK() {
		return true
	}
	isOfEvent := owner != nil && (s.p.types.isEvent(variableName(owner), owner.Type()) || heuristic.JobType.Matches(ssax.TypeName(owner.Type())))
	isHandled := owner != nil && isPreexisting(owner) && heuristic.ReactionFunc.Matches(ssax.Outermost(s.fn).Name())
	return (isOfEvent || isHandled) && heuristic.PrimaryKeyColumn.Matches(field)
}

// takesOnlyMessageID reports whether the call can do no more than test or keep the ID of an event.
func (s *shape) takesOnlyMessageID() bool {
	hasOtherUse := heuristic.DeleteVerb.Matches(s.name) || heuristic.IncrementVerb.Matches(s.name) || s.returnsValue() && !ssax.IsBool(s.result())
	keys := slices.DeleteFunc(slices.Clone(s.data), func(i int) bool { // without a consumer's name before the ID, or a time
		return i == s.data[0] && isConstant(s.args[i]) || ssax.IsTime(s.args[i].Type())
	})
	return len(keys) == 1 && s.isMessageID(keys[0]) && !hasOtherUse
}

// recordsMessageID reports whether a store is given nothing but the ID of an event to keep.
func (s *shape) recordsMessageID() bool {
	mayRefuse := s.returnsValue() && heuristic.RecordVerb.Matches(s.name) || !s.returnsValue() && s.expectsError()
	return s.takesOnlyMessageID() && (heuristic.AppendVerb.Matches(s.name) || mayRefuse) && s.isStore()
}

func (s *shape) isKeySet() bool {
	if catalog.CommandNamed(s.name).Kind == catalog.Dedupe {
		return true
	}
	if !s.hasMethod(heuristic.MembershipVerb) || !s.hasMethod(heuristic.RecordVerb) {
		return false
	}
	holdsData := func(t types.Type) bool { return recordName(t) != "" && !s.isTx(t) || isAmount(t) }
	for _, m := range s.methods {
		if len(heuristic.Words(m.Name())) > 1 || ssax.Param(m.Signature(), holdsData) >= 0 {
			return false
		}
	}
	return true
}

func isAmount(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsNumeric != 0 && ssax.TypeName(t) != "Duration"
}

// isStore reports whether the callee appears to keep business data.
func (s *shape) isStore() bool {
	switch {
	case s.ownerIs(heuristic.CacheType, heuristic.SupportRole), heuristic.CacheType.Matches(s.name):
		return false
	case s.isNamedStore(), s.Handle.Arg >= 0:
		return true
	case s.ownerIs(heuristic.RemoteRole, heuristic.BrokerRole):
		return false
	case s.isPlaceholder && s.isMethod() && !s.p.types.isEvent("", s.recv.Type()) && !s.ownerIs(heuristic.ConsumerType) && s.hasChange():
		return true
	case !s.isMethod():
		return heuristic.WriteMethod.Matches(s.name) || heuristic.DeltaVerb.Matches(s.name) || heuristic.ReadVerb.Matches(s.name)
	}
	mayWrite := s.hasMethod(heuristic.WriteMethod) || s.hasMethod(heuristic.OutboxMarkMethod) || s.hasMethod(heuristic.AssignVerb)
	mayRead := slices.ContainsFunc(s.methods, func(m *types.Func) bool { // Get(id), or Level(id) beside SetLevel
		return heuristic.ReadVerb.Matches(m.Name()) || m.Signature().Params().Len() > 0 && ssax.HasMember(s.recv.Type(), "Set"+m.Name())
	})
	if s.hasMethod(heuristic.SaveVerb) || s.hasMethod(heuristic.DeltaVerb) {
		return true // such a method suffices alone
	}
	return mayWrite && (mayRead || s.ownerIs(heuristic.CollectionRole))
}

// hasChange reports whether the receiver has a method that is named like a write, or the call is given an amount.
func (s *shape) hasChange() bool {
	return s.hasMethod(heuristic.WriteMethod) || s.hasMethod(heuristic.RecordVerb) || s.hasMethod(heuristic.AssignVerb) || slices.ContainsFunc(s.data, s.isDelta)
}

// isDelta reports whether an argument is a number that the callee appears to add or subtract.
func (s *shape) isDelta(i int) bool {
	if !isAmount(s.args[i].Type()) {
		return false
	}
	stores := heuristic.AssignVerb.Matches(s.name) || heuristic.RecordVerb.Matches(s.name) || heuristic.SaveVerb.Matches(s.name)
	isQuantity := heuristic.QuantityParam.Find(s.paramName(i), variableName(s.args[i])).OK()
	return heuristic.DeltaVerb.Find(s.name, s.paramName(i)).OK() || isQuantity && !stores && s.isCommand()
}

// loads reports whether the receiver has a method that returns the named struct.
func (s *shape) loads(record string) bool {
	return slices.ContainsFunc(s.methods, func(m *types.Func) bool {
		return m.Signature().Results().Len() > 0 && recordName(m.Signature().Results().At(0).Type()) == record
	})
}

// lacksRowKey reports whether no argument of an insert is named like the key of the new row.
func (s *shape) lacksRowKey() bool {
	return !slices.ContainsFunc(s.data, func(i int) bool {
		return s.isMessageID(i) || heuristic.MayBeKeyOf(s.paramName(i), cmp.Or(s.noun(), s.tables[0]))
	})
}

// inferAccess recognizes a read or write of a store. A write has operands only if its names say
// what it does with them.
func (s *shape) inferAccess() {
	if !s.isStore() || heuristic.PublishMethod.Matches(s.name) || heuristic.InboxRole.Matches(s.name) || ssax.Param(s.sig, ssax.IsFunc) >= 0 {
		return
	}
	if s.sig.Params().Len() == 1 && ssax.Param(s.sig, ssax.IsError) == 0 && ssax.IsBool(s.result()) { // IsTemporary(err)
		return
	}
	entity, record := s.record()
	s.tables = []string{cmp.Or(record, cmp.Or(s.owners...), "store")}
	op := classify.OpByName(s.name)
	switch {
	case op != "":
	case heuristic.AppendVerb.Matches(s.name), entity >= 0 && heuristic.DeltaVerb.Matches(s.name) && heuristic.RecordVerb.Matches(s.name): // AddEntry(e)
		op = catalog.Insert
	case entity >= 0 && len(s.data) == 1 && s.isCommand() && s.loads(record):
		op = catalog.Save
	}
	writes := op != "" || heuristic.WriteMethod.Matches(s.name) || heuristic.DeltaVerb.Matches(s.name) || heuristic.RecordVerb.Matches(s.name)
	switch {
	case types.IsInterface(s.result()) && len(s.data) == 0: // tx.Accounts()
		s.Kind = catalog.Bind
	case heuristic.ReadVerb.Matches(s.name), !writes && s.returnsValue() && !ssax.IsBool(s.result()):
		s.Kind, s.tables = catalog.Read, slices.Compact([]string{cmp.Or(recordName(s.result()), s.tables[0]), s.tables[0]})
		if isAmount(s.result()) {
			s.column = cmp.Or(s.noun(), "value")
		}
	case ssax.IsBool(s.result()) && len(s.data) > 0 && (writes || s.sig.Results().Len() > 1): // it tells whether it made the change
		s.Kind, s.Key = catalog.Write, s.data[0]
		s.statement = `UPDATE "` + cmp.Or(s.noun(), s.name) + `" SET state = 'done' WHERE id = ? AND state = 'pending'`
	case !writes && (len(s.data) == 0 || heuristic.HousekeepingVerb.Matches(s.name) || !returnsOnlyError(s.sig)):
	case s.mayBeGuarded(), op == catalog.Insert && s.expectsError():
		s.Kind, s.Op = catalog.Write, catalog.Conditional
	case entity >= 0 && op != "" && op != catalog.Increment:
		s.Kind, s.Op, s.Entity = catalog.Write, op, entity
		if op == catalog.Upsert {
			s.Op = catalog.Save
		}
	case op == catalog.Insert && (s.returnsValue() || s.lacksRowKey()) && !heuristic.DeltaVerb.Matches(s.name) && len(s.data) > 0: // the row gets a new ID
		s.Kind, s.Op = catalog.Write, op
	default:
		s.Kind, s.Op = catalog.Write, catalog.Save
		s.inferUpdate()
	}
}

// mayBeGuarded reports whether the callee is given what it needs to reject a duplicate or late message.
func (s *shape) mayBeGuarded() bool {
	return heuristic.GuardedWrite.Matches(s.name) || slices.ContainsFunc(s.data, func(i int) bool {
		isSecondKey := len(s.data) > 2 && s.isMessageID(i) && (i != s.data[0] || !heuristic.AssignVerb.Matches(s.name))
		field, _ := ssax.LoadedField(s.args[i])
		isEventTime := field != "" && ssax.IsTime(s.args[i].Type()) && heuristic.AssignVerb.Matches(s.name)
		return isSecondKey || isEventTime || heuristic.MessageIDColumn.Matches(field) ||
			heuristic.GuardedWrite.Matches(s.paramName(i)) || heuristic.VersionColumn.Find(s.paramName(i), variableName(s.args[i])).OK()
	})
}

// expectsError reports whether the function refers to a particular error, such as ErrDuplicate.
func (s *shape) expectsError() bool {
	for fn := s.fn; fn != nil; fn = fn.Parent() {
		for load := range ssax.Instrs[*ssa.UnOp](fn) {
			if ssax.LoadedGlobal(load) != nil && ssax.IsError(load.Type()) {
				return true
			}
		}
	}
	return false
}

// noun returns the name of the method without its verb, as the name of a column, or "".
func (s *shape) noun() string {
	words := heuristic.Words(s.name)
	if len(words) > 1 || heuristic.ReadVerb.Matches(s.name) || s.Kind == catalog.Write && len(words) > 0 {
		words = words[1:]
	}
	if noun := strings.TrimPrefix(strings.Join(words, "_"), "to_"); isColumnName(noun) {
		return noun
	}
	return ""
}

// inferUpdate sets the statement of a write that takes a key and then values, as Credit(id, amount)
// and SetStatus(id, status) do.
func (s *shape) inferUpdate() {
	if len(s.data) == 0 {
		return
	}
	key, values := s.args[s.data[0]], s.data[1:]
	total := cmp.Or(s.noun(), "total")
	var set []string
	for _, i := range values {
		column := strings.Join(heuristic.Words(s.paramName(i)), "_")
		if len(column) <= 1 || len(values) == 1 && isAmount(s.args[i].Type()) { // the method names it better
			column = cmp.Or(s.noun(), "value")
		}
		switch arg := s.args[i]; {
		case heuristic.ReferenceColumn.Matches(s.paramName(i)) && !heuristic.AssignVerb.Matches(s.name) && !s.isTx(s.recv.Type()):
			return // a second key may identify the operation
		case s.isDelta(i):
			set, s.operands = append(set, total+" = "+total+" + ?"), append(s.operands, arg)
		case heuristic.AssignVerb.Matches(s.name) && recordName(arg.Type()) == "" && !isBytes(arg.Type()) && isColumnName(column):
			set, s.operands = append(set, column+" = ?"), append(s.operands, arg)
		}
	}
	if len(values) == 0 && heuristic.IncrementVerb.Matches(s.name) {
		set = append(set, total+" = "+total+" + 1")
	}
	if len(set) > 0 {
		s.statement, s.operands = `UPDATE "`+s.tables[0]+`" SET `+strings.Join(set, ", ")+" WHERE id = ?", append(s.operands, key)
	}
}

// shapedEffects returns the effects of a call whose entry is that of a shape.
func (b *funcBuilder) shapedEffects(n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	s := b.p.shapeOf(c)
	e := classify.EffectOf(n, n.Entry)
	e.Inferred, e.ByName = true, s.Kind != catalog.SideEffect // for a side effect, ByName means that its action is unknown
	e.Table, e.Hints = cmp.Or(s.tables...), s.tables
	e.Auxiliary = ir.NameLabel(heuristic.AuxiliaryTable.Find(s.tables...))
	e.Lock = s.Kind == catalog.Read && heuristic.LockingRead.Matches(s.name) || s.Kind == catalog.Begin || s.Kind == catalog.RunInTx
	if s.isTx(cmp.Or(argAt(c, s.Handle.Arg), s.recv).Type()) && s.Kind != catalog.Begin && s.Kind != catalog.RunInTx {
		e.Class = catalog.Tx
	}
	e.Autocommit = s.bypassesTx() || s.precedesAnyTx()
	links := []link{{call: c, entry: n.Entry}}
	switch {
	case s.Kind == catalog.SQL:
		e.Data = b.queries.operands(links)
		return b.queries.sqlEffects(e, n, c)
	case s.statement != "":
		_, e.Data.Whole = b.queries.params(links[0], 0)
		if e.Data.Params = b.deps.lineages(s.operands); s.Key >= 0 { // all arguments make up the key
			e.Data.Params = []*ir.Lineage{e.Data.Whole.Flatten()}
		}
		return classify.Statements(e, sqltext.ParseText(s.statement), s.name)
	case s.Kind == catalog.Read, s.Kind == catalog.OutboxWrite, s.Entity >= 0:
		e.Data, e.Entity = b.queries.operands(links), b.queries.entityOf(links, s.Op)
		addLikelyKeys(e.Entity, e.Table)
	case s.Op == catalog.Insert: // the store generates the key
		e.Data, e.Entity = b.queries.operands(links), &ir.Entity{Columns: []ir.EntityColumn{{Column: "value"}}}
	}
	return []ir.Effect{e}
}

// addLikelyKeys adds the fields of an entity, which may be nil, whose names suggest a unique key.
func addLikelyKeys(entity *ir.Entity, name string) {
	if entity == nil {
		return
	}
	for _, c := range entity.Columns {
		if heuristic.MayBeKeyOf(c.Field, name) && !slices.Contains(entity.Primary, c.Field) {
			entity.Keys = append(entity.Keys, []string{c.Field})
		}
	}
}
