package lower

import (
	"cmp"
	"go/constant"
	"go/token"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// effects returns the effects of a call that has a catalog entry.
func (b *funcBuilder) effects(n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	e := n.Entry
	if e.ByName {
		return b.shapedEffects(n, c)
	}
	if e.Kind == catalog.Write && c.IsInvoke() && catalog.Pipelines.Has(ssax.QualifiedName(c.Value.Type())) {
		return nil // the command is only queued until the pipeline executes
	}
	base := classify.EffectOf(n, e)
	if requeue := n.Arg(e.Requeue); e.Kind == catalog.Nack {
		base.Drops = requeue != nil && requeue.Kind == ir.ValueConst && requeue.Name == "false" || e.OnError == ir.Skip
	}
	if e.Library == catalog.EntBuilders {
		base.Auxiliary = auxiliaryLabel(e, nil)
		return []ir.Effect{b.queries.entEffect(base, c)}
	}
	links := b.chain(c)
	b.rebind(&base, links)
	b.inheritBatchHandle(&base, c)
	if e.Kind == catalog.Bind && catalog.ContextTransactions.Has(e.Symbol.Package) && b.startsInTransaction(links[1:]) {
		base.Handle = n.Arg(catalog.ReceiverArg) // tx.Model(table).Ctx(ctx) stays in tx
		base.Class = base.Handle.Class
	}
	if e.IsIn(catalog.BatchQueuers) && isUnsent(c.Args[0]) {
		base.Autocommit = true // no transaction includes it
	}
	if e.IsIn(catalog.BatchQueuers) || e.Kind == catalog.Write && e.Op == "" {
		b.joinBatchTx(&base, c)
	}
	base.Data = b.queries.operands(links)
	base.Hints, base.Guesses = b.queries.hints(links)
	if e.Kind == catalog.Read || e.Kind == catalog.Write {
		base.Named, base.Data.Joins = b.queries.tableName(links), b.queries.joins(links, base.Data.Clauses)
	}
	base.Auxiliary = auxiliaryLabel(e, base.Hints)
	base.Lock = e.Kind == catalog.Read && slices.ContainsFunc(inCatalog(links), locksRows)
	base.SkipLocked = base.Lock && slices.ContainsFunc(inCatalog(links), b.queries.skipsLocked)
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
		if prebuilt := b.queries.prebuiltEffects(base, links[0]); prebuilt != nil {
			return prebuilt
		}
	}
	if e.Op == catalog.Insert && catalog.RowCopiers.Has(e.Library+"."+e.Symbol.Name) && argAt(c, e.Entity+2) != nil {
		return b.queries.copyEffects(base, links[0])
	}
	if query := b.queries.squirrelRun(links); query != nil {
		return squirrelEffects(base, query, e.Symbol.Name)
	}
	if e.Kind == catalog.Read && e.Inferred && slices.ContainsFunc(inCatalog(links), func(l link) bool { return l.entry.Kind == catalog.Bind && l.entry.Op != "" }) {
		base.Kind = catalog.Write // it returns the rows of a write, as in InsertInto(t).Returning(id).Load(&id)
	}
	if b.queries.runsWritingCommand(links[0]) || base.Kind != catalog.Bind && slices.ContainsFunc(links, nestsWrite) {
		base.Kind, base.Data.Unread = catalog.Write, "a nested write"
	}
	switch base.Kind {
	case catalog.SQL:
		return b.queries.sqlEffects(base, n, c)
	case catalog.Write:
		if b.queries.sendsOnlyReads(c) {
			base.Kind = catalog.Read
			break
		}
		if base.Inferred = e.Inferred; e.Inferred {
			b.queries.completeInferred(&base, links)
		}
		b.queries.addTransforms(&base, links[0])
		base.Entity = b.queries.entityOf(links, base.Op)
		if base.Entity == nil && base.Op == catalog.Insert {
			insertAssigned(&base)
		}
		if e.Op == catalog.Upsert && hasCall(links, "NewMerge") {
			base.Data.Unread = "the branches of MERGE"
		}
		b.queries.readHooks(&base, links)
		base.Table = classify.EntityName(base.Hints)
		switch {
		case e.Library == catalog.SQLBoilerModels:
			base.Table = strings.TrimSuffix(e.Symbol.Type, "Query")
		case e.Op == catalog.Index:
			base.Table = ""
		}
		if base.Kind == catalog.Write && heuristic.OutboxTable.Find(base.Hints...).OK() {
			if base.Op == catalog.Update || base.Op == catalog.Delete {
				base.Op = classify.OutboxMark
			} else {
				base.Kind = catalog.OutboxWrite
			}
		}
		labelHeartbeat(&base)
	case catalog.Begin, catalog.RunInTx:
		base.Lock = b.queries.mayIsolate(c) || catalog.SerializableLibraries.Has(e.Library)
	case catalog.Publish:
		base.Republishes = b.passedParts(argAt(c, e.Payload)) != 0
		if base.Kind = classify.PublishKind(n, e, b.out); b.setsExpiry(argAt(c, e.Topic)) || ssax.IsReplyAddress(argAt(c, e.Topic), argAt(c, e.Key)) {
			base.Kind = catalog.Notify
		}
	case catalog.Ignore, catalog.Consumer, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return nil
	}
	if compound, ok := e.CompoundRequest(); ok && base.Kind == catalog.Write {
		return b.queries.compoundEffects(base, links[0], compound)
	}
	if e.UsesDocuments() {
		return b.queries.mongoEffects(base, links)
	}
	return append([]ir.Effect{base}, b.queries.assignEffects(base, links)...)
}

