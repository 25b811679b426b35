package lower

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// squirrelQuery is a statement built with squirrel, such as sq.Update("t").Set("a",
// x).
type squirrelQuery struct {
	reader *queryReader
	verb   string
	table  []sqltext.Part
	cols   []string
	values [][]clausePart
	// options follow the verb, and colParams are the values within selected columns.
	options   []string
	colParams []*ir.Lineage
	// source is the query whose rows an insert stores, or nil.
	source *squirrelQuery
	// joined holds the other tables of an update, and where the conditions.
	prefixes, joined, where, suffixes []clausePart
	// partial reports whether a clause may be missing.
	partial  bool
	isSorted bool
}

// squirrelToSQL returns the query whose ToSql or MustSql call produced v, or nil.
func (q *queryReader) squirrelToSQL(v ssa.Value) *squirrelQuery {
	if r := q.tracer.Trace(defs.Local(v)); len(r.Defs) == 1 {
		if c, ok := r.Defs[0].SSA.(*ssa.Call); ok && catalog.SQLRenderers.Has(squirrelFunc(c)) {
			return q.squirrelChain(q.chainFrom(link{call: &c.Call, at: r.Defs[0]}))
		}
	}
	return nil
}

// squirrelChain returns the query that a chain builds, or nil.
func (q *queryReader) squirrelChain(links []link) *squirrelQuery {
	s := &squirrelQuery{reader: q, partial: mayLackClause(links)}
	for _, l := range slices.Backward(links[1:]) {
		s.add(squirrelFunc(l.at.SSA.(*ssa.Call)), l)
	}
	if s.verb == "" {
		return nil
	}
	return s
}

// mayLackClause reports whether a variant of a chain may have a clause that links lacks, or
// lack a condition that it has. An assignment or row that is only sometimes added does neither.
func mayLackClause(links []link) bool {
	for i, l := range links {
		if !l.optional {
			continue
		}
		for _, other := range l.others {
			resumes := slices.IndexFunc(links, func(earlier link) bool { return earlier.at == other })
			if resumes < 0 || slices.ContainsFunc(links[i:max(i, resumes)], addsMoreThanData) {
				return true
			}
		}
	}
	return false
}

func addsMoreThanData(l link) bool {
	return !catalog.SquirrelDataMethods.Has(squirrelFunc(l.at.SSA.(*ssa.Call)))
}

// squirrelFunc returns the name of the squirrel function that c calls, or "".
func squirrelFunc(c *ssa.Call) string {
	if s := calleeSymbol(&c.Call); s.Package == catalog.SquirrelPackage && !c.Call.IsInvoke() {
		return s.Name
	}
	return ""
}

// add adds the clause of the call l.
func (s *squirrelQuery) add(name string, l link) {
	q, arg := s.reader, l.arg(0)
	switch name {
	case "Insert", "Replace", "Update", "Delete":
		s.verb, s.table = strings.ToUpper(name), q.sqlText(arg)
	case "Select":
		if s.verb == "" {
			s.verb, s.cols = "SELECT", q.names(arg)
		} else if s.source = q.squirrelValue(arg, l.call); s.source == nil {
			s.partial = true
		}
	case "From":
		if s.verb == "UPDATE" {
			s.joined = []clausePart{q.sqlOperand(arg)}
		} else {
			s.table = q.sqlText(arg)
		}
	case "Into", "Table":
		s.table = q.sqlText(arg)
	case "Columns":
		s.cols = append(s.cols, q.names(arg)...)
	case "Column":
		column := s.condition(arg, l.arg(1))
		s.cols, s.colParams = append(s.cols, column.String()), append(s.colParams, column.params...)
	case "Values":
		list, ok := q.listed(arg)
		var row []clausePart
		for _, v := range list {
			row = append(row, q.sqlValue(v))
		}
		s.values, s.partial = append(s.values, row), s.partial || !ok
	case "Set":
		s.set(arg, q.sqlValue(l.arg(1)))
	case "SetMap":
		s.setMap(arg)
	case "Where":
		s.where = append(s.where, s.condition(arg, l.arg(1)))
	case "Prefix", "PrefixExpr":
		s.prefixes = append(s.prefixes, s.condition(arg, l.arg(1)))
	case "Suffix", "SuffixExpr":
		s.suffixes = append(s.suffixes, s.condition(arg, l.arg(1)))
	case "OrderBy", "OrderByClause":
		s.isSorted = true
	case "Limit":
		if s.verb != "SELECT" {
			s.suffixes = append(s.suffixes, sqlClause("LIMIT 1")) // the number makes no difference
		}
	case "FromSelect":
		s.partial = true
	case "Options":
		s.options = append(s.options, q.names(arg)...)
		s.partial = s.partial || slices.Contains(s.options, "")
	}
}

func (s *squirrelQuery) set(column defs.Value, value clausePart) {
	s.cols = append(s.cols, s.reader.knownText(column))
	if len(s.values) == 0 {
		s.values = [][]clausePart{nil}
	}
	s.values[0] = append(s.values[0], value)
}

func (s *squirrelQuery) setMap(v defs.Value) {
	pairs := s.reader.mapEntries(v)
	s.partial = s.partial || len(pairs) == 0
	for _, p := range pairs {
		value, ok := s.reader.sqlExpression(p.Value)
		if !ok {
			value = sqlClause("?", s.reader.entryLineage(v, p))
		}
		s.set(p.Key, value)
	}
}

