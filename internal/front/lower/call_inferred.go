package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/libraries"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file lowers the calls of libraries that no catalog file describes; see package libraries.

// markUnread sets Details.Unread or Details.CallsService for a call without an entry.
func (b *funcBuilder) markUnread(n *ir.Node, c *ssa.CallCommon) {
	callee := b.unlistedCallee(c)
	switch sent, isCommand := b.entries.sentCommand(c); {
	case isCommand && sent.name != "": // a known command of Redis
	case b.callsUnlistedStoreMethod(c):
		n.Edit().Unread = ssax.CalledFunc(c).Origin().FullName()
	case callee == nil || !b.p.Libraries.MayChangeState(callee):
	case b.p.Libraries.MayStoreData(callee):
		n.Edit().Unread = callee.Origin().FullName()
	default:
		n.Edit().CallsService = true
	}
}

// callsUnlistedStoreMethod reports whether c, which has no entry, may write through a type of a listed store.
func (b *funcBuilder) callsUnlistedStoreMethod(c *ssa.CallCommon) bool {
	method := ssax.CalledFunc(c)
	if method == nil || method.Signature().Recv() == nil || b.entries.analyzed[method.Pkg()] {
		return false
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	if recv == nil { // a method value
		return false
	}
	cat := b.entries.cat
	return slices.ContainsFunc(ssax.CatalogSymbols(method, recv.Type()), func(s catalog.Symbol) bool {
		owner := catalog.Symbol{Package: s.Package, Name: s.Type}
		isStore := memo.Get(&b.entries.storeTypes, owner, func(t catalog.Symbol) bool { return libraries.IsStoreType(cat, t) })
		return isStore && libraries.MayRunStatement(method, cat.IsLink(s))
	})
}

// markUnlistedMethod sets Details.UnlistedMethod and Details.UnlistedKind.
func (b *funcBuilder) markUnlistedMethod(n *ir.Node, c *ssa.CallCommon) {
	method := ssax.CalledFunc(c)
	if !n.Recv || method == nil || method.Pkg() == nil || b.entries.analyzed[method.Pkg()] {
		return
	}
	var isUnlisted bool
	if e := n.Entry; e != nil {
		isUnlisted = e.Kind == catalog.Ignore && !e.Declared && n.Mode().Doubt != ""
	} else if len(n.Effects) == 0 && len(n.Annotations()) == 0 {
		recv, _ := ssax.ReceiverAndArgs(c)
		owner := ssax.TypeSymbol(recv.Type())
		library := memo.Get(&b.entries.brokerTypes, owner, func(t catalog.Symbol) string { return libraries.BrokerLibrary(b.entries.cat, t) })
		isUnlisted = library != "" && libraries.NeedsEntry(library, method)
		find := func(catalog.Symbol) *libraries.UnlistedClient {
			return libraries.FindUnlistedClient(b.entries.cat, recv.Type())
		}
		if client := memo.Get(&b.entries.unlistedClients, owner, find); client != nil {
			n.Edit().UnlistedKind, isUnlisted = client.NeedsEntry(method)
		}
	}
	if isUnlisted {
		n.Edit().UnlistedMethod = method.Origin().FullName()
	}
}

// unlistedCallee returns the callee of c if the user's code calls it, and it has no body and may
// access a database or the network. Otherwise it returns nil.
func (b *funcBuilder) unlistedCallee(c *ssa.CallCommon) *types.Func {
	if fn := c.StaticCallee(); fn != nil && len(fn.Blocks) > 0 || b.p.Libraries == nil || !b.p.out.Own[b.out.Package] {
		return nil
	}
	if callee := ssax.CalledFunc(c); callee != nil && b.p.Libraries.MayConnect(callee) {
		return callee
	}
	return nil
}

// findStatementCalls gives an entry to each call that passes a SQL statement to an unlisted library.
func (b *funcBuilder) findStatementCalls() {
	for call := range ssax.Calls(b.fn) {
		c := call.Common()
		callee := b.unlistedCallee(c)
		if e := b.entries.of(c); callee == nil || e != nil && (!e.Inferred || e.Kind == catalog.SQL) {
			continue
		}
		_, args := ssax.ReceiverAndArgs(c)
		if i := slices.IndexFunc(args, b.isStatementText); i >= 0 {
			e := catalog.NewEntry(ssax.CatalogSymbols(callee, nil)[0])
			e.Kind, e.SQL, e.Handle.Arg = catalog.SQL, i, catalog.ReceiverArg
			if handle := slices.IndexFunc(args[:i], b.isHandle); handle >= 0 {
				e.Handle.Arg = handle
			}
			e.Library, e.Source, e.Inferred = e.Symbol.Package, catalog.InferredSource, true
			b.entries.byText[c] = &e
		}
	}
}

func (b *funcBuilder) isHandle(v ssa.Value) bool {
	class := b.types.Of(ssax.Unbox(v).Type())
	return class == catalog.Pool || class == catalog.Tx || class == catalog.Either
}

// isStatementText reports whether v is a string that parses as a query or a write.
func (b *funcBuilder) isStatementText(v ssa.Value) bool {
	if !ssax.IsString(v.Type()) {
		return false
	}
	text := b.sqlText(defs.Local(v))
	return looksLikeSQL(text) && slices.ContainsFunc(sqltext.Parse(text...), func(s sqltext.Statement) bool { return s.AccessesRows() })
}

// addTransforms reads the fields of the write e whose new value a function of its library derives from
// the old one, as in Update{Path: "n", Value: firestore.Increment(1)}. Only the others are overwritten.
func (q *queryReader) addTransforms(e *ir.Effect, last link) {
	data := last.arg(last.entry.Entity)
	if data.SSA == nil || e.Op != catalog.Update && e.Op != catalog.Save {
		return
	}
	if q.types.isRecord(ssax.Unbox(data.SSA).Type()) {
		return
	}
	plain, clauses := &ir.Lineage{}, len(e.Data.Clauses)
	for _, field := range q.entriesOf(data) {
		if !q.addTransform(e, field, last.entry.Symbol.Package) {
			plain.AddField(q.knownText(field.Key), q.lineage(field.Value), 0)
		}
	}
	if len(e.Data.Clauses) > clauses {
		e.Op, e.Data.Whole = catalog.Update, plain
	}
}

// addTransform adds a clause to e if the value of field is a transform of the given library, and
// reports whether it is.
func (q *queryReader) addTransform(e *ir.Effect, field defs.Member, library string) bool {
	call, ok := ssax.Unbox(field.Value.SSA).(*ssa.Call)
	if !ok || len(call.Call.Args) != 1 {
		return false
	}
	fn := ssax.CalledFunc(&call.Call)
	if fn == nil || fn.Pkg() == nil || fn.Pkg().Path() != library {
		return false
	}
	column, operand := q.knownText(field.Key), q.lineage(field.Value.With(call.Call.Args[0]))
	switch {
	case heuristic.IncrementVerb.Matches(strings.TrimPrefix(fn.Name(), "FieldTransform")):
		setIncrement(e, column, operand)
	case catalog.FieldTransforms.Has(fn.Name()):
		if !isColumnName(column) {
			column = "value"
		}
		text := column + " = " + fn.Name() + "(" + column + ", ?)"
		e.Data.Clauses = append(e.Data.Clauses, ir.Clause{Kind: "set", Text: text, Params: []*ir.Lineage{operand}})
	default:
		return false
	}
	return true
}

// completeInferred completes the write e of an inferred entry from the chain that ends in it.
func (q *queryReader) completeInferred(e *ir.Effect, links []link) {
	last := links[0]
	if i := slices.IndexFunc(inCatalog(links), func(l link) bool { return l.entry.Op != "" }); i >= 0 {
		e.Op = links[i].entry.Op
	}
	switch {
	case e.Op == catalog.Increment:
		column := ""
		if key := last.arg(last.entry.Key); key.SSA != nil {
			column, _ = q.constant(key)
		}
		setIncrement(e, column, e.Data.Whole)
	case e.Op == "" && len(links) > 1 && !heuristic.WritingExecutor.Matches(last.entry.Symbol.Name):
		e.Kind = catalog.Read // the chain has no step that writes
	case e.Op == "":
		e.Statement = &sqltext.Statement{Verb: sqltext.VerbUnknown}
		if !heuristic.WritingExecutor.Matches(last.entry.Symbol.Name) {
			e.Kind = catalog.Read
		}
	}
}

// setIncrement makes e an update that adds amount to a column, whose name may be unknown.
func setIncrement(e *ir.Effect, column string, amount *ir.Lineage) {
	if !isColumnName(column) {
		column = "value"
	}
	e.Op, e.Data.Whole = catalog.Update, nil
	e.Data.Clauses = append(e.Data.Clauses, ir.Clause{Kind: "set", Text: column + " = " + column + " + ?", Params: []*ir.Lineage{amount}})
}

// isColumnName reports whether s can stand unquoted in an assignment.
func isColumnName(s string) bool {
	set := sqltext.ParseText("UPDATE t SET " + s + " = " + s + " + ?")[0].Set
	return len(set) == 1 && set[0].From == sqltext.FromDelta
}

// buildsSelect reports whether the text v is rendered by a query builder for SELECT statements.
func (q *queryReader) buildsSelect(v ssa.Value) bool {
	rendered := q.tracer.Trace(defs.Local(v)).Defs
	return len(rendered) > 0 && !slices.ContainsFunc(rendered, func(def defs.Value) bool {
		call, ok := def.SSA.(*ssa.Call)
		if !ok {
			return true
		}
		builder, _ := ssax.ReceiverAndArgs(&call.Call)
		return builder == nil || !heuristic.SelectBuilder.Matches(ssax.TypeName(builder.Type()))
	})
}

// isForeignQuery reports whether s, which is given to the inferred entry e, may be in a language
// other than SQL. In some of these, CREATE makes a record.
func isForeignQuery(e *catalog.Entry, s *sqltext.Statement) bool {
	changesSchema := s.Verb == sqltext.VerbDDL && !e.Documents
	return !s.AccessesRows() && !changesSchema
}

// foreignQuery returns the statement for a text that is not SQL, since a store may have a language
// of its own. It is a read if it has no word for a change, and otherwise unknown.
func foreignQuery(text string) []sqltext.Statement {
	if heuristic.QueryWord.Matches(text) && !heuristic.ChangeWord.Matches(text) {
		return []sqltext.Statement{{Verb: sqltext.VerbSelect, Partial: true}}
	}
	return nil
}