// startsInTransaction reports whether a call of a chain has a transaction among its operands.
func (b *funcBuilder) startsInTransaction(links []link) bool {
	isTx := func(v ssa.Value) bool { return b.types.Of(v.Type()) == catalog.Tx }
	return slices.ContainsFunc(inCatalog(links), func(l link) bool { return slices.ContainsFunc(ssax.OperandsOf(l.call), isTx) })
}

// isUnsent reports whether a batch is a local variable that is used only as a receiver.
func isUnsent(batch ssa.Value) bool {
	return allocOf(batch) != nil && !slices.ContainsFunc(*batch.Referrers(), func(use ssa.Instruction) bool {
		call, ok := use.(*ssa.Call)
		return !ok || call.Call.IsInvoke() || call.Call.Signature().Recv() == nil || call.Call.Args[0] != batch
	})
}

// inheritBatchHandle gives e the transaction through which a batch was sent, if c reads one of its results:
//
//	results := tx.SendBatch(ctx, batch); results.Exec()
func (b *funcBuilder) inheritBatchHandle(e *ir.Effect, c *ssa.CallCommon) {
	send, ok := c.Value.(*ssa.Call)
	if !ok || !b.entries.of(&send.Call).IsIn(catalog.BatchSenders) {
		return
	}
	sender, _ := ssax.ReceiverAndArgs(&send.Call)
	if handle := b.values.of(sender); handle != nil && handle.Class == catalog.Tx {
		e.Handle, e.Class = handle, catalog.Tx
	}
}

// joinBatchTx puts e into the transaction that a batch among the operands of c begins, if any:
//
//	batch.BeginTx(opts); batch.Queue(...); tx := pool.SendBatch(ctx, batch).Tx()
func (b *funcBuilder) joinBatchTx(e *ir.Effect, c *ssa.CallCommon) {
	for _, batch := range c.Args {
		if allocOf(batch) != nil && ssax.HasUse(batch, func(use *ssa.Call) bool { return b.entries.of(&use.Call).IsIn(catalog.BatchBeginners) }) {
			e.Handle, e.Class = &ir.Value{Kind: ir.ValueUnknown, Class: catalog.Tx}, catalog.Tx
		}
	}
}

// nestsWrite reports whether l puts a write into a WITH clause.
func nestsWrite(l link) bool {
	query := l.arg(1).SSA
	if query == nil || l.entry == nil || !strings.HasPrefix(l.entry.Symbol.Name, "With") {
		return false
	}
	return catalog.WritingBuilders.Has(ssax.TypeName(ssax.Unbox(query).Type()))
}

