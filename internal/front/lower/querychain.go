package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A queryReader describes the table, clauses and operands of a database call, from
// its SQL text or from the query-builder calls that precede it.
type queryReader struct {
	*funcIndex
	deps *lineageBuilder
}

// operands describes the values that a chain passes to a read, write or statement.
func (q *queryReader) operands(links []link) ir.Operands {
	e, c := links[0].entry, links[0].call
	var v ir.Operands
	switch e.Kind {
	case catalog.SQL:
		v.Params, v.Whole = q.params(links[0], e.SQL+1)
	case catalog.Write, catalog.Read, catalog.OutboxWrite:
		if e.Library == catalog.SQLBoilerModels {
			q.modelOperands(c, &v)
			return v
		}
		if e.Op == catalog.Index {
			q.indexOperands(links, &v)
			return v
		}
		if x := entityArg(e, c); x != nil {
			v.Whole = q.deps.lineage(x)
			_, v.Many = typeutil.Dereference(ssax.Unbox(x).Type()).Underlying().(*types.Slice)
			v.InRequest = e.TakesItemInRequest()
		} else if e.Clause == "" {
			_, v.Whole = q.params(links[0], 0)
			v.FromArgs = true
		}
	default:
		return v
	}
	q.clauses(links, &v)
	for _, nested := range q.nestedChains(links) {
		q.clauses(nested, &v)
	}
	storesModel := e.Op == catalog.Insert || !slices.ContainsFunc(v.Clauses, func(cl ir.Clause) bool { return cl.Kind == "set" })
	if x, ok := model(links); ok && v.FromArgs && storesModel {
		v.Whole, v.FromArgs = q.lineage(x), false
		_, v.Many = typeutil.Dereference(ssax.Unbox(x.SSA).Type()).Underlying().(*types.Slice)
	}
	if e.Kind == catalog.Write {
		v.Clauses = append(q.expressions(e, c), v.Clauses...)
		q.conflictHandling(links, &v)
		selectColumns(links, &v)
		if x := argAt(c, e.Entity); x != nil && e.TakesUpdateOperators() {
			isOperator := func(key string) bool { return strings.HasPrefix(key, "$") }
			if keys, assigned := q.operators(defs.Local(x)); !e.Inferred || slices.ContainsFunc(keys, isOperator) {
				v.Operators, v.Assigned, v.Whole = keys, assigned, q.withSetFields(v.Whole, defs.Local(x))
			}
		}
	}
	return v
}

// params returns the lineage of the arguments starting at index from, individually
// and as a union. The list is nil if the call forwards a slice.
func (q *queryReader) params(l link, from int) (list []*ir.Lineage, whole *ir.Lineage) {
	c := l.call
	_, args := ssax.ReceiverAndArgs(c)
	if from > len(args) {
		return nil, nil
	}
	all := &ir.Lineage{}
	listed := true
	for i, a := range args[from:] {
		if c.Signature().Variadic() && from+i == len(args)-1 {
			elements, ok := q.elements(l.at.With(a))
			list, listed = append(list, elements...), ok
			all.Add(q.lineage(l.at.With(a)).Flatten())
			continue
		}
		o := q.lineage(l.at.With(a))
		list = append(list, o)
		all.Add(o)
	}
	if !listed {
		list = nil
	}
	if all.IsEmpty() {
		all = nil
	}
	return list, all
}

// clauses adds the clauses of a query chain to v.
func (q *queryReader) clauses(links []link, v *ir.Operands) {
	for i, l := range inCatalog(links) {
		if i > 0 && (l.entry.Kind == catalog.SQL || l.entry.Kind == catalog.Begin) {
			return
		}
		if text := l.arg(l.entry.Text); l.entry.Clause != "" && text.SSA != nil {
			if only := columnNames(l.entry, text.SSA); len(only) > 0 {
				v.Only = append(v.Only, only...)
			} else {
				v.Clauses = append(v.Clauses, q.clause(l, text)...)
			}
		}
	}
}

