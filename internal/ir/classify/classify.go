// Package classify classifies the effects of IR nodes. Lowering uses it to build
// them, and later stages to complete those that depend on a caller.
package classify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// ConflictUpdate is the kind of a clause that updates the row with which an insert
// conflicts.
const ConflictUpdate = "raise"

// OutboxMark is the operation of a relay that marks or deletes an outbox row.
const OutboxMark catalog.Op = "outbox-mark"

// EffectOf returns the effect that the entry e gives to the call n, without its data.
func EffectOf(n *ir.Node, e *catalog.Entry) ir.Effect {
	out := ir.Effect{
		Kind: e.Kind, Op: e.Op, Autocommit: e.Autocommit, Broker: e.Broker, Confirm: e.Confirm, Transient: e.Transient,
		Handle: n.Arg(e.Handle.Arg), Func: n.Arg(e.Func), TxParam: e.TxParam, CtxParam: e.CtxParam, Result: e.Result,
	}
	out.Incomplete = e.Declared && e.Kind == catalog.Write
	if e.ImpliesHandle {
		out.Handle = ImpliedHandle(n)
	}
	if out.Handle != nil {
		out.Class = out.Handle.Class
	}
	return out
}

// ImpliedHandle returns the handle of a call whose declaration names none: the operand whose type
// is most like a transaction, or else the called field, the receiver or the first argument.
func ImpliedHandle(n *ir.Node) *ir.Value {
	for _, class := range []catalog.Class{catalog.Tx, catalog.Either, catalog.Pool} {
		if i := slices.IndexFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Class == class }); i >= 0 {
			return n.Args[i]
		}
	}
	return cmp.Or(n.Dynamic, n.Arg(catalog.ReceiverArg), n.Arg(0), &ir.Value{Kind: ir.ValueUnknown})
}

// ApplyOutboxTables marks e, an effect in the named method, if the settings declare its table an outbox.
func ApplyOutboxTables(e *ir.Effect, cat *catalog.Catalog, method string) {
	if cat.OutboxTable(e.Table) || slices.ContainsFunc(e.Hints, cat.OutboxTable) {
		e.Outbox = true
		if e.Kind == catalog.Write {
			OutboxWrite(e, method)
		}
	}
}

// Statements returns a copy of base for each relevant statement, filled in by [Statement].
func Statements(base ir.Effect, statements []sqltext.Statement, method string) (effects []ir.Effect) {
	for i := range statements {
		if e := base; Statement(&e, &statements[i], method) {
			effects = append(effects, e)
		}
	}
	return effects
}

// Statement fills in e from s and reports whether the statement is relevant.
func Statement(e *ir.Effect, s *sqltext.Statement, method string) bool {
	namedAsWrite := s.Routine && heuristic.WritingRoutine.Matches(s.RoutineName)
	if s.Routine {
		s = &sqltext.Statement{Verb: sqltext.VerbUnknown, Routine: true, RoutineName: s.RoutineName, Arguments: s.Arguments}
	}
	e.Statement, e.Table = s, s.Table
	if e.Named.By != ir.BySetting { // an ORM only decodes the rows of raw SQL into its model
		e.Named = ir.TableName{}
	}
	LabelByName(e, heuristic.AuxiliaryTable.Find(s.Table))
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
		if !namedAsWrite {
			return ByMethod(e, method, s.Verb)
		}
		e.Kind = catalog.Write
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
	e.SetsConstants = s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && len(s.Set) <= limit.MarkColumns.Max()
	for _, c := range s.Set {
		if c.From == sqltext.FromParam || c.From == sqltext.FromUnknown {
			e.SetsConstants = false
		}
	}
	if s.Verb == sqltext.VerbUpdate {
		LabelByName(e, heuristic.HeartbeatUpdate(s.Set))
	}
	isNamedOutbox := heuristic.OutboxTable.Matches(s.Table) && !IsRelayLocks(s.Table) // the locks of a relay hold no events
	feedsRouter := HasRouterColumns(s)                                                // Debezium reads a table of any name
	if isNamedOutbox || feedsRouter {
		OutboxWrite(e, "")
	}
}

// HasRouterColumns reports whether s, which may be nil, inserts a row for Debezium's outbox
// event router. That needs only its columns, whatever the name of the table.
func HasRouterColumns(s *sqltext.Statement) bool {
	isRouted := func(c sqltext.Column) bool { return heuristic.RouterColumn.Matches(c.Name) }
	isPayload := func(c sqltext.Column) bool { return heuristic.DocumentColumn.Matches(c.Name) }
	return s != nil && s.Verb == sqltext.VerbInsert && slicex.Count(s.Set, isRouted) == 2 && slices.ContainsFunc(s.Set, isPayload)
}

