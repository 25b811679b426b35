package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"regexp"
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
//
// It starts at the call that runs the query, and follows each receiver back to the call that
// produced it. The result is a chain of links, last call first:
//
//	db.Model(&order).Where("status = ?", "open").Update("status", s)
//	   link 2        link 1                      link 0
//
// The catalog entry of a link says which clause it adds and which argument is the entity.
// operands collects the clauses as SQL fragments, each with the lineage of its parameters.
// The names that may identify the table (query_hints.go) and the keys of the entity
// (query_entity.go) are read from the same chain. What the catalog cannot express about a
// library is in a file named after it, such as query_gorm.go.
//
// If a chain has several variants, one stands for all, and a clause that another variant
// skips is marked as optional. Clauses are read up to the first call that is not in the
// catalog, and a chain ends at [limit.QueryChain] links.
type queryReader struct {
	*funcIndex
	deps *lineageBuilder
	// depth is the nesting of the expression that is being read.
	depth int
}

// operands describes the values that a chain passes to a read, write or statement.
func (q *queryReader) operands(links []link) ir.Operands {
	e, c := links[0].entry, links[0].call
	var v ir.Operands
	switch e.Kind {
	case catalog.SQL:
		text := e.SQL
		if _, args := ssax.ReceiverAndArgs(c); text >= 0 { // a look-alike of the method may take a context first
			text = max(text, slices.Index(args, sqlArg(c, text)))
		}
		v.Params, v.Whole = q.params(links[0], text+1)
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
			v.Whole, v.Many = q.lineage(links[0].at.With(x)), isList(x)
			if v.InRequest = e.TakesItemInRequest(); v.InRequest {
				q.readRequest(defs.Local(x), &v)
			}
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
	replacesField := hasCall(links, "Value") // bun then stores the other fields too
	storesModel := e.Op == catalog.Insert || // a new row gets every field
		replacesField ||
		!slices.ContainsFunc(v.Clauses, func(cl ir.Clause) bool { return cl.Kind == "set" }) // nothing else supplies the values
	if x, ok := model(links); ok && v.FromArgs && storesModel {
		v.Whole, v.Many, v.FromArgs = q.lineage(x), isList(x.SSA), false
		v.Clauses = append(v.Clauses, q.expressionsIn(x)...)
	}
	for _, l := range inCatalog(links) {
		rows := l.arg(1)
		if v.FromArgs && rows.SSA != nil && ssax.TypeName(ssax.Unbox(rows.SSA).Type()) == "ValuesQuery" {
			v.Whole = q.lineage(rows) // With("_data", db.NewValues(&rows))
		}
	}
	selectColumns(links, &v)
	if e.Kind == catalog.Read {
		v.Order = q.order(links)
	}
	if e.Op == catalog.Save && catalog.ForcingSaves.Has(e.Symbol.String()) && !hasCall(links, "Select") {
		v.Clauses = slices.DeleteFunc(v.Clauses, func(cl ir.Clause) bool { return cl.Kind == "where" })
	}
	if e.Kind == catalog.Write {
		v.Clauses = append(q.expressions(links[0]), v.Clauses...)
		q.conflictHandling(links, &v)
		v.Key = q.savedKey(links)
		v.Limited = hasCall(links, "Limit") || picksDocument(e, v.Clauses)
		if x := links[0].arg(e.Entity); x.SSA != nil && e.TakesUpdateOperators() {
			q.updateDocument(x, e, &v)
		}
	}
	return v
}

// isList reports whether the entity v is a slice of rows.
func isList(v ssa.Value) bool {
	t := typeutil.Dereference(ssax.Unbox(v).Type())
	return ssax.IsSlice(t) && !isPairList(t)
}

// hasCall reports whether a chain calls a function or method with the given name.
func hasCall(links []link, name string) bool {
	return slices.ContainsFunc(links, func(l link) bool { return ssax.CalleeName(l.call) == name })
}

// params returns the lineage of the arguments starting at index from, individually
// and as a union. The list is nil if the call forwards a slice, unless its first elements
// are known. One more entry then stands for all the others.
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
			if first, _ := leadingElements(a, map[*ssa.Phi]bool{}); !ok && len(first) > 0 && !isQueryOption(first[0]) {
				for _, v := range append(first, a) {
					elements = append(elements, q.lineage(l.at.With(v)).Flatten())
				}
				ok = true
			}
			list, listed = append(list, elements[min(leadingOptions(a), len(elements)):]...), ok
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

// An extent says how much of a slice its leading elements are.
type extent uint8

const (
	partOfSlice extent = iota
	wholeSlice
	visitedSlice // another path has accounted for it
)

// leadingElements returns the elements with which the slice v starts on every path. The code that
// sqlc generates for a list appends them one by one, before a loop adds the list.
func leadingElements(v ssa.Value, seen map[*ssa.Phi]bool) ([]ssa.Value, extent) {
	if ssax.IsNil(v) {
		return nil, wholeSlice
	}
	if v.Referrers() == nil || ssax.HasUse(v, func(*ssa.IndexAddr) bool { return true }) { // it may be changed
		return nil, partOfSlice
	}
	switch v := v.(type) {
	case *ssa.Call:
		if ssax.BuiltinName(&v.Call) != "append" {
			break
		}
		first, known := leadingElements(v.Call.Args[0], seen)
		if known != wholeSlice {
			return first, known
		}
		if added, ok := ssax.VariadicArgs(v.Call.Args[1]); ok {
			return append(first, added...), wholeSlice
		}
		return first, partOfSlice
	case *ssa.Phi:
		if seen[v] {
			return nil, visitedSlice
		}
		seen[v] = true
		common, result := []ssa.Value(nil), visitedSlice
		for _, edge := range v.Edges {
			switch first, known := leadingElements(edge, seen); {
			case known == visitedSlice:
			case result == visitedSlice:
				common, result = first, partOfSlice
			default:
				n := 0
				for n < min(len(common), len(first)) && common[n] == first[n] {
					n++
				}
				common = common[:n]
			}
		}
		return common, result
	}
	return nil, partOfSlice
}

func isQueryOption(arg ssa.Value) bool {
	return catalog.QueryOptions.Has(ssax.TypeName(ssax.Unbox(arg).Type()))
}

// leadingOptions counts the variadic arguments that configure a query and fill no placeholder.
func leadingOptions(args ssa.Value) (n int) {
	list, _ := ssax.VariadicArgs(args)
	for n < len(list) && isQueryOption(list[n]) {
		n++
	}
	return n
}

// clauses adds the clauses of a query chain to v.
func (q *queryReader) clauses(links []link, v *ir.Operands) {
	row, _ := model(links)
	for i, l := range inCatalog(links) {
		if i > 0 && (l.entry.Kind == catalog.SQL || l.entry.Kind == catalog.Begin) {
			return
		}
		if l.entry.Symbol.Name == "WhereGroup" && strings.Contains(strings.ToUpper(q.knownText(l.arg(0))), "OR") {
			// The conditions of the group lose their nesting, so none of the others is certain to apply.
			gap := unknownClause().as("where")
			gap.Or = true
			v.Clauses = append(v.Clauses, gap, gap)
		}
		if l.entry.Symbol.Name == "WherePK" && row.SSA != nil { // it may name other columns than the key
			for _, column := range columnList(flatArgs(l.call)) {
				value := q.lineage(row).Field(fieldForPlaceholder(ssax.ElementType(ssax.Unbox(row.SSA).Type()), column))
				v.Clauses = append(v.Clauses, sqlClause(column+" = ?", value).as("where"))
			}
		}
		if l.entry.IsIn(catalog.ClauseTakers) {
			q.clauseValues(l, v)
		}
		if text := l.arg(l.entry.Text); l.entry.Clause != "" && text.SSA != nil {
			if only := columnNames(l.entry, text.SSA); len(only) > 0 {
				v.Only = append(v.Only, only...)
			} else {
				for _, cl := range q.clause(l, text, row) {
					cl.Optional = isSkippable(links, i)
					v.Clauses = append(v.Clauses, cl)
				}
			}
		}
	}
}

// clause returns the clause that l adds, or one clause per entry if it takes a map
// of values. row is the model of the query, or zero.
func (q *queryReader) clause(l link, text, row defs.Value) []ir.Clause {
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
	if x, ok := q.clauseSQL(l, text, row); ok {
		cl = x.as(cl.Kind)
	}
	cl.Text = strings.ReplaceAll(cl.Text, " _data.", " excluded.") // the new rows of bun's bulk update
	if cl.Kind == "where" {
		cl.Filter, cl.Or = q.lineage(text), catalog.OrMethods.Has(ssax.CalleeName(l.call))
		if l.entry.Inferred && len(params) > 0 {
			cl.Text = expandLookup(cl.Text)
		}
		if catalog.NegatingMethods.Has(ssax.CalleeName(l.call)) && strings.ContainsAny(cl.Text, "=<> ") {
			cl.Text = "NOT (" + cl.Text + ")"
		}
	}
	if cl.Text == "" {
		cl.Keys, cl.Tests = q.keysOf(text), q.fieldTests(text, 0)
	}
	return []ir.Clause{cl}
}

// expandLookup returns the SQL for a condition that is a column with one of the [catalog.FieldLookups].
// It returns any other condition unchanged.
func expandLookup(condition string) string {
	column, lookup, _ := strings.Cut(condition, "__")
	if comparison, ok := catalog.FieldLookups[lookup]; ok && token.IsIdentifier(column) {
		return column + " " + comparison
	}
	return condition
}

// isSkippable reports whether some variant of the chain lacks links[i], and has nothing in its place:
//
//	if from != "" { q = q.Where("status = ?", from) }
func isSkippable(links []link, i int) bool {
	for _, merge := range links[:i+1] {
		resumes := func(earlier link) bool { return slices.Contains(merge.others, earlier.at) }
		if merge.optional && slices.ContainsFunc(links[i+1:], resumes) {
			return true
		}
	}
	return false
}

// namedPlaceholder matches a placeholder with a name or number.
var namedPlaceholder = regexp.MustCompile(`[?@]\w`)

// clauseSQL returns the SQL of the clause that l adds, unless its text and arguments can be used as they are.
func (q *queryReader) clauseSQL(l link, text, row defs.Value) (clausePart, bool) {
	t, args := ssax.Unbox(text.SSA).Type(), l.arg(l.entry.Text+1)
	switch {
	case l.entry.Clause == "where" && q.isExpression(t) && q.types.Of(t) == "": // a handle is a nested chain
		x, _ := q.sqlExpression(text)
		return x, !slices.Contains(x.text, sqltext.Hole())
	case !ssax.IsString(t), args.SSA == nil:
		return clausePart{}, false
	case l.entry.Symbol.Name == "SetExpr":
		return q.sqlOperand(args).assignedTo(q.knownText(text)), true
	case !ssax.IsSlice(args.SSA.Type()):
		return clausePart{}, false
	case l.entry.Symbol.Name == "Incr":
		return sqlClause(q.knownText(text)+" + ?", q.lineage(args)).assignedTo(q.knownText(text)), true
	case l.entry.Symbol.Name == "Decr":
		return sqlClause(q.knownText(text)+" - ?", q.lineage(args)).assignedTo(q.knownText(text)), true
	case l.entry.IsIn(catalog.ColumnSetters):
		return q.fragment(text, args, row).assignedTo(q.knownText(l.arg(0))), true
	}
	known := q.knownText(text)
	hasGap := l.entry.Clause == "set" && slices.Contains(q.sqlText(text), sqltext.Hole())
	if hasGap || namedPlaceholder.MatchString(known) || strings.Contains(known, "?") && q.hasExpression(args) {
		return q.fragment(text, args, row), true
	}
	return clausePart{}, false
}

// model returns the entity passed to an earlier call of the chain, as in Model(p).WherePK().
func model(links []link) (defs.Value, bool) {
	for _, l := range inCatalog(links[min(1, len(links)):]) {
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
	links := ix.chainFrom(link{call: c, entry: ix.entries.of(c)})
	if e := links[0].entry; e == nil || e.Kind == catalog.Bind || !catalog.MutableBuilders.Has(e.Library) {
		return links
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	if recv == nil || ix.types.Of(recv.Type()) != "" { // a connection, not a builder
		return links
	}
	for _, l := range ix.builderCalls(defs.Local(recv)) {
		isKnown := slices.ContainsFunc(links, func(other link) bool { return other.call == l.call })
		isLater := l.at.In(ix.fn) && l.call.Pos() > c.Pos()
		if l.entry != nil && l.entry.Kind == catalog.Bind && !isKnown && !isLater {
			links = slices.Insert(links, 1, l)
		}
	}
	return links
}

// builderCalls returns the calls that make or change v, a builder whose methods change their receiver
// and return it. Their results need not be used, and a method may pass the builder to a callback.
func (ix *funcIndex) builderCalls(v defs.Value) (calls []link) {
	aliases := []defs.Value{v}
	for i := 0; i < len(aliases) && !ix.limits.Exceeds(limit.QueryChain, len(calls), ix.symbol); i++ {
		r, t := ix.tracer.Contents(aliases[i]), ssax.Unbox(aliases[i].SSA).Type()
		for _, at := range slices.Concat(r.Defs, r.Methods) {
			c, ok := at.SSA.(*ssa.Call)
			if !ok || slices.ContainsFunc(calls, func(l link) bool { return l.call == &c.Call }) {
				continue
			}
			calls = append(calls, link{call: &c.Call, entry: ix.entries.of(&c.Call), at: at})
			if recv, _ := ssax.ReceiverAndArgs(&c.Call); recv != nil && types.Identical(recv.Type(), c.Type()) {
				aliases = append(aliases, at, at.With(recv))
			} else if types.Identical(c.Type(), t) {
				aliases = append(aliases, at)
			}
			for _, callback := range ix.callbacks(at, &c.Call) {
				if params := ssax.FuncOf(callback.SSA).Params; len(params) == 1 {
					aliases = append(aliases, callback.With(params[0]))
				}
			}
		}
	}
	return calls
}

// callbacks returns the functions and closures that c, a call in the context at, is given.
func (ix *funcIndex) callbacks(at defs.Value, c *ssa.CallCommon) (found []defs.Value) {
	for _, arg := range flatArgs(c) {
		if ssax.IsFunc(arg.Type()) {
			found = append(found, ix.tracer.Trace(at.With(arg)).Defs...)
		}
	}
	return slices.DeleteFunc(found, func(def defs.Value) bool { return ssax.FuncOf(def.SSA) == nil })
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
	return q.foreignLineage(v, new(limit.QueryChain.Max()))
}

// foreignLineage is like lineage for a value of a helper or callback. It takes one of steps for
// each value there that is more than a copy.
func (q *queryReader) foreignLineage(v defs.Value, steps *int) *ir.Lineage {
	r, out := q.tracer.TraceTo(v, q.fn), &ir.Lineage{}
	isLocal := func(def defs.Value) bool { return def.In(q.fn) || def.SSA.Parent() == nil }
	isCopy := !r.Incomplete && !slices.ContainsFunc(r.Defs, func(def defs.Value) bool { return !isLocal(def) })
	if !isCopy {
		if *steps--; *steps < 0 {
			return &ir.Lineage{Sources: ir.FromUnknown}
		}
		if part := q.selectedLineage(v, steps); part != nil {
			return part
		}
	}
	for _, def := range r.Defs {
		if isLocal(def) {
			out.Add(q.deps.lineage(def.SSA))
		} else {
			out.Add(q.computedLineage(def, steps))
		}
	}
	if r.Incomplete {
		out.Sources |= ir.FromUnknown
	}
	return out
}

// selectedLineage is like foreignLineage for a field or element. It returns nil for other values.
func (q *queryReader) selectedLineage(v defs.Value, steps *int) *ir.Lineage {
	switch x := v.SSA.(type) {
	case *ssa.MakeInterface, *ssa.UnOp, *ssa.Convert, *ssa.ChangeType:
		return q.selectedLineage(v.With(ssax.FirstOperand(x)), steps)
	case *ssa.Field, *ssa.FieldAddr:
		name, owner := ssax.SelectedField(x)
		return q.foreignLineage(v.With(owner), steps).Field(name)
	case *ssa.IndexAddr:
		return q.foreignLineage(v.With(x.X), steps)
	case *ssa.Alloc: // a copy of a parameter or element
		isAssigned := func(field *ssa.FieldAddr) bool { return len(ssax.StoredValues(field)) > 0 }
		if stored := ssax.StoredValues(x); len(stored) == 1 && !ssax.HasUse(x, isAssigned) {
			return q.foreignLineage(v.With(stored[0]), steps)
		}
	}
	return nil
}

// computedLineage is like foreignLineage for a definition.
func (q *queryReader) computedLineage(def defs.Value, steps *int) *ir.Lineage {
	out := &ir.Lineage{}
	switch x := def.SSA.(type) {
	case *ssa.Call:
		if !def.Shared && ssax.IsNondeterministic(ssax.CalledFunc(&x.Call)) {
			out.Sources = ir.FromNondeterministic
		}
	case *ssa.MakeMap, *ssa.Slice, *ssa.Alloc:
		for _, m := range q.namedMembers(def) {
			if value := q.foreignLineage(m.Value, steps); m.Field == "" {
				out.Add(value)
			} else {
				out.AddField(m.Field, value, 0)
			}
		}
	}
	if out.IsEmpty() {
		out.Sources = ir.FromUnknown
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
	if ok && q.hasExpression(l.arg(l.entry.SQL+1)) {
		return q.filledEffects(base, l, e.Symbol.Name)
	}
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

// filledEffects returns the effects of the statement of l, whose arguments supply a part of its text.
func (q *queryReader) filledEffects(base ir.Effect, l link, method string) []ir.Effect {
	filled := q.fragment(l.arg(l.entry.SQL), l.arg(l.entry.SQL+1), defs.Value{})
	base.Data = ir.Operands{Params: filled.params}
	return classify.Statements(base, sqltext.Parse(filled.text...), method)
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
	clauses := flatArgs(l.call)
	return l.entry.Clause == "lock" || slices.ContainsFunc(clauses, func(v ssa.Value) bool { return catalog.LockingClauses.Has(ssax.TypeName(ssax.Unbox(v).Type())) })
}

// skipsLocked reports whether l adds a locking clause with SKIP LOCKED, as text or as a field.
func (q *queryReader) skipsLocked(l link) bool {
	isOption := func(v ssa.Value) bool { return strings.Contains(strings.ToUpper(ssax.ConstText(v)), "SKIP LOCKED") }
	hasOption := func(m defs.Member) bool { return isOption(m.Value.SSA) }
	return locksRows(l) && slices.ContainsFunc(flatArgs(l.call), func(arg ssa.Value) bool {
		return isOption(arg) || slices.ContainsFunc(q.members(l.at.With(arg)), hasOption)
	})
}
