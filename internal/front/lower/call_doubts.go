package lower

import (
	"cmp"
	"go/token"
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

// This file finds the calls of a store of which the effects tell too little: those that can succeed
// without storing their write, and those that may add a row to an outbox that no effect names.

// markDoubtfulWrite sets Details.MayNotStore and Details.UnreadOutbox for n, the node of call, which has an entry.
func (b *funcBuilder) markDoubtfulWrite(n *ir.Node, call *ssa.Call) {
	if call == nil { // go or defer
		return
	}
	isWrite := n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite })
	switch {
	case b.buildsUnusedWrite(n.Entry, call):
		n.Edit().MayNotStore = true
		n.Edit().UnreadOutbox = b.outboxIn(b.knownText(defs.Local(argAt(&call.Call, n.Entry.SQL))))
	case !isWrite:
	case catalog.BufferedWrites.Has(n.Entry.Symbol.String()), b.skipsBatchResults(n.Entry, call):
		n.Edit().MayNotStore = true
	}
	if n.HasEffect(mayInsertAnywhere) {
		n.Edit().UnreadOutbox = b.outboxAmongOperands(n.Entry, &call.Call)
	}
	markSharedStatement(n)
}

// markSharedStatement handles a helper that gets its text in a way that only the variants of n resolve:
//
//	func exec(q query, args ...any) { db.Exec(q.Text, args...) }
//
// Its callers outweigh a name that suggests an outbox. If one of them stores a row, the path walk does not see that.
func markSharedStatement(n *ir.Node) {
	if len(n.Effects) != 1 {
		return
	}
	general := &n.Effects[0]
	if general.SQLParam != nil || general.Statement == nil || general.Statement.Verb != sqltext.VerbUnknown {
		return
	}
	outbox := ""
	for _, v := range n.Variants() {
		for _, e := range v.Effects {
			switch {
			case e.Kind == catalog.OutboxWrite:
				outbox = cmp.Or(outbox, e.Table)
			case general.Kind == catalog.OutboxWrite && e.Kind == catalog.Write && !classify.TargetsOutbox(&e):
				general.Kind = catalog.Write
			}
		}
	}
	if outbox != "" && general.Kind != catalog.OutboxWrite {
		n.Edit().UnreadOutbox = outbox
	}
}

// buildsUnusedWrite reports whether call only prepares a write, and nothing but the fields of its result are used:
//
//	db.Raw("INSERT INTO ...").Error
func (b *funcBuilder) buildsUnusedWrite(e *catalog.Entry, call *ssa.Call) bool {
	text := argAt(&call.Call, e.SQL)
	if e.Kind != catalog.Bind || text == nil || !ssax.HasErrorField(call.Type()) || !ssax.HasMember(call.Type(), "Error") {
		return false
	}
	mayRun := func(use ssa.Instruction) bool {
		_, isField := use.(*ssa.FieldAddr)
		return !isField
	}
	writes := func(s sqltext.Statement) bool { return s.Writes }
	return !slices.ContainsFunc(*call.Referrers(), mayRun) && slices.ContainsFunc(sqltext.Parse(b.sqlText(defs.Local(text))...), writes)
}

// skipsBatchResults reports whether call sends a batch, and the code reads fewer results than that has
// statements. The others fail only in Close:
//
//	results := db.SendBatch(ctx, batch); defer results.Close(); _, err := results.Exec()
func (b *funcBuilder) skipsBatchResults(e *catalog.Entry, send *ssa.Call) bool {
	if !e.IsIn(catalog.BatchSenders) {
		return false
	}
	read := 0
	for _, use := range *send.Referrers() {
		call, ok := use.(ssa.CallInstruction)
		switch {
		case !ok, call.Common().Value != send: // other code gets the results
			return false
		case len(b.loops[call.Block()]) > len(b.loops[send.Block()]): // a loop reads them all
			return false
		case ssax.CalleeName(call.Common()) != "Close":
			read++
		case !ignoresError(call):
			return false
		}
	}
	queued := 0
	for _, m := range b.tracer.Contents(defs.InAnyCall(send.Call.Args[len(send.Call.Args)-1])).Methods {
		queue := m.SSA.(*ssa.Call)
		if !b.entries.of(&queue.Call).IsIn(catalog.BatchQueuers) {
			continue
		}
		if queued++; len(ssax.LoopHeaders(queue.Parent())[queue.Block()]) > len(b.loops[send.Block()]) {
			return true // there may be any number
		}
	}
	return read < queued
}

// mayInsertAnywhere reports whether e is a write on its own that may add a row to a table which was not read.
func mayInsertAnywhere(e *ir.Effect) bool {
	switch {
	case e.Kind != catalog.Write, e.Atomic, classify.TargetsOutbox(e):
		return false
	case e.Statement != nil:
		return e.Statement.Verb == sqltext.VerbUnknown
	}
	return e.Op != catalog.Update && e.Op != catalog.Delete
}

// outboxAmongOperands returns an outbox that is named in the library's values that c takes, or "":
//
//	db.Apply(ctx, []*spanner.Mutation{spanner.Insert("outbox", columns, values)})
func (b *funcBuilder) outboxAmongOperands(e *catalog.Entry, c *ssa.CallCommon) (table string) {
	handle := argAt(c, e.Handle.Arg)
	if e.Handle.Arg == catalog.ReceiverArg {
		handle, _ = ssax.ReceiverAndArgs(c)
	}
	operands := slices.DeleteFunc(slices.Clone(ssax.OperandsOf(c)), func(v ssa.Value) bool {
		return v == handle || !b.types.isLibraryType(v.Type())
	})
	defs.Slice(func(v ssa.Value) defs.Edges {
		if text, ok := ssax.StringConst(v); ok {
			table = cmp.Or(table, b.outboxIn(text))
		}
		if call, ok := v.(*ssa.Call); ok {
			if part := b.entries.of(&call.Call); hasBody(call) || part != nil && (part.Op == catalog.Update || part.Op == catalog.Delete) {
				return 0
			}
		}
		return defs.Copies | defs.Assignments | defs.Members | defs.Operands
	}, operands...)
	return table
}

// outboxIn returns the outbox that text names or inserts into, or "".
func (b *funcBuilder) outboxIn(text string) string {
	table := text
	if !token.IsIdentifier(strings.ReplaceAll(text, "-", "_")) {
		statements := sqltext.ParseText(text)
		if len(statements) == 0 || statements[0].Verb != sqltext.VerbInsert {
			return ""
		}
		table = statements[0].Table
	}
	if heuristic.OutboxTable.Matches(table) || b.types.cat.OutboxTable(table) {
		return table
	}
	return ""
}