// IsRelayLocks reports whether a generated outbox keeps its locks in the table. It holds no messages.
func IsRelayLocks(table string) bool { return strings.HasSuffix(table, "outbox_relay") }

// IgnoresDuplicates reports whether an insert leaves an existing row unchanged, as
// with ON CONFLICT DO NOTHING.
func IgnoresDuplicates(e *ir.Effect) bool {
	return e.Statement != nil && e.Statement.Conflict == sqltext.ConflictNothing ||
		slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool {
			return c.Kind == "conflict" && strings.Contains(strings.ToLower(c.Text), "nothing")
		})
}

// OutboxWrite classifies a write to an outbox table: an insert stores an
// event, and any other write is a relay's mark. If the operation is unknown, the
// name of the enclosing method decides.
func OutboxWrite(e *ir.Effect, method string) {
	if e.Op == catalog.Insert || e.Op == catalog.Upsert || e.Op == "" && !heuristic.OutboxMarkMethod.Matches(method) {
		e.Kind = catalog.OutboxWrite
	} else {
		e.Op = OutboxMark
	}
}

// LabelByName labels e as auxiliary if m is a match and e has no label yet.
func LabelByName(e *ir.Effect, m heuristic.Match) {
	e.Auxiliary = cmp.Or(e.Auxiliary, ir.NameLabel(m))
}

// ByMethod classifies a statement with unknown text by the driver method
// that runs it, and reports whether it is relevant.
func ByMethod(e *ir.Effect, method string, verb sqltext.Verb) bool {
	if verb == sqltext.VerbOther {
		return false
	}
	e.Kind = catalog.Read
	if heuristic.ExecMethod.Matches(method) {
		e.Kind = catalog.Write
	}
	return true
}

// OpByName returns the kind of write that the name of a function states, or "".
func OpByName(name string) catalog.Op {
	switch {
	case heuristic.UpsertVerb.Matches(name):
		return catalog.Upsert
	case heuristic.InsertVerb.Matches(name):
		return catalog.Insert
	case heuristic.SaveVerb.Matches(name):
		return catalog.Save
	case heuristic.UpdateVerb.Matches(name):
		return catalog.Update
	case heuristic.IncrementVerb.Matches(name):
		return catalog.Increment
	case heuristic.DeleteVerb.Matches(name):
		return catalog.Delete
	}
	return ""
}

// PublishKind refines the kind of a publish. A message addressed to a person is a
// side effect. A non-persistent message from a function that cannot report failure
// is a best-effort notification.
func PublishKind(n *ir.Node, e *catalog.Entry, f *ir.Func) catalog.Kind {
	switch {
	case e.Kind != catalog.Publish:
	case e.Recipient != "" && setsField(n.Arg(e.Payload), e.Recipient):
		return catalog.SideEffect
	case e.Transient && !CanReportFailure(f) && !f.ParentCanFail:
		return catalog.Notify
	}
	return e.Kind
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

// ParentCanFail computes [ir.Func.ParentCanFail] for the closure f. A callback that is given
// data, such as a message, has work of its own.
func ParentCanFail(f, parent *ir.Func) bool {
	if parent == nil || !CanReportFailure(parent) && !parent.ParentCanFail {
		return false
	}
	runs := func(n *ir.Node) bool { return n.Static == f.Symbol || n.Dynamic.IsFunc() && n.Dynamic.Name == f.Symbol }
	return parent.Any(runs) || !slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Type != "Context" })
}

// EntityName returns the first hint that is not a SQL fragment, or "".
func EntityName(hints []string) string {
	for _, h := range hints {
		if !strings.ContainsAny(h, " ?=") {
			return h
		}
	}
	return ""
}

// TargetsOutbox reports whether the table of e is configured as an outbox or named
// like one.
func TargetsOutbox(e *ir.Effect) bool {
	return e.Outbox || heuristic.OutboxTable.Matches(e.Table) || heuristic.OutboxTable.Find(e.Hints...).OK()
}

