package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// built is a statement that squirrel makes: sq.Update("t").Set("a", x).ToSql(). Its text is
// put together as the builder would, with the values of its placeholders.
type built struct {
	b      *builder
	verb   string
	table  []sqltext.Part
	cols   []string
	values [][]ssa.Value
	// clauses are the conditions and what stands at the end.
	where, end []clausePart
	// open: a clause may be missing here.
	open bool
}

// clausePart is a piece of text with the values of its placeholders.
type clausePart struct {
	text   []sqltext.Part
	params []*ir.Lineage
}

const squirrel = "github.com/Masterminds/squirrel"

// builtBy is the statement whose text a call of ToSql hands back, nil for any other value.
func (b *builder) builtBy(v ssa.Value) *built {
	v = stored(v)
	if x, ok := v.(*ssa.Extract); ok && x.Index == 0 {
		v = x.Tuple
	}
	c, ok := v.(*ssa.Call)
	if !ok {
		return nil
	}
	name := chained(c)
	if name != "ToSql" && name != "MustSql" {
		return nil
	}
	return b.builtFrom(c.Call.Args[0])
}

// builtFrom is the statement that a builder has come to.
func (b *builder) builtFrom(v ssa.Value) *built {
	out := &built{b: b}
	out.follow(v, 40)
	if out.verb == "" {
		return nil
	}
	return out
}

// stored is the one value of a variable.
func stored(v ssa.Value) ssa.Value {
	if u, ok := v.(*ssa.UnOp); ok && u.Op == token.MUL {
		if a, ok := u.X.(*ssa.Alloc); ok {
			if vs := ssax.StoredIn(a); len(vs) == 1 {
				return vs[0]
			}
		}
	}
	return v
}

// chained is the name of a function of squirrel's that is called, "" for any other.
func chained(c *ssa.Call) string {
	fn := c.Call.StaticCallee()
	if fn == nil || fn.Object() == nil || fn.Object().Pkg() == nil || fn.Object().Pkg().Path() != squirrel {
		return ""
	}
	return fn.Name()
}

// follow reads a chain from its beginning. A builder that is changed on some branch alone
// is read without that.
func (s *built) follow(v ssa.Value, depth int) {
	v = stored(v)
	if p, ok := v.(*ssa.Phi); ok {
		s.open, v = true, p.Edges[0]
	}
	c, ok := v.(*ssa.Call)
	if !ok || depth == 0 {
		return
	}
	name := chained(c)
	recv, args := ssax.ReceiverAndArgs(&c.Call)
	if recv != nil {
		s.follow(recv, depth-1)
	}
	if name != "" {
		s.add(name, args)
	}
}

func (s *built) add(name string, args []ssa.Value) {
	switch name {
	case "Insert", "Replace", "Update", "Delete":
		s.verb = strings.ToUpper(name)
		s.table = s.b.text(args[0], textDepth)
	case "Select":
		s.verb = "SELECT"
		s.cols = s.names(args[0])
	case "From", "Into", "Table":
		s.table = s.b.text(args[0], textDepth)
	case "Columns":
		s.cols = append(s.cols, s.names(args[0])...)
	case "Column":
		s.cols = append(s.cols, constText(args[0]))
	case "Values":
		list, ok := listed(args[0])
		s.values, s.open = append(s.values, list), s.open || !ok
	case "Set":
		s.set(args[0], args[1])
	case "SetMap":
		s.setMap(args[0])
	case "Where":
		s.where = append(s.where, s.condition(args[0], args[1:], 4))
	case "Suffix":
		s.end = append(s.end, s.clause(args[0], args[1:]))
	case "Prefix", "PrefixExpr", "SuffixExpr", "Options":
		s.open = true
	}
}

func (s *built) set(column, value ssa.Value) {
	s.cols = append(s.cols, constText(column))
	if len(s.values) == 0 {
		s.values = [][]ssa.Value{nil}
	}
	s.values[0] = append(s.values[0], value)
}

func (s *built) setMap(v ssa.Value) {
	pairs := pairsOf(v)
	s.open = s.open || pairs == nil
	for _, p := range pairs {
		s.set(p.Key, p.Value)
	}
}

// names are those in a list of constants, one "" for a list that is not known.
func (s *built) names(v ssa.Value) []string {
	if u, ok := v.(*ssa.UnOp); ok {
		if g, ok := u.X.(*ssa.Global); ok && s.b.p.initial(g) != nil {
			v = s.b.p.initial(g)
		}
	}
	list, ok := listed(v)
	if !ok {
		return []string{""}
	}
	out := make([]string, len(list))
	for i, x := range list {
		out[i] = constText(x)
	}
	return out
}

// listed are the elements of a list that is written out, in their order.
func listed(v ssa.Value) ([]ssa.Value, bool) {
	s, ok := v.(*ssa.Slice)
	if !ok {
		c, none := v.(*ssa.Const)
		return nil, none && c.Value == nil
	}
	a, ok := s.X.(*ssa.Alloc)
	if !ok {
		return nil, false
	}
	return ssax.ElementsIn(a), true
}

// pairsOf are the keys and values of a map that is written out.
func pairsOf(v ssa.Value) []*ssa.MapUpdate {
	m, ok := stripped(v).(*ssa.MakeMap)
	if !ok {
		return nil
	}
	var out []*ssa.MapUpdate
	for _, r := range *m.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == m {
			out = append(out, u)
		}
	}
	return out
}

func constText(v ssa.Value) string {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		return constant.StringVal(c.Value)
	}
	return ""
}