// clause returns the clause that l adds, or one clause per entry if it takes a map
// of values.
func (q *queryReader) clause(l link, text defs.Value) []ir.Clause {
	params, _ := q.params(l, l.entry.Text+1)
	if list, ok := ssax.VariadicArgs(text.SSA); ok && len(list) > 0 { // First(&x, "id = ?", id)
		params, _ = q.elements(text)
		text, params = text.With(list[0]), params[1:]
	}
	if l.entry.Clause == "set" {
		if list := q.mapAssignments(text); len(list) > 0 {
			return list
		}
	}
	cl := ir.Clause{Kind: l.entry.Clause, Text: q.knownText(text), Params: params}
	if cl.Kind == "where" {
		cl.Filter, cl.Or = q.lineage(text), catalog.IsOrMethod(ssax.CalleeName(l.call))
		if catalog.IsNotMethod(ssax.CalleeName(l.call)) && strings.ContainsAny(cl.Text, "=<> ") {
			cl.Text = "NOT (" + cl.Text + ")"
		}
	}
	if cl.Text == "" {
		cl.Keys, cl.Tests = q.keysOf(text), q.fieldTests(text, 0)
	}
	return []ir.Clause{cl}
}

// model returns the entity passed to an earlier call of the chain, as in Model(p).WherePK().
func model(links []link) (defs.Value, bool) {
	for _, l := range inCatalog(links[1:]) {
		if m, ok := entityArg(l.entry, l.call).(*ssa.MakeInterface); ok {
			if _, none := m.X.(*ssa.Const); !none { // (*Order)(nil) only names the table
				return l.at.With(m), true
			}
		} else if x := entityArg(l.entry, l.call); x != nil && l.entry.Inferred && types.IsInterface(x.Type()) {
			return l.at.With(x), true
		}
	}
	return defs.Value{}, false
}

// columnNames returns the columns that a call such as Column("status", "seq")
// selects for writing.
func columnNames(e *catalog.Entry, text ssa.Value) []string {
	list, ok := ssax.VariadicArgs(text)
	if !ok || e.Clause != "set" {
		return nil
	}
	return slices.DeleteFunc(knownColumns(list), func(name string) bool { return strings.Contains(name, "=") })
}

// A link is one call of a query-builder chain.
type link struct {
	call  *ssa.CallCommon
	entry *catalog.Entry // nil if the call is not in the catalog
	at    defs.Value     // the context of the arguments
	// optional reports whether the chain has other variants at this point.
	optional bool
	// others holds the values that the variants have instead.
	others []defs.Value
	// before is the position at which the chain is used, if call is not from the source.
	before token.Pos
}

// arg returns the argument at a catalog index. Its SSA field is nil if there is none.
func (l link) arg(i int) defs.Value { return l.at.With(argAt(l.call, i)) }

// chain returns c and the library calls that produced its receiver, last call first.
// It follows variables, helpers and fields. Of a chain that is extended
// conditionally, it returns the longest variant.
func (ix *funcIndex) chain(c *ssa.CallCommon) []link {
	return ix.chainFrom(link{call: c, entry: ix.entries.of(c)})
}

// startsChain reports whether the receiver of l cannot be a query under construction: it
// is a struct nested in one of the module, or an interface that is given the whole statement.
func (ix *funcIndex) startsChain(l link, recv ssa.Value) bool {
	_, nested := recv.(*ssa.FieldAddr)
	return nested && ix.types.isRecord(recv.Type()) ||
		l.call.IsInvoke() && l.entry != nil && l.entry.Kind == catalog.SQL && argAt(l.call, l.entry.SQL) != nil
}

func (ix *funcIndex) chainFrom(last link) []link {
	links := []link{last}
	for {
		recv, _ := ssax.ReceiverAndArgs(last.call)
		if recv == nil || ix.startsChain(last, recv) {
			return links
		}
		r := ix.tracer.Trace(last.at.With(recv))
		var prev *ssa.Call
		var at defs.Value
		for _, def := range r.Defs {
			call, ok := def.SSA.(*ssa.Call)
			switch {
			case !ok:
			case def.Shared && (len(r.Defs) > 1 || r.Incomplete): // a field that may hold another query
			case slices.ContainsFunc(links, func(l link) bool { return l.at == def }): // a loop
			case def == last.at.With(call) && call.Parent() == recv.Parent() && call.Pos() >= cmp.Or(last.before, last.call.Pos()): // a later assignment
			case prev == nil || call.Pos() > prev.Pos():
				prev, at = call, def
			}
		}
		if prev == nil || ix.limits.Exceeds(limit.QueryChain, len(links)+1, ix.symbol) {
			return links
		}
		last = link{call: &prev.Call, entry: ix.entries.of(&prev.Call), at: at, optional: len(r.Defs) > 1, others: r.Defs}
		links = append(links, last)
	}
}

