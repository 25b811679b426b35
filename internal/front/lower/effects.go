package lower

import (
	"cmp"
	"go/constant"
	"go/token"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// OutboxMark is the operation of a relay that marks or deletes an outbox row.
const OutboxMark catalog.Op = "outbox-mark"

// effects returns the effects of a call that has a catalog entry.
func (b *funcBuilder) effects(n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	e := n.Entry
	if e.Kind == catalog.Write && c.IsInvoke() && ssax.TypeName(c.Value.Type()) == "Pipeliner" {
		return nil // the command is only queued until the pipeline executes
	}
	base := ir.Effect{
		Kind: e.Kind, Op: e.Op, Autocommit: e.Autocommit, Broker: e.Broker, Confirm: e.Confirm, Transient: e.Transient,
		Handle: n.Arg(e.Handle.Arg), Func: n.Arg(e.Func), TxParam: e.TxParam, CtxParam: e.CtxParam, Result: e.Result,
	}
	if base.Handle != nil {
		base.Class = base.Handle.Class
	}
	if requeue := n.Arg(e.Requeue); e.Kind == catalog.Nack {
		base.Drops = requeue != nil && requeue.Kind == ir.ValueConst && requeue.Name == "false" || e.OnError == ir.Skip
	}
	if e.Library == entLibrary {
		base.Auxiliary = b.auxiliaryLabel(e, nil)
		return []ir.Effect{b.queries.entEffect(base, c)}
	}
	links := b.chain(c)
	base.Data = b.queries.operands(links)
	base.Hints = b.queries.hints(links)
	base.Auxiliary = b.auxiliaryLabel(e, base.Hints)
	base.Lock = e.Kind == catalog.Read && slices.ContainsFunc(inCatalog(links), locksRows)
	base.Atomic = strings.Contains(e.Symbol.Name, "TransactWrite")
	base.SetsConstants = n.Entry.Op == catalog.Update && constantUpdate(c)
	if text := b.preparedText(); text != nil && e.Symbol.Type == "Stmt" && (e.Kind == catalog.Read || e.Kind == catalog.Write) {
		base.SQLParam, base.Statement = text, &sqltext.Statement{Verb: sqltext.VerbUnknown}
		return []ir.Effect{base}
	}
	if e.Kind == catalog.Read || e.Kind == catalog.Write {
		if raw := b.queries.rawEffects(base, links); raw != nil {
			return raw
		}
	}
	if query := b.queries.squirrelInsert(links); query != nil {
		return squirrelEffects(base, query, e.Symbol.Name)
	}
	switch e.Kind {
	case catalog.SQL:
		return b.queries.sqlEffects(base, n, c)
	case catalog.Write:
		if b.queries.sendsOnlyReads(c) {
			base.Kind = catalog.Read
			break
		}
		base.Entity = b.queries.entityOf(e, c)
		base.Table = EntityName(base.Hints)
		switch {
		case e.Library == modelLibrary:
			base.Table = strings.TrimSuffix(e.Symbol.Type, "Query")
		case e.Op == catalog.Index:
			base.Table = ""
		}
		if heuristic.OutboxTable.Find(base.Hints...).OK() {
			base.Kind = catalog.OutboxWrite
		}
		labelHeartbeat(&base)
	case catalog.Begin, catalog.RunInTx:
		base.Lock = b.queries.mayIsolate(c) || e.Library == "crdb"
	case catalog.Publish:
		base.Republishes = b.passedParts(argAt(c, e.Payload)) != 0
		if base.Kind = PublishKind(n, e, b.out); b.setsExpiry(argAt(c, e.Topic)) || ssax.IsReplyAddress(argAt(c, e.Topic), argAt(c, e.Key)) {
			base.Kind = catalog.Notify
		}
	case catalog.Ignore, catalog.Consumer, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return nil
	}
	return []ir.Effect{base}
}

// sqlEffects returns the effects of the SQL text passed to c.
func (q *queryReader) sqlEffects(base ir.Effect, n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	var statements []sqltext.Statement
	if v := sqlArg(c, n.Entry.SQL); v != nil {
		if query := q.squirrelToSQL(v); query != nil {
			return squirrelEffects(base, query, n.Entry.Symbol.Name)
		}
		statements = sqltext.Parse(q.sqlText(defs.Local(v))...)
		base.SQLParam = q.stringParam(v)
	}
	if len(statements) == 0 {
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	var out []ir.Effect
	for i := range statements {
		e := base
		if applyStatement(&e, &statements[i], n.Entry.Symbol.Name) {
			if e.Kind == catalog.Write && e.Table == "" && heuristic.OutboxTable.Find(q.recvName(), PathBase(ssax.PackageOf(q.fn))).OK() {
				classifyOutboxWrite(&e, q.declaredName())
			}
			out = append(out, e)
		}
	}
	return out
}

// sqlArg returns the argument that holds the SQL text. An interface that mirrors a
// driver may omit the context, so it falls back to the first string.
func sqlArg(c *ssa.CallCommon, i int) ssa.Value {
	v := argAt(c, i)
	if !c.IsInvoke() || i < 0 || v != nil && isString(v.Type()) {
		return v
	}
	for _, a := range c.Args {
		if isString(a.Type()) {
			return a
		}
	}
	return v
}

// applyStatement fills in e from s and reports whether the statement is relevant.
func applyStatement(e *ir.Effect, s *sqltext.Statement, method string) bool {
	if s.Routine {
		s = &sqltext.Statement{Verb: sqltext.VerbUnknown}
	}
	e.Statement, e.Table = s, s.Table
	labelByName(e, heuristic.AuxiliaryTable.Find(s.Table))
	e.Hints = append([]string{s.Table}, e.Hints...)
	e.Lock, e.SkipLocked = s.Lock != "" && s.Lock != sqltext.LockAdvisory, s.SkipLocked
	switch s.Verb {
	case sqltext.VerbInsert, sqltext.VerbUpdate, sqltext.VerbDelete, sqltext.VerbMerge, sqltext.VerbTruncate:
		applyWrite(e, s)
	case sqltext.VerbSelect:
		e.Kind = catalog.Read
		if s.Writes {
			applyWrite(e, s)
		}
	case sqltext.VerbBegin:
		e.Kind = catalog.Begin
		e.Result = -1
	case sqltext.VerbCommit:
		e.Kind = catalog.Commit
	case sqltext.VerbRollback:
		e.Kind = catalog.Rollback
	case sqltext.VerbNotify:
		e.Kind = catalog.Notify
	case sqltext.VerbUnknown, sqltext.VerbOther:
		return ClassifyByMethod(e, method, s.Verb)
	default:
		return false
	}
	if s.NotifyCall && e.Kind == catalog.Read {
		e.Kind = catalog.Notify
	}
	if s.LogicalMessage {
		e.Kind = catalog.OutboxWrite
	}
	return true
}

func applyWrite(e *ir.Effect, s *sqltext.Statement) {
	e.Kind = catalog.Write
	switch s.Verb {
	case sqltext.VerbInsert:
		e.Op = catalog.Insert
		if s.Conflict != "" {
			e.Op = catalog.Upsert
		}
	case sqltext.VerbUpdate:
		e.Op = catalog.Update
	case sqltext.VerbDelete, sqltext.VerbTruncate:
		e.Op = catalog.Delete
	case sqltext.VerbMerge:
		e.Op = catalog.Upsert
	}
	e.Conditional = s.Conflict == sqltext.ConflictNothing || len(s.Compared) > 1 || len(s.ConflictCompared) > 0
	e.SetsConstants = s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && len(s.Set) <= 4
	for _, c := range s.Set {
		if c.From == sqltext.FromParam || c.From == sqltext.FromUnknown {
			e.SetsConstants = false
		}
	}
	if s.Verb == sqltext.VerbUpdate {
		labelByName(e, heuristic.HeartbeatUpdate(s.Set))
	}
	if heuristic.OutboxTable.Matches(s.Table) {
		classifyOutboxWrite(e, "")
	}
}

// IgnoresDuplicates reports whether an insert leaves an existing row unchanged, as
// with ON CONFLICT DO NOTHING.
func IgnoresDuplicates(e *ir.Effect) bool {
	return e.Statement != nil && e.Statement.Conflict == sqltext.ConflictNothing ||
		slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool {
			return c.Kind == "conflict" && strings.Contains(strings.ToLower(c.Text), "nothing")
		})
}

// classifyOutboxWrite classifies a write to an outbox table: an insert stores an
// event, and any other write is a relay's mark. If the operation is unknown, the
// name of the enclosing method decides.
func classifyOutboxWrite(e *ir.Effect, method string) {
	if e.Op == catalog.Insert || e.Op == catalog.Upsert || e.Op == "" && !heuristic.OutboxMarkMethod.Matches(method) {
		e.Kind = catalog.OutboxWrite
	} else {
		e.Op = OutboxMark
	}
}

// PathBase returns the last element of an import path.
func PathBase(pkg string) string { return pkg[strings.LastIndexByte(pkg, '/')+1:] }

// auxiliaryLabel returns the label that a call gets from the names around it or
// from its catalog entry. The statement, if known, may add one later.
func (b *funcBuilder) auxiliaryLabel(e *catalog.Entry, hints []string) ir.Label {
	if e.Op == catalog.Index {
		return ir.Label{Kind: ir.LabelSearchIndex}
	}
	recv := b.recvName()
	return ir.NameLabel(cmp.Or(
		heuristic.CacheType.Find(recv),
		heuristic.MigrationFunc.Find(b.declaredName()),
		heuristic.AuxiliaryTable.Find(hints...),
		heuristic.AuxiliaryTable.Find(strings.TrimSuffix(strings.TrimSuffix(recv, "Store"), "Repository")),
	))
}

// labelByName labels e as auxiliary if m is a match and e has no label yet.
func labelByName(e *ir.Effect, m heuristic.Match) {
	e.Auxiliary = cmp.Or(e.Auxiliary, ir.NameLabel(m))
}

// constantUpdate reports whether c sets a column to a constant, as in
// Update("state", "sent").
func constantUpdate(c *ssa.CallCommon) bool {
	_, args := ssax.ReceiverAndArgs(c)
	if len(args) != 2 {
		return false
	}
	for _, a := range args {
		a = ssax.Unbox(a)
		if _, ok := a.(*ssa.Const); !ok {
			return false
		}
	}
	return true
}

// ClassifyByMethod classifies a statement with unknown text by the driver method
// that runs it, and reports whether it is relevant.
func ClassifyByMethod(e *ir.Effect, method string, verb sqltext.Verb) bool {
	if verb == sqltext.VerbOther {
		return false
	}
	e.Kind = catalog.Read
	if heuristic.ExecMethod.Matches(method) {
		e.Kind = catalog.Write
	}
	return true
}

// PublishKind refines the kind of a publish. A message addressed to a person is a
// side effect. A non-persistent message from a function that cannot report failure
// is a best-effort notification.
func PublishKind(n *ir.Node, e *catalog.Entry, f *ir.Func) catalog.Kind {
	switch {
	case e.Kind != catalog.Publish:
	case e.Recipient != "" && setsField(n.Arg(e.Payload), e.Recipient):
		return catalog.SideEffect
	case e.Transient && !CanReportFailure(f):
		return catalog.Notify
	}
	return e.Kind
}

// bodyFields are the fields and getters through which client libraries expose the
// body of a message.
var bodyFields = []string{"Body", "Data", "Payload", "Value"}

// sourceFields are those that name the topic or exchange on which a message arrived.
var sourceFields = []string{"Topic", "TopicPartition", "Subject", "Exchange"}

// passedParts computes Node.Passes.
func (ix *funcIndex) passedParts(args ...ssa.Value) (parts ir.MessageParts) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		var owner ssa.Value
		var name string
		switch v := v.(type) {
		case *ssa.FieldAddr:
			owner, name = v.X, ssax.FieldName(v.X.Type(), v.Field)
		case *ssa.Field:
			owner, name = v.X, ssax.FieldName(v.X.Type(), v.Field)
		case *ssa.Call:
			owner, _ = ssax.ReceiverAndArgs(&v.Call)
			name = ssax.CalleeName(&v.Call)
		case *ssa.Alloc:
			return defs.Assignments | defs.Members
		}
		switch {
		case owner == nil || ix.types.Of(owner.Type()) != catalog.Message:
		case slices.Contains(bodyFields, name):
			parts |= ir.MessageBody
		case slices.Contains(sourceFields, name):
			parts |= ir.MessageTopic
		case name == "Key" || name == "OrderingKey":
			parts |= ir.MessageKey
		}
		return defs.Copies
	}, args...)
	if parts&ir.MessageBody == 0 {
		return 0
	}
	return parts
}