// names returns the string constants in the slice v, or a single "" if the slice is
// unknown.
func (ix *funcIndex) names(v defs.Value) (out []string) {
	list, ok := ix.listed(v)
	if !ok {
		return []string{""}
	}
	for _, x := range list {
		out = append(out, ix.knownText(x))
	}
	return out
}

// sliceLiteral returns the elements of v and whether v is a slice literal or nil.
func sliceLiteral(v ssa.Value) ([]ssa.Value, bool) {
	if s, ok := v.(*ssa.Slice); ok && allocOf(s.X) != nil {
		return ssax.ArrayElements(allocOf(s.X)), true
	}
	return nil, ssax.IsNil(v)
}

// condition translates the arguments of Where: a text with its values, a map or an expression.
func (s *squirrelQuery) condition(v, args defs.Value) clausePart {
	if t := ssax.Unbox(v.SSA).Type(); ssax.IsMap(t) {
		return s.reader.mapCondition(v, catalog.Comparison(cmp.Or(ssax.TypeName(t), "Eq")))
	}
	if x, ok := s.reader.sqlExpression(v); ok {
		return x
	}
	return s.reader.fragment(v, args, defs.Value{})
}

func stripConversions(v ssa.Value) ssa.Value {
	v = ssax.Unbox(v)
	for {
		switch c := v.(type) {
		case *ssa.ChangeType:
			v = c.X
		case *ssa.ChangeInterface:
			v = ssax.Unbox(c.X)
		default:
			return v
		}
	}
}

// statement returns the SQL text and the values of its placeholders.
func (s *squirrelQuery) statement() ([]sqltext.Part, []*ir.Lineage) {
	var out clausePart
	out.list("", " ", s.prefixes...)
	if len(s.prefixes) > 0 {
		out.write(" ")
	}
	switch table := (clausePart{text: s.table}); s.verb {
	case "INSERT", "REPLACE":
		out.add(strings.Join(append([]string{s.verb}, s.options...), " ")+" INTO ", table)
		if len(s.cols) > 0 && !slices.Contains(s.cols, "") {
			out.write(" (" + strings.Join(s.cols, ", ") + ")")
		}
		if s.source != nil {
			text, params := s.source.statement()
			out.add(" ", clausePart{text, params})
			break
		}
		out.write(" VALUES ")
		for i, row := range s.values {
			out.write([]string{"(", ", ("}[min(i, 1)])
			out.list("", ", ", row...)
			out.write(")")
		}
	case "UPDATE":
		out.add("UPDATE ", table)
		for i, v := range slices.Concat(s.values...) {
			out.add([]string{" SET ", ", "}[min(i, 1)], v.assignedTo(s.cols[i]))
		}
		out.list(" FROM ", ", ", s.joined...)
	default:
		out.params = append(out.params, s.colParams...)
		out.write(s.verb + " " + strings.Join(s.cols, ", "))
		if s.table != nil {
			out.add(" FROM ", table)
		}
	}
	out.list(" WHERE ", " AND ", s.where...)
	if s.isSorted {
		out.write(" ORDER BY 1") // it names no column, so the order counts as unknown
	}
	out.list(" ", " ", s.suffixes...)
	if s.partial {
		out.add(" ", unknownClause())
	}
	return out.text, out.params
}

// squirrelRun returns the query that the last call of a chain runs through squirrel, or nil.
func (q *queryReader) squirrelRun(links []link) *squirrelQuery {
	e, c := links[0].entry, links[0].call
	switch {
	case e.Symbol.Package != catalog.SquirrelPackage, e.Kind != catalog.Write && e.Kind != catalog.Read:
		return nil
	case e.Symbol.Type == "": // ExecWith(db, builder)
		return q.squirrelValue(defs.Local(c.Args[len(c.Args)-1]), c)
	}
	return q.squirrelChain(links)
}

// squirrelValue returns the query of the builder v, which is an argument of c, or nil.
func (q *queryReader) squirrelValue(v defs.Value, c *ssa.CallCommon) *squirrelQuery {
	syntax, render := q.syntax.calls[c.Pos()], renderMethod(v.SSA.Type())
	if syntax == nil || render == nil {
		return nil
	}
	use := link{call: &ssa.CallCommon{Value: v.SSA, Method: render}, at: v, before: syntax.End()}
	use.at.SSA = nil // it is no call of the chain
	return q.squirrelChain(q.chainFrom(use))
}

// squirrelEffects returns the effects of executing s.
func squirrelEffects(base ir.Effect, s *squirrelQuery, method string) []ir.Effect {
	text, params := s.statement()
	base.Data = ir.Operands{Params: params}
	return classify.Statements(base, sqltext.Parse(text...), method)
}

func isSquirrelCall(v ssa.Value) bool {
	call, ok := v.(*ssa.Call)
	return ok && call != nil && squirrelFunc(call) != ""
}

// builderColumns returns the columns that a chain selects, with squirrel or by the clauses of the catalog.
func (ix *funcIndex) builderColumns(links []link) []string {
	var items []string
	for _, l := range slices.Backward(links) {
		name := ssax.CalleeName(l.call)
		isSelect := name == "Select" || name == "Columns" || name == "Column" || name == "ColumnExpr"
		switch first := l.arg(0); {
		case !isSelect, first.SSA == nil:
		case l.optional:
			return nil
		case ssax.IsSlice(first.SSA.Type()):
			items = append(items, ix.names(first)...)
		case len(flatArgs(l.call)) > 1:
			return nil
		default:
			items = append(items, ix.knownText(first))
		}
	}
	if len(items) == 0 {
		return nil
	}
	return sqltext.ParseText("SELECT " + strings.Join(items, ", ") + " FROM t")[0].Origins
}