// inCatalog returns the links before the first that is not in the catalog.
func inCatalog(links []link) []link {
	if i := slices.IndexFunc(links, func(l link) bool { return l.entry == nil }); i >= 0 {
		return links[:i]
	}
	return links
}

// lineage returns the lineage of v, which may belong to another function, in terms
// of the function being lowered.
func (q *queryReader) lineage(v defs.Value) *ir.Lineage {
	if v.In(q.fn) {
		return q.deps.lineage(v.SSA)
	}
	r, out := q.tracer.TraceTo(v, q.fn), &ir.Lineage{}
	for _, def := range r.Defs {
		if def.In(q.fn) || def.SSA.Parent() == nil {
			out.Add(q.deps.lineage(def.SSA))
		} else {
			r.Incomplete = true
		}
	}
	if r.Incomplete {
		out.Sources |= ir.FromUnknown
	}
	return out
}

// elements returns the lineage of each element of a variadic argument, if they are
// listed in the call or in the call of the helper that forwards them.
func (q *queryReader) elements(v defs.Value) (list []*ir.Lineage, ok bool) {
	if args, ok := sliceLiteral(v.SSA); ok {
		for _, arg := range args {
			list = append(list, q.lineage(v.With(arg)))
		}
		return list, true
	}
	r := q.tracer.Trace(v)
	if len(r.Defs) != 1 || r.Incomplete || r.Defs[0].Shared {
		return nil, false
	}
	args, ok := ssax.VariadicArgs(r.Defs[0].SSA)
	for i, arg := range args {
		if v.In(q.fn) {
			list = append(list, q.lineage(v).Field(ir.ElementField(i)))
		} else {
			list = append(list, q.lineage(r.Defs[0].With(arg)))
		}
	}
	return list, ok
}

// readsModel returns the call that reads into the model passed to i, as Scan does
// in NewSelect().Model(p).Scan(ctx). It returns nil if there is none or that call
// has its own destination.
func (ix *funcIndex) readsModel(i ssa.CallInstruction, e *catalog.Entry) ssa.CallInstruction {
	link, ok := i.(*ssa.Call)
	if !ok || e.Kind != catalog.Bind || e.Entity < 0 {
		return nil
	}
	for depth := limit.QueryChain.Max(); ; depth-- {
		next := nextInChain(link)
		if next == nil || ix.limits.Exhausted(limit.QueryChain, depth, ix.symbol) {
			return nil
		}
		switch x := ix.entries.of(next.Common()); {
		case x == nil:
			return nil
		case x.Kind == catalog.Read:
			if _, args := ssax.ReceiverAndArgs(next.Common()); len(args) > 1 {
				if list, ok := ssax.VariadicArgs(args[1]); !ok || len(list) > 0 {
					return nil
				}
			}
			return next
		case x.Kind != catalog.Bind:
			return nil
		}
		link = next
	}
}

// nextInChain returns the method call whose receiver is the result of c, or nil.
func nextInChain(c *ssa.Call) *ssa.Call {
	for next := range ssax.Uses[*ssa.Call](c) {
		if recv, _ := ssax.ReceiverAndArgs(next.Common()); recv == c {
			return next
		}
	}
	return nil
}