// rebind gives e the handle that a statement such as q.Conn(tx) has put into its builder.
func (b *funcBuilder) rebind(e *ir.Effect, links []link) {
	for _, l := range inCatalog(links[1:]) {
		handle := l.arg(l.entry.Handle.Arg).SSA
		if handle == nil || !catalog.MutableBuilders.Has(l.entry.Library) || len(*l.at.SSA.Referrers()) > 0 {
			continue
		}
		e.Handle, e.Class = &ir.Value{Kind: ir.ValueUnknown}, catalog.Either
		for run := range ssax.Calls(b.fn) {
			if run.Common() == links[0].call && l.at.In(b.fn) && alwaysPrecedes(l.at.SSA.(*ssa.Call), run) {
				e.Handle = b.values.of(handle)
			}
		}
		return
	}
}

// sqlEffects returns the effects of the SQL text passed to c.
func (q *queryReader) sqlEffects(base ir.Effect, n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	var statements []sqltext.Statement
	var defaultTable string
	if v := sqlArg(c, n.Entry.SQL); v != nil {
		if query := q.squirrelToSQL(v); query != nil {
			return squirrelEffects(base, query, n.Entry.Symbol.Name)
		}
		if l := (link{call: c, entry: n.Entry}); q.hasExpression(l.arg(n.Entry.SQL + 1)) {
			return q.filledEffects(base, l, n.Entry.Symbol.Name)
		}
		q.omitsStatement = false
		statements = sqltext.Parse(q.sqlText(q.preparedAs(v))...)
		if q.omitsStatement {
			base.Data.Unread = "the other texts of the statement"
		}
		if len(statements) == 1 && statements[0].Table == "" && ssax.IsString(v.Type()) {
			base.Named, defaultTable = q.tableSetting(v)
		}
		base.SQLParam = cmp.Or(q.stringParam(v), q.builderParam(v))
		if binder := q.nameBinder(v); binder != nil {
			c = binder
			base.Data.Params = []*ir.Lineage{q.deps.lineage(c.Args[len(c.Args)-1])}
		}
		q.bindNamedParams(&base.Data, statements, c)
		if n.Entry.Inferred && len(statements) > 0 && isForeignQuery(n.Entry, &statements[0]) {
			statements = foreignQuery(q.knownText(defs.Local(v)))
		}
		if len(statements) == 1 && statements[0].Verb == sqltext.VerbUnknown && q.buildsSelect(v) {
			statements[0] = sqltext.Statement{Verb: sqltext.VerbSelect, Partial: true}
		}
	}
	if len(statements) == 0 {
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	if defaultTable != "" {
		base.Hints = append([]string{defaultTable}, base.Hints...)
	}
	out := classify.Statements(base, statements, n.Entry.Symbol.Name)
	for i := range out {
		if e := &out[i]; e.Kind == catalog.Write && e.Table == "" && heuristic.OutboxTable.Find(defaultTable, q.recvName(), path.Base(ssax.PackageOf(q.fn))).OK() {
			classify.OutboxWrite(e, q.declaredName())
		}
		// The name stands in for a script that was not read. A statement with parameters is none.
		if e := &out[i]; e.Table == "" && len(c.Args) > 0 && ssax.IsNil(c.Args[len(c.Args)-1]) {
			classify.LabelByName(e, heuristic.MigrationFunc.Find(q.declaredName()))
		}
	}
	return out
}

// sqlArg returns the argument that holds the SQL text. An interface that mirrors a
// driver may omit the context, so it falls back to the first string.
func sqlArg(c *ssa.CallCommon, i int) ssa.Value {
	v := argAt(c, i)
	if list, _ := ssax.VariadicArgs(v); len(list) > 0 && i == 0 { // Exec(textAndArgs ...any)
		return list[0]
	}
	if !c.IsInvoke() || i < 0 || v != nil && ssax.IsString(v.Type()) {
		return v
	}
	return cmp.Or(argAt(c, ssax.Param(c.Signature(), ssax.IsString)), v)
}

// auxiliaryLabel returns the label that a call gets from the names of its table or
// from its catalog entry. The statement, if known, may add one later.
func auxiliaryLabel(e *catalog.Entry, hints []string) ir.Label {
	if e.Op == catalog.Index {
		return ir.Label{Kind: ir.LabelSearchIndex}
	}
	return ir.NameLabel(heuristic.AuxiliaryTable.Find(hints...))
}

// constantUpdate reports whether c sets a column to a constant, as in
// Update("state", "sent").
func constantUpdate(c *ssa.CallCommon) bool {
	_, args := ssax.ReceiverAndArgs(c)
	return len(args) == 2 && isConstant(args[0]) && isConstant(args[1])
}

// passedParts computes Node.Passes.
func (ix *funcIndex) passedParts(args ...ssa.Value) (parts ir.MessageParts) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		name, owner := ssax.SelectedField(v)
		switch v := v.(type) {
		case *ssa.Call:
			owner, _ = ssax.ReceiverAndArgs(&v.Call)
			name = ssax.CalleeName(&v.Call)
		case *ssa.Alloc:
			return defs.Assignments | defs.Members
		}
		switch {
		case owner == nil || ix.types.Of(owner.Type()) != catalog.Message:
		case catalog.BodyFields.Has(name):
			parts |= ir.MessageBody
		case catalog.SourceFields.Has(name):
			parts |= ir.MessageTopic
		case catalog.KeyFields.Has(name):
			parts |= ir.MessageKey
		}
		return defs.Copies
	}, args...)
	if parts&ir.MessageBody == 0 {
		return 0
	}
	return parts
}