// setsField reports whether v contains a struct literal that sets the field.
func setsField(v *ir.Value, field string) bool {
	if v == nil {
		return false
	}
	return v.Kind == ir.ValueStruct && slices.Contains(v.Names, field) ||
		v.Kind != ir.ValueStruct && slices.ContainsFunc(v.Of, func(o *ir.Value) bool { return setsField(o, field) })
}

// CanReportFailure reports whether f returns an error or serves a request.
func CanReportFailure(f *ir.Func) bool {
	return f.ErrResult >= 0 || slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Request })
}

// setsExpiry reports whether the function sets an expiry on the key topic. An
// expiring list is a buffer for readers, not a queue.
func (b *funcBuilder) setsExpiry(topic ssa.Value) bool {
	if topic == nil {
		return false
	}
	for _, block := range b.fn.Blocks {
		for _, i := range block.Instrs {
			c, ok := i.(ssa.CallInstruction)
			if !ok {
				continue
			}
			e := b.entries.of(c.Common())
			if e == nil || e.Kind != catalog.Ignore || e.Expires == catalog.NoArg {
				continue
			}
			if sameValue(argAt(c.Common(), e.Expires), topic) {
				return true
			}
		}
	}
	return false
}

// sameValue reports whether a and b are the same value or equal constants.
func sameValue(a, b ssa.Value) bool {
	if a == b {
		return true
	}
	x, ok := a.(*ssa.Const)
	y, ok2 := b.(*ssa.Const)
	return ok && ok2 && x.Value != nil && y.Value != nil && constant.Compare(x.Value, token.EQL, y.Value)
}

// labelHeartbeat labels a query-builder update that sets only heartbeat times or
// attempt counters.
func labelHeartbeat(e *ir.Effect) {
	if e.Op != catalog.Update || len(e.Data.Clauses) == 0 {
		return
	}
	if s, _ := e.BuilderStatement(); s != nil {
		labelByName(e, heuristic.HeartbeatUpdate(s.Set))
	}
}