// rawEffects returns the effects of a query whose text was passed to an earlier
// call of the chain, as in session.Query(text).Exec(). It returns nil if there is
// no such call or the text is unknown.
func (q *queryReader) rawEffects(base ir.Effect, links []link) []ir.Effect {
	e, c := links[0].entry, links[0].call
	var statements []sqltext.Statement
	l, ok := statementLink(links)
	recv, _ := ssax.ReceiverAndArgs(c)
	isPrepared := recv != nil && catalog.PreparedStatements.Has(e.Symbol.Type)
	var wrapped []sqltext.Part
	if isPrepared {
		wrapped = q.textBehindWrapper(recv)
	}
	switch {
	case wrapped != nil:
		l, statements = links[0], sqltext.Parse(wrapped...)
	case ok:
		text := l.at.With(sqlArg(l.call, l.entry.SQL))
		statements = sqltext.Parse(q.sqlText(text)...)
		if text.In(q.fn) {
			base.SQLParam = q.stringParam(text.SSA)
		}
	case isPrepared:
		if text := q.preparedSQL(recv); text != nil {
			l, statements = links[0], sqltext.Parse(text...)
		}
	}
	if len(statements) == 0 {
		if base.SQLParam == nil {
			return unreadPrepared(base, e)
		}
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	if from := l.entry.SQL + 1; !isPrepared {
		base.Data.Params, base.Data.Whole = q.params(l, from)
	} else { // a prepared statement takes its arguments on execution
		if from = 0; argAt(c, 0) != nil && ssax.IsContext(argAt(c, 0).Type()) {
			from = 1
		}
		if params := c.Signature().Params(); e.Kind == catalog.Read && from+1 < params.Len() {
			from++ // the destination of Get or Select
		}
		base.Data.Params, base.Data.Whole = q.params(links[0], from)
	}
	q.bindNamedParams(&base.Data, statements, c)
	base.Data.FromArgs = false
	var out []ir.Effect
	for i := range statements {
		x, s := base, &statements[i]
		if catalog.ReplacingLibraries.Has(l.entry.Library) && s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictNone {
			s.Conflict = sqltext.ConflictReplace
		}
		if s.Verb == sqltext.VerbUnknown {
			x.Statement = s
			out = append(out, x)
		} else if classify.Statement(&x, s, e.Symbol.Name) {
			x.Conditional = x.Conditional || e.Op == catalog.Conditional
			out = append(out, x)
		}
	}
	return out
}

// unreadPrepared returns the effect of a query on a prepared statement whose text was not found,
// or nil if e is another kind of call.
func unreadPrepared(base ir.Effect, e *catalog.Entry) []ir.Effect {
	if e.Kind != catalog.Read || !catalog.PreparedStatements.Has(e.Symbol.Type) {
		return nil
	}
	base.Statement = &sqltext.Statement{Verb: sqltext.VerbUnknown}
	return []ir.Effect{base}
}

// statementLink returns the call of a chain that takes the SQL text.
func statementLink(links []link) (link, bool) {
	for i, l := range inCatalog(links) {
		if (i == 0 && l.entry.Kind == catalog.SQL || l.entry.Kind == catalog.Bind) && sqlArg(l.call, l.entry.SQL) != nil {
			return l, true
		}
	}
	return link{}, false
}

// sendsOnlyReads reports whether c sends a batch in which only SELECTs are queued.
func (q *queryReader) sendsOnlyReads(c *ssa.CallCommon) bool {
	i := slices.IndexFunc(c.Args, func(a ssa.Value) bool { return ssax.TypeName(a.Type()) == "Batch" })
	if i < 0 {
		return false
	}
	batch, reads := q.tracer.Contents(defs.InAnyCall(c.Args[i])), false
	for _, m := range batch.Methods {
		queue := m.SSA.(*ssa.Call).Common()
		if e := q.entries.of(queue); e != nil && argAt(queue, e.SQL) != nil {
			for _, s := range sqltext.Parse(q.sqlText(m.With(argAt(queue, e.SQL)))...) {
				if reads = s.Verb == sqltext.VerbSelect && !s.Writes; !reads {
					return false
				}
			}
		}
	}
	return reads && !batch.Incomplete
}

// locksRows reports whether l adds a locking clause such as FOR UPDATE.
func locksRows(l link) bool {
	clauses, _ := ssax.VariadicArgs(l.arg(0).SSA)
	return l.entry.Clause == "lock" || slices.ContainsFunc(clauses, func(v ssa.Value) bool { return catalog.LockingClauses.Has(ssax.TypeName(ssax.Unbox(v).Type())) })
}