// clause is a text with the values of its placeholders.
func (s *built) clause(text ssa.Value, args []ssa.Value) clausePart {
	out := clausePart{text: s.b.text(text, textDepth)}
	if len(args) > 0 {
		list, ok := listed(args[0])
		for _, x := range list {
			out.params = append(out.params, s.b.lineage(x))
		}
		s.open = s.open || !ok
	}
	return out
}

// condition is a text, a map that compares columns (sq.Eq{"id": id}), or a list of conditions.
func (s *built) condition(v ssa.Value, args []ssa.Value, depth int) clausePart {
	inner := stripped(v)
	if isString(inner.Type()) {
		return s.clause(v, args)
	}
	hole := clausePart{text: []sqltext.Part{sqltext.Hole()}}
	op := comparing(inner.Type())
	if list, ok := listed(inner); ok && depth > 0 && op == "" {
		out := clausePart{}
		for _, x := range list {
			out = out.and(s.condition(x, nil, depth-1))
		}
		return out
	}
	pairs := pairsOf(v)
	if pairs == nil || op == "" {
		return hole
	}
	out := clausePart{}
	for _, p := range pairs {
		out = out.and(clausePart{[]sqltext.Part{sqltext.Text(constText(p.Key) + " " + op + " ?")}, []*ir.Lineage{s.b.lineage(p.Value)}})
	}
	return out
}

func (c clausePart) and(x clausePart) clausePart {
	if len(c.text) > 0 {
		c.text = append(c.text, sqltext.Text(" AND "))
	}
	return clausePart{append(c.text, x.text...), append(c.params, x.params...)}
}

func stripped(v ssa.Value) ssa.Value {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	for {
		c, ok := v.(*ssa.ChangeType)
		if !ok {
			return v
		}
		v = c.X
	}
}

// comparing is the operator of one of squirrel's maps.
func comparing(t types.Type) string {
	switch ssax.TypeName(t) {
	case "Eq":
		return "="
	case "NotEq":
		return "<>"
	case "Lt":
		return "<"
	case "LtOrEq":
		return "<="
	case "Gt":
		return ">"
	case "GtOrEq":
		return ">="
	case "Like", "ILike":
		return "LIKE"
	}
	return ""
}

// builtText is the text of a built statement, with what its placeholders are given.
type builtText struct {
	s      *built
	parts  []sqltext.Part
	params []*ir.Lineage
}

// statement puts the text together.
func (s *built) statement() ([]sqltext.Part, []*ir.Lineage) {
	t := &builtText{s: s}
	switch s.verb {
	case "INSERT", "REPLACE":
		t.insert()
	case "UPDATE":
		t.text("UPDATE ")
		t.parts = append(t.parts, s.table...)
		for i, v := range slices.Concat(s.values...) {
			t.text([]string{" SET ", ", "}[min(i, 1)])
			t.name(s.cols[i])
			t.text(" = ")
			t.value(v)
		}
	default:
		t.text(s.verb + " " + strings.Join(s.cols, ", ") + " FROM ")
		t.parts = append(t.parts, s.table...)
	}
	for i, c := range s.where {
		t.text([]string{" WHERE ", " AND "}[min(i, 1)])
		t.clause(c)
	}
	for _, c := range s.end {
		t.text(" ")
		t.clause(c)
	}
	if s.open {
		t.text(" ")
		t.parts = append(t.parts, sqltext.Hole())
	}
	return t.parts, t.params
}

func (t *builtText) insert() {
	s := t.s
	t.text(s.verb + " INTO ")
	t.parts = append(t.parts, s.table...)
	if len(s.cols) > 0 && !slices.Contains(s.cols, "") {
		t.text(" (" + strings.Join(s.cols, ", ") + ")")
	}
	t.text(" VALUES ")
	for i, row := range s.values {
		t.text([]string{"(", ", ("}[min(i, 1)])
		for j, v := range row {
			if j > 0 {
				t.text(", ")
			}
			t.value(v)
		}
		t.text(")")
	}
}

func (t *builtText) text(x string) { t.parts = append(t.parts, sqltext.Text(x)) }

func (t *builtText) name(x string) {
	if x == "" {
		t.parts = append(t.parts, sqltext.Hole())
		return
	}
	t.text(x)
}

func (t *builtText) clause(c clausePart) {
	t.parts, t.params = append(t.parts, c.text...), append(t.params, c.params...)
}

// value is a placeholder, or what sq.Expr says.
func (t *builtText) value(v ssa.Value) {
	if x, ok := stripped(v).(*ssa.Call); ok && chained(x) == "Expr" {
		t.clause(t.s.clause(x.Call.Args[0], x.Call.Args[1:]))
		return
	}
	t.text("?")
	t.params = append(t.params, t.s.b.lineage(v))
}

// builtInsert is the statement that a builder of an insert runs itself; nil for any other
// call.
func (b *builder) builtInsert(e *catalog.Entry, c *ssa.CallCommon) *built {
	if e.Symbol.Package != squirrel || e.Kind != catalog.Write || e.Op != catalog.Insert || len(c.Args) == 0 {
		return nil
	}
	return b.builtFrom(c.Args[0])
}

// builtEffects are what a built statement does.
func (b *builder) builtEffects(base ir.Effect, s *built, method string) []ir.Effect {
	text, params := s.statement()
	base.Data = ir.Data{Params: params}
	var out []ir.Effect
	for _, st := range sqltext.Parse(text...) {
		if e := base; fromSQL(&e, &st, method) {
			out = append(out, e)
		}
	}
	return out
}
