package lower

import (
	"go/constant"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// operators returns the sorted string constants of a MongoDB document: its
// operators, such as $set, and field names.
func (q *queryReader) operators(v ssa.Value) []string {
	w := operatorWalk{index: q.funcIndex, seen: map[ssa.Value]bool{}, budget: limit.OriginSteps.Max()}
	w.visit(v, limit.DocumentDepth.Max())
	slices.Sort(w.out)
	return slices.Compact(w.out)
}

type operatorWalk struct {
	index  *funcIndex
	seen   map[ssa.Value]bool
	budget int
	out    []string
}

func (w *operatorWalk) visit(v ssa.Value, depth int) {
	if !w.index.spend(limit.OriginSteps, &w.budget) || v == nil || w.seen[v] || w.index.exhausted(limit.DocumentDepth, depth) {
		return
	}
	w.seen[v] = true
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value != nil && x.Value.Kind() == constant.String {
			if s := constant.StringVal(x.Value); s != "" && len(s) <= limit.NameLength.Max() {
				w.out = append(w.out, s)
			}
		}
	case *ssa.MakeMap:
		for _, r := range *x.Referrers() {
			if u, ok := r.(*ssa.MapUpdate); ok && u.Map == x {
				w.visit(u.Key, depth-1)
				w.visit(u.Value, depth-1)
			}
		}
	case *ssa.Alloc:
		w.stored(x, depth)
	case *ssa.MakeInterface, *ssa.ChangeType, *ssa.Convert, *ssa.UnOp, *ssa.Slice, *ssa.ChangeInterface:
		w.visit(firstOperand(x.(ssa.Instruction)), depth-1)
	}
}

// stored visits the values stored in an array or struct, including nested fields.
func (w *operatorWalk) stored(addr ssa.Value, depth int) {
	if addr.Referrers() == nil || w.index.exhausted(limit.DocumentDepth, depth) {
		return
	}
	for _, r := range *addr.Referrers() {
		switch r := r.(type) {
		case *ssa.Store:
			if r.Addr == addr {
				w.visit(r.Val, depth-1)
			}
		case *ssa.IndexAddr:
			w.stored(r, depth-1)
		case *ssa.FieldAddr:
			w.stored(r, depth-1)
		}
	}
}

// conflictHandling reports whether a query chain handles conflicts with an existing
// row, and whether it overwrites that row unconditionally.
func (q *queryReader) conflictHandling(c *ssa.CallCommon, depth int) (handled, overwrites bool) {
	recv, args := ssax.ReceiverAndArgs(c)
	for _, a := range args {
		elements, ok := ssax.VariadicArgs(a)
		if !ok {
			elements = []ssa.Value{a}
		}
		if i := slices.IndexFunc(elements, isConflictClause); i >= 0 {
			return true, conflictOverwrites(elements[i])
		}
	}
	call, ok := recv.(*ssa.Call)
	if !ok || q.exhausted(limit.QueryChain, depth) {
		return false, false
	}
	fn := call.Call.StaticCallee()
	if fn != nil && q.addsConflictClause(fn, limit.ConflictHelperDepth.Max()) {
		return true, q.helperOverwrites(fn, limit.ConflictHelperDepth.Max())
	}
	handled, overwrites = q.conflictHandling(call.Common(), depth-1)
	return handled || fn != nil && heuristic.UpsertFunc.Matches(fn.Name()), overwrites
}

// addsConflictClause reports whether fn, or a helper that it calls, adds clauses to
// a GORM query.
func (q *queryReader) addsConflictClause(fn *ssa.Function, depth int) bool {
	for _, block := range fn.Blocks {
		for _, i := range block.Instrs {
			c, ok := i.(*ssa.Call)
			if !ok || c.Call.StaticCallee() == nil {
				continue
			}
			if g := c.Call.StaticCallee(); g.Name() == "Clauses" || returnsChain(g) && len(g.Blocks) > 0 && !q.exhausted(limit.ConflictHelperDepth, depth) && q.addsConflictClause(g, depth-1) {
				return true
			}
		}
	}
	return false
}

// returnsChain reports whether fn returns a GORM query.
func returnsChain(fn *ssa.Function) bool {
	r := fn.Signature.Results()
	return r.Len() == 1 && ssax.TypeName(r.At(0).Type()) == "DB"
}

func isConflictClause(v ssa.Value) bool {
	v = ssax.Unbox(v)
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		s := strings.ToUpper(constant.StringVal(c.Value))
		return strings.Contains(s, "CONFLICT") || strings.Contains(s, "ON DUPLICATE") || s == "IGNORE"
	}
	name := ssax.TypeName(v.Type())
	return name == "OnConflict" || name == "Insert"
}

// expressions returns the assignments of a GORM update whose values are SQL
// expressions, as in Update("n", gorm.Expr("n + ?", 1)).
func (q *queryReader) expressions(e *catalog.Entry, c *ssa.CallCommon) []ir.Clause {
	var out []ir.Clause
	if _, args := ssax.ReceiverAndArgs(c); e.Clause == "set" && len(args) > e.Text+1 {
		out = q.expression("set", args[e.Text], args[e.Text+1])
	}
	if v := argAt(c, e.Entity); v != nil && e.Entity >= 0 {
		out = append(out, q.expressionsIn("set", v)...)
	}
	return out
}

// expressionsIn returns the SQL expression assignments in the map literal v.
func (q *queryReader) expressionsIn(kind string, v ssa.Value) []ir.Clause {
	m := mapLiteral(v)
	if m == nil {
		return nil
	}
	var out []ir.Clause
	for _, r := range *m.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == m {
			out = append(out, q.expression(kind, u.Key, u.Value)...)
		}
	}
	return out
}

