package lower

import (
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
	at     defs.Value // the context of the call being added
	verb   string
	table  []sqltext.Part
	cols   []string
	values [][]clausePart
	// where holds the conditions, and suffixes the trailing clauses.
	where, suffixes []clausePart
	// partial reports whether a clause may be missing.
	partial bool
}

// clausePart is a piece of text with the values of its placeholders.
type clausePart struct {
	text   []sqltext.Part
	params []*ir.Lineage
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
		_, args := ssax.ReceiverAndArgs(l.call)
		s.at = l.at
		s.add(squirrelFunc(l.at.SSA.(*ssa.Call)), args)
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

func (s *squirrelQuery) add(name string, args []ssa.Value) {
	switch name {
	case "Insert", "Replace", "Update", "Delete":
		s.verb = strings.ToUpper(name)
		s.table = s.reader.sqlText(s.at.With(args[0]))
	case "Select":
		s.verb = "SELECT"
		s.cols = s.names(args[0])
	case "From", "Into", "Table":
		s.table = s.reader.sqlText(s.at.With(args[0]))
	case "Columns":
		s.cols = append(s.cols, s.names(args[0])...)
	case "Column":
		s.cols = append(s.cols, s.reader.knownText(s.at.With(args[0])))
	case "Values":
		list, ok := sliceLiteral(args[0])
		var row []clausePart
		for _, v := range list {
			row = append(row, s.value(v))
		}
		s.values, s.partial = append(s.values, row), s.partial || !ok
	case "Set":
		s.set(args[0], args[1])
	case "SetMap":
		s.setMap(args[0])
	case "Where":
		s.where = append(s.where, s.condition(args[0], args[1:]))
	case "Suffix":
		s.suffixes = append(s.suffixes, s.clause(args[0], args[1:]))
	case "Prefix", "PrefixExpr", "SuffixExpr", "Options":
		s.partial = true
	}
}

func (s *squirrelQuery) set(column, value ssa.Value) {
	s.cols = append(s.cols, s.reader.knownText(s.at.With(column)))
	if len(s.values) == 0 {
		s.values = [][]clausePart{nil}
	}
	s.values[0] = append(s.values[0], s.value(value))
}

func (s *squirrelQuery) setMap(v ssa.Value) {
	pairs := s.reader.mapEntries(s.at.With(v))
	s.partial = s.partial || len(pairs) == 0
	for _, p := range pairs {
		s.at = p.Value
		s.set(p.Key.SSA, p.Value.SSA)
	}
}

// names returns the string constants in the slice v, or a single "" if the slice is
// unknown.
func (s *squirrelQuery) names(v ssa.Value) []string {
	if r := s.reader.tracer.Trace(s.at.With(v)); len(r.Defs) == 1 {
		v = r.Defs[0].SSA
	}
	list, ok := sliceLiteral(v)
	if !ok {
		return []string{""}
	}
	out := make([]string, len(list))
	for i, x := range list {
		out[i] = s.reader.knownText(s.at.With(x))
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

// clause returns a SQL fragment with the values of its placeholders.
func (s *squirrelQuery) clause(text ssa.Value, args []ssa.Value) clausePart {
	out := clausePart{text: s.reader.sqlText(s.at.With(text))}
	if len(args) > 0 {
		list, ok := sliceLiteral(args[0])
		for _, x := range list {
			out.params = append(out.params, s.reader.lineage(s.at.With(x)))
		}
		s.partial = s.partial || !ok
	}
	return out
}

// condition translates the argument of Where: a string, a map such as sq.Eq{"id":
// id}, or a list of conditions.
func (s *squirrelQuery) condition(v ssa.Value, args []ssa.Value, enclosing ...ssa.Value) clausePart {
	inner := stripConversions(v)
	if ssax.IsString(inner.Type()) {
		return s.clause(v, args)
	}
	op := catalog.SquirrelOperator(ssax.TypeName(inner.Type()))
	if list, ok := sliceLiteral(inner); ok && op == "" && !slices.Contains(enclosing, inner) {
		out := clausePart{}
		for _, x := range list {
			out = out.and(s.condition(x, nil, append(enclosing, inner)...))
		}
		return out
	}
	pairs := s.reader.mapEntries(s.at.With(v))
	if len(pairs) == 0 || op == "" {
		return unknownClause()
	}
	out := clausePart{}
	for _, p := range pairs {
		out = out.and(sqlClause(s.reader.knownText(p.Key)+" "+op+" ?", s.reader.entryLineage(s.at.With(v), p)))
	}
	return out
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

// add appends prefix and then x to c.
func (c *clausePart) add(prefix string, x clausePart) {
	c.write(prefix)
	c.text, c.params = append(c.text, x.text...), append(c.params, x.params...)
}

func (c *clausePart) write(text string) {
	if text != "" {
		c.text = append(c.text, sqltext.Text(text))
	}
}

func (c clausePart) and(x clausePart) clausePart {
	if len(c.text) > 0 {
		c.write(" AND ")
	}
	c.add("", x)
	return c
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
	switch table := (clausePart{text: s.table}); s.verb {
	case "INSERT", "REPLACE":
		out.add(s.verb+" INTO ", table)
		if len(s.cols) > 0 && !slices.Contains(s.cols, "") {
			out.write(" (" + strings.Join(s.cols, ", ") + ")")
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
			column := sqlClause(s.cols[i])
			if s.cols[i] == "" {
				column = unknownClause()
			}
			out.add([]string{" SET ", ", "}[min(i, 1)], column)
			out.add(" = ", v)
		}
	default:
		out.add(s.verb+" "+strings.Join(s.cols, ", ")+" FROM ", table)
	}
	out.list(" WHERE ", " AND ", s.where...)
	out.list(" ", " ", s.suffixes...)
	if s.partial {
		out.add(" ", unknownClause())
	}
	return out.text, out.params
}

// value returns the text of an sq.Expr, or else a placeholder.
func (s *squirrelQuery) value(v ssa.Value) clausePart {
	if x, ok := stripConversions(v).(*ssa.Call); ok && squirrelFunc(x) == "Expr" {
		return s.clause(x.Call.Args[0], x.Call.Args[1:])
	}
	return sqlClause("?", s.reader.lineage(s.at.With(v)))
}

// squirrelInsert returns the query if a chain executes a squirrel insert builder
// directly, or nil.
func (q *queryReader) squirrelInsert(links []link) *squirrelQuery {
	if e := links[0].entry; e.Symbol.Package != catalog.SquirrelPackage || e.Kind != catalog.Write || e.Op != catalog.Insert {
		return nil
	}
	return q.squirrelChain(links)
}

// squirrelEffects returns the effects of executing s.
func squirrelEffects(base ir.Effect, s *squirrelQuery, method string) []ir.Effect {
	text, params := s.statement()
	base.Data = ir.Operands{Params: params}
	return classify.Statements(base, sqltext.Parse(text...), method)
}