// setsExpiry reports whether the function sets an expiry on the key topic. An
// expiring list is a buffer for readers, not a queue.
func (b *funcBuilder) setsExpiry(topic ssa.Value) bool {
	if topic == nil {
		return false
	}
	for call := range ssax.Calls(b.fn) {
		if e := b.entries.of(call.Common()); e != nil && e.Kind == catalog.Ignore && sameValue(argAt(call.Common(), e.Expires), topic) {
			return true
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
	if !ok || !ok2 {
		return false
	}
	return x.Value != nil && y.Value != nil && constant.Compare(x.Value, token.EQL, y.Value)
}

// labelHeartbeat labels a query-builder update that sets only heartbeat times or
// attempt counters.
func labelHeartbeat(e *ir.Effect) {
	if e.Op != catalog.Update || len(e.Data.Clauses) == 0 {
		return
	}
	if s, _ := e.BuilderStatement(); s != nil {
		classify.LabelByName(e, heuristic.HeartbeatUpdate(s.Set))
	}
}

// markBytesForInbox sets [ir.Operands.HasBytes] in the effects of c, and returns them.
func (b *funcBuilder) markBytesForInbox(c *ssa.CallCommon, effects []ir.Effect) []ir.Effect {
	for i, e := range effects {
		if e.Kind == catalog.Write && e.Auxiliary.Kind == ir.LabelByName && heuristic.StoredInbox.Matches(e.Auxiliary.Match.Name) {
			effects[i].Data.HasBytes = slices.ContainsFunc(c.Args, b.holdsBytes)
		}
	}
	return effects
}

// holdsBytes reports whether an argument is a slice of bytes, a string that is converted from one,
// or a model or list of arguments with such a part.
func (b *funcBuilder) holdsBytes(arg ssa.Value) bool {
	if elems, ok := ssax.VariadicArgs(arg); ok {
		return slices.ContainsFunc(elems, func(elem ssa.Value) bool { return elem != nil && b.holdsBytes(elem) })
	}
	arg = ssax.Unbox(arg)
	if isBytes(arg.Type()) || ssax.HasField(arg.Type(), isBytes) {
		return true
	}
	contents := b.tracer.Contents(defs.InAnyCall(arg))
	return contents.FromSlice || slices.ContainsFunc(contents.Members, func(m defs.Member) bool { return b.tracer.Trace(m.Value).FromSlice })
}