// mapAssignments returns one set clause for each entry of the map literal v.
func (q *queryReader) mapAssignments(kind string, v ssa.Value) []ir.Clause {
	m := mapLiteral(v)
	if m == nil || kind != "set" {
		return nil
	}
	var out []ir.Clause
	for _, r := range *m.Referrers() {
		u, ok := r.(*ssa.MapUpdate)
		if !ok || u.Map != m || columnName(u.Key) == "" {
			continue
		}
		if x := q.expression(kind, u.Key, u.Value); x != nil {
			out = append(out, x...)
		} else {
			out = append(out, ir.Clause{Kind: kind, Text: columnName(u.Key), Params: []*ir.Lineage{q.deps.lineage(u.Value)}})
		}
	}
	return out
}

// mapLiteral returns the instruction that creates the map v, or nil.
func mapLiteral(v ssa.Value) *ssa.MakeMap {
	v = ssax.Unbox(v)
	if t, ok := v.(*ssa.ChangeType); ok {
		v = t.X
	}
	m, _ := v.(*ssa.MakeMap)
	return m
}

// expression returns the clause name = value if value is a call of Expr, or nil.
func (q *queryReader) expression(kind string, name, value ssa.Value) []ir.Clause {
	column := q.texts.knownText(name)
	if column == "" {
		return nil
	}
	value = ssax.Unbox(value)
	x, ok := value.(*ssa.Call)
	if !ok || x.Call.StaticCallee() == nil || x.Call.StaticCallee().Name() != "Expr" || len(x.Call.Args) == 0 {
		return nil
	}
	cl := ir.Clause{Kind: kind, Text: column + " = " + q.texts.knownText(x.Call.Args[0])}
	cl.Params, _ = q.params(x.Common(), 1)
	return []ir.Clause{cl}
}

// keysOf returns the names in a structured condition such as bson.M{"_id": id}.
func (q *queryReader) keysOf(v ssa.Value) []string {
	out := q.operators(v)
	if o := q.deps.lineage(v); o != nil {
		for _, f := range o.Fields {
			out = append(out, f.Name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// helperOverwrites reports whether the conflict clauses built by fn, or by its
// callees, overwrite the row unconditionally.
func (q *queryReader) helperOverwrites(fn *ssa.Function, depth int) bool {
	found := false
	for _, block := range fn.Blocks {
		for _, i := range block.Instrs {
			switch x := i.(type) {
			case *ssa.MakeInterface:
				if !isConflictClause(x) {
					continue
				}
				if !conflictOverwrites(x) {
					return false
				}
				found = true
			case *ssa.Call:
				if g := x.Call.StaticCallee(); g != nil && len(g.Blocks) > 0 && !q.exhausted(limit.ConflictHelperDepth, depth) {
					found = found || q.helperOverwrites(g, depth-1)
				}
			}
		}
	}
	return found
}

// conflictOverwrites reports whether the OnConflict literal v updates columns and
// has no Where.
func conflictOverwrites(v ssa.Value) bool {
	v = ssax.Unbox(v)
	u, ok := v.(*ssa.UnOp)
	if !ok {
		return false
	}
	a, ok := u.X.(*ssa.Alloc)
	if !ok {
		return false
	}
	sets := false
	for _, r := range *a.Referrers() {
		f, ok := r.(*ssa.FieldAddr)
		if !ok {
			continue
		}
		switch ssax.FieldName(a.Type(), f.Field) {
		case "Where":
			return false
		case "UpdateAll", "DoUpdates":
			sets = true
		}
	}
	return sets
}

// ConflictUpdate is the kind of a clause that updates the row with which an insert
// conflicts.
const ConflictUpdate = "raise"

// conflictExpressions returns the SQL expression assignments in the DoUpdates of a
// GORM OnConflict clause in the chain of c.
func (q *queryReader) conflictExpressions(c *ssa.CallCommon, depth int) []ir.Clause {
	recv, args := ssax.ReceiverAndArgs(c)
	for _, a := range args {
		elements, ok := ssax.VariadicArgs(a)
		if !ok {
			elements = []ssa.Value{a}
		}
		for _, x := range elements {
			if isConflictClause(x) {
				return q.conflictExpressionsIn(x)
			}
		}
	}
	if call, ok := recv.(*ssa.Call); ok && !q.exhausted(limit.QueryChain, depth) {
		return q.conflictExpressions(call.Common(), depth-1)
	}
	return nil
}

// conflictExpressionsIn returns the SQL expression assignments of the conflict
// clause v.
func (q *queryReader) conflictExpressionsIn(v ssa.Value) []ir.Clause {
	v = ssax.Unbox(v)
	u, ok := v.(*ssa.UnOp)
	if !ok {
		return nil
	}
	a, ok := u.X.(*ssa.Alloc)
	if !ok {
		return nil
	}
	var out []ir.Clause
	for _, r := range *a.Referrers() {
		f, ok := r.(*ssa.FieldAddr)
		if !ok || ssax.FieldName(a.Type(), f.Field) != "DoUpdates" {
			continue
		}
		for _, set := range ssax.StoredValues(f) {
			if call, ok := set.(*ssa.Call); ok && len(call.Call.Args) == 1 {
				out = append(out, q.expressionsIn(ConflictUpdate, call.Call.Args[0])...)
			}
		}
	}
	return out
}
