package lower

import (
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file translates to SQL the expressions and conditions that query builders take as values:
//
//	gorm.Expr("? + ?", clause.Column{Name: "n"}, 1)    n + ?
//	sq.Or{sq.Lt{"seq": n}, sq.Eq{"seq": nil}}          (seq < ? OR seq IS NULL)
//
// An expression that is not understood becomes a gap, so that it is never taken for data.

// clausePart is a piece of text with the values of its placeholders.
type clausePart struct {
	text   []sqltext.Part
	params []*ir.Lineage
}

// sqlClause returns a clause with a known text.
func sqlClause(text string, params ...*ir.Lineage) clausePart {
	return clausePart{[]sqltext.Part{sqltext.Text(text)}, params}
}

func unknownClause() clausePart { return clausePart{text: []sqltext.Part{sqltext.Hole()}} }

// list appends the items to c: the first after start, and the others after separator.
func (c *clausePart) list(start, separator string, items ...clausePart) {
	for _, item := range items {
		c.add(start, item)
		start = separator
	}
}

func (c *clausePart) write(text string) {
	if text != "" {
		c.text = append(c.text, sqltext.Text(text))
	}
}

// add appends prefix and then x to c.
func (c *clausePart) add(prefix string, x clausePart) {
	c.write(prefix)
	c.text, c.params = append(c.text, x.text...), append(c.params, x.params...)
}

// String returns the text of c. A gap becomes a format verb, which the parser reads as one.
func (c clausePart) String() string {
	var b strings.Builder
	for _, part := range c.text {
		if b.WriteString(part.Text); !part.Known {
			b.WriteString("%s")
		}
	}
	return b.String()
}

// as returns c as a clause of the given kind.
func (c clausePart) as(kind string) ir.Clause {
	return ir.Clause{Kind: kind, Text: c.String(), Params: c.params}
}

// assignedTo returns the assignment of c to a column, whose name is "" if it is not known.
func (c clausePart) assignedTo(column string) clausePart {
	out := sqlClause(column)
	if column == "" {
		out = unknownClause()
	}
	out.add(" = ", c)
	return out
}

// isExpression reports whether a value of type t holds SQL.
func (q *queryReader) isExpression(t types.Type) bool {
	named := ssax.NamedOf(t)
	if named == nil || !q.types.isAnalyzedType(t) {
		return named != nil && catalog.ExpressionTypes.Has(ssax.QualifiedName(t))
	}
	for m := range ssax.Methods(named) {
		if catalog.ExpressionMethods.Has(m.Name()) {
			return true
		}
	}
	return catalog.ExpressionTypes.Has(ssax.QualifiedName(t))
}

// sqlValue returns the SQL of v if it is an expression, and otherwise a placeholder for it.
func (q *queryReader) sqlValue(v defs.Value) clausePart {
	if x, ok := q.sqlExpression(v); ok {
		return x
	}
	return sqlClause("?", q.lineage(v))
}

// sqlExpression returns the SQL of v, and whether v may be an expression.
func (q *queryReader) sqlExpression(v defs.Value) (clausePart, bool) {
	if widened, ok := v.SSA.(*ssa.ChangeInterface); ok {
		v.SSA = widened.X
	}
	t := ssax.Unbox(v.SSA).Type()
	switch isExpression := q.isExpression(t); {
	case !isExpression && !types.IsInterface(t):
		return clausePart{}, false
	case ssax.IsString(t) && !q.types.isAnalyzedType(t): // bun.Ident
		return clausePart{text: q.sqlText(v)}, true
	case q.depth >= limit.SQLNesting.Max():
		return unknownClause(), true
	}
	q.depth++
	defer func() { q.depth-- }()
	r := q.tracer.Trace(v)
	q.needsCaller = q.needsCaller || r.Unbound
	for _, def := range r.Defs {
		if q.isExpression(def.SSA.Type()) {
			return q.definedExpression(def), true
		}
	}
	return unknownClause(), q.isExpression(t)
}

// definedExpression returns the SQL of an expression that is a call or a literal.
func (q *queryReader) definedExpression(def defs.Value) clausePart {
	name := ssax.TypeName(def.SSA.Type())
	switch x := def.SSA.(type) {
	case *ssa.Call:
		if ssax.BuiltinName(&x.Call) != "append" {
			return q.calledExpression(link{call: &x.Call, at: def})
		}
	case *ssa.MakeMap:
		return q.mapCondition(def, catalog.Comparison(name))
	}
	if name == "And" || name == "Or" {
		return q.junction(name, q.elementsOf(def))
	}
	fields := map[string]defs.Value{}
	for _, m := range q.members(def) {
		fields[m.Field] = m.Value
	}
	has := func(field string) bool { return fields[field].SSA != nil }
	switch {
	case has("SQL"):
		return q.fragment(fields["SQL"], fields["Vars"], defs.Value{})
	case name == "Column" && has("Name"):
		column := q.knownText(fields["Name"])
		if has("Table") && strings.EqualFold(q.knownText(fields["Table"]), "excluded") {
			column = "excluded." + column
		}
		return sqlClause(column)
	case name == "Where" && has("Exprs"):
		return q.junction("And", q.elementsOf(fields["Exprs"]))
	case catalog.Comparison(name) != "" && has("Column") && has("Value"):
		return q.comparison(q.sqlOperand(fields["Column"]), catalog.Comparison(name), fields["Value"])
	}
	return unknownClause()
}

// calledExpression returns the SQL of the expression that a function of a library returns.
func (q *queryReader) calledExpression(l link) (out clausePart) {
	switch name := ssax.CalleeName(l.call); {
	case l.call.Signature().Recv() != nil, l.arg(0).SSA == nil: // a subquery or another builder
	case catalog.ExpressionFuncs.Has(name):
		return q.fragment(l.arg(0), l.arg(1), defs.Value{})
	case name == "And", name == "Or":
		return q.junction(name, q.elementsOf(l.arg(0)))
	case name == "ConcatExpr":
		for _, part := range q.elementsOf(l.arg(0)) {
			out.add("", q.sqlOperand(part))
		}
		return out
	case catalog.Comparison(name) != "" && l.arg(1).SSA != nil:
		return q.comparison(q.sqlOperand(l.arg(0)), catalog.Comparison(name), l.arg(1))
	}
	return unknownClause()
}

// sqlOperand is like sqlValue for a place in which a string is SQL.
func (q *queryReader) sqlOperand(v defs.Value) clausePart {
	if x, ok := q.sqlExpression(v); ok {
		return x
	}
	return clausePart{text: q.sqlText(v)}
}

// junction joins conditions with the operator And or Or.
func (q *queryReader) junction(operator string, conditions []defs.Value) (out clausePart) {
	if len(conditions) == 0 {
		return unknownClause()
	}
	out.list("(", " "+operator+" ", slicex.Map(conditions, q.sqlOperand)...)
	out.write(")")
	return out
}

// comparison compares a column with v. Equality with nil or a list means IS NULL or IN.
func (q *queryReader) comparison(column clausePart, op string, v defs.Value) clausePart {
	not, isEquality := map[string]string{"=": "", "<>": " NOT"}[op]
	switch t := ssax.Unbox(v.SSA).Type(); {
	case isEquality && ssax.IsNil(v.SSA):
		column.write(" IS" + not + " NULL")
	case isEquality && ssax.IsSlice(t) && !isBytes(t):
		column.add(not, sqlClause(" IN (?)", q.lineage(v)))
	default:
		column.add(" "+op+" ", q.sqlValue(v))
	}
	return column
}

// mapCondition returns the condition that compares each key of the map v with its value.
func (q *queryReader) mapCondition(v defs.Value, op string) (out clausePart) {
	var tests []clausePart
	for _, m := range q.mapEntries(v) {
		test := q.comparison(q.sqlOperand(m.Key), op, m.Value)
		if len(test.params) == 1 {
			test.params[0] = q.entryLineage(v, m)
		}
		tests = append(tests, test)
	}
	if len(tests) == 0 || op == "" {
		return unknownClause()
	}
	out.list("", " AND ", tests...)
	return out
}

// placeholder matches a string literal, an escaped question mark, or one of ?, ?0, ?name and @name.
var placeholder = regexp.MustCompile(`'[^']*'|\?\?|\?\w*|@\w+`)

// fragment returns a text with the expressions among its arguments filled in, and with a plain
// question mark for each other value. args is a slice. It may be zero, and so may the model,
// whose fields bun and go-pg write as ?name.
func (q *queryReader) fragment(text, args, model defs.Value) (out clausePart) {
	values, isListed := q.listed(args)
	next := 0
	resolve := func(mark string) clausePart {
		name := mark[1:]
		index, err := strconv.Atoi(name)
		switch {
		case mark == "?":
			index, next = next, next+1
		case mark[0] == '\'', mark == "??":
			return sqlClause(mark)
		case mark[0] == '@':
			return sqlClause("?", q.namedArg(values, name))
		case name == "TableAlias", name == "TableName":
			return sqlClause("t")
		case err != nil:
			return sqlClause("?", q.namedArg([]defs.Value{model}, name))
		}
		switch {
		case !isListed:
			return sqlClause("?", q.lineage(args).Flatten())
		case index >= len(values):
			return sqlClause("?", nil)
		}
		return q.sqlValue(values[index])
	}
	for _, part := range q.sqlText(text) {
		if !part.Known {
			out.add("", unknownClause())
		}
		end := 0
		for _, at := range placeholder.FindAllStringIndex(part.Text, -1) {
			out.add(part.Text[end:at[0]], resolve(part.Text[at[0]:at[1]]))
			end = at[1]
		}
		out.write(part.Text[end:])
	}
	return out
}

// namedArg returns the value that one of the structs, maps or results of sql.Named has under a name.
func (q *queryReader) namedArg(args []defs.Value, name string) *ir.Lineage {
	for _, arg := range args {
		if arg.SSA == nil {
			continue
		}
		all, t := q.lineage(arg), ssax.Unbox(arg.SSA).Type()
		if ssax.IsMap(t) || slices.Contains(all.FieldNames(), name) {
			return all.Field(name)
		}
		if field := fieldForPlaceholder(ssax.ElementType(t), name); field != "" && q.types.isRecord(t) {
			return all.Field(field)
		}
	}
	return &ir.Lineage{Sources: ir.FromUnknown}
}

// hasExpression reports whether one of the variadic arguments args, which may be zero, is an expression.
func (q *queryReader) hasExpression(args defs.Value) bool {
	list, _ := ssax.VariadicArgs(args.SSA)
	return slices.ContainsFunc(list, func(v ssa.Value) bool { return q.isExpression(ssax.Unbox(v).Type()) })
}

// listed returns the elements of the slice v in order, and whether v is a literal or zero.
func (ix *funcIndex) listed(v defs.Value) (elements []defs.Value, ok bool) {
	if v.SSA == nil {
		return nil, true
	}
	if _, isLiteral := sliceLiteral(v.SSA); !isLiteral {
		if r := ix.tracer.Trace(v); len(r.Defs) == 1 && !r.Incomplete {
			v = r.Defs[0]
		}
	}
	list, ok := sliceLiteral(v.SSA)
	for _, x := range list {
		elements = append(elements, v.With(x))
	}
	return elements, ok
}

// elementsOf returns the values that the slice v may hold, or nil if some are out of sight.
func (q *queryReader) elementsOf(v defs.Value) (elements []defs.Value) {
	r := q.tracer.Contents(v)
	q.needsCaller = q.needsCaller || r.Unbound && !isInSight(r)
	if !isInSight(r) {
		return nil
	}
	for _, m := range r.Members {
		if m.Field == "" {
			elements = append(elements, m.Value)
		}
	}
	return elements
}

// isInSight reports whether the members of r are all that the container has.
func isInSight(r defs.Result) bool {
	return !r.Incomplete && !slices.ContainsFunc(r.Defs, func(def defs.Value) bool {
		switch def.SSA.(type) {
		case *ssa.Alloc, *ssa.MakeSlice, *ssa.MakeMap, *ssa.Const:
			return false
		}
		return true
	})
}