// KeyOpOf returns the key-value operation for a catalog kind, or 0.
func KeyOpOf(k catalog.Kind) ir.KeyOp {
	switch k {
	case catalog.Dedupe:
		return ir.KeySetIfAbsent
	case catalog.Recall:
		return ir.KeyGet
	case catalog.Remember:
		return ir.KeySet
	case catalog.Forget:
		return ir.KeyDelete
	case catalog.Script:
		return ir.KeyScript
	}
	return 0
}

// OutputSources returns the source of the data that a catalog function stores
// through its arguments.
func OutputSources(e *catalog.Entry) ir.Sources {
	switch e.Kind {
	case catalog.Read, catalog.SQL:
		return ir.FromStored
	case catalog.Receive, catalog.Verify:
		return ir.FromMessage
	}
	if e.IsIn(catalog.EntityLoaders) {
		return ir.FromStored
	}
	return 0
}

// IsSuccess reports whether r is a 2xx status.
func IsSuccess(r ir.Response) bool {
	return r == ir.ResponseOK || r == ir.ResponseAccepted || r == ir.ResponseConfirmed
}

// CanRespond reports whether f takes a response writer or server request.
func CanRespond(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Type == "ResponseWriter" || q.Request })
}

// IsExpendable reports whether losing the write is harmless, as with a cache. A
// search document is also a copy, but it is not rebuilt on demand.
func IsExpendable(e *ir.Effect) bool { return e.IsAuxiliary() && e.Op != catalog.Index }

// IteratesRecords reports whether the call n of f runs its function argument for each part of a poll:
//
//	fetches.EachRecord(func(r *kgo.Record) { ... })
//	for r := range fetches.RecordsAll() { ... }
func IteratesRecords(f *ir.Func, n *ir.Node) bool {
	if iterator := n.Dynamic; n.Static == "" && iterator != nil && iterator.Kind == ir.ValueCall {
		return catalog.RecordIterators.Has(f.Node(iterator.Index).Static)
	}
	return n.Static != "" && !n.ReturnsFunc && catalog.RecordIterators.Has(n.Static)
}

// TakesConsumerSettings reports whether the arguments of e may configure how
// messages are acknowledged.
func TakesConsumerSettings(e *catalog.Entry) bool {
	return e.Kind == catalog.Consumer || e.Kind == catalog.Receive || e.Kind == catalog.Handler
}

// StringType is the Value.Type of a string that may hold SQL.
const StringType = "string"

const hole = "\x00"

// JoinSQL encodes SQL text with gaps as the string that [EffectsOfSQL] takes.
func JoinSQL(parts []sqltext.Part) string {
	var b strings.Builder
	for _, p := range parts {
		if p.Known {
			b.WriteString(p.Text)
		} else {
			b.WriteString(hole)
		}
	}
	return b.String()
}

func splitParts(text string) []sqltext.Part {
	var out []sqltext.Part
	for i, s := range strings.Split(text, hole) {
		if i > 0 {
			out = append(out, sqltext.Hole())
		}
		if s != "" {
			out = append(out, sqltext.Text(s))
		}
	}
	return out
}

// EffectsOfSQL returns the effects of e, an effect of n, when the caller supplies
// the given SQL text.
func EffectsOfSQL(n *ir.Node, e *ir.Effect, text string) []ir.Effect {
	method := ""
	if n.Entry != nil {
		method = n.Entry.Symbol.Name
	}
	resolved := *e
	resolved.SQLParam = nil
	parsed := memo.Get(&parsedTexts, text, func(string) []sqltext.Statement { return sqltext.Parse(splitParts(text)...) })
	// The address of a statement identifies it, so two calls with the same text must not share one.
	return Statements(resolved, slices.Clone(parsed), method)
}

// parsedTexts caches the statements of EffectsOfSQL, which is asked about a text for each call chain.
var parsedTexts memo.Map[string, []sqltext.Statement]

// PossibleEffects returns the effects that n has for any caller, and those of the SQL that it passes on.
func PossibleEffects(n *ir.Node) []ir.Effect {
	effects := slices.Clone(n.Effects)
	for _, v := range n.Variants() {
		effects = append(effects, v.Effects...)
	}
	return append(effects, PassedEffects(n)...)
}

// PassedEffects returns the effects that the SQL arguments of n have if they are executed.
func PassedEffects(n *ir.Node) (effects []ir.Effect) {
	for _, arg := range n.Args {
		if arg != nil && arg.Kind == ir.ValueSQL {
			effects = append(effects, EffectsOfSQL(n, &ir.Effect{Data: ir.Operands{Params: n.SQLArgs()}}, arg.Name)...)
		}
	}
	return effects
}
