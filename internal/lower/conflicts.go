package lower

import (
	"go/constant"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// operators are the constant texts of a document that tells what to change, sorted:
// its operators ($set, $inc) and the fields that they are applied to.
func (b *builder) operators(v ssa.Value) []string {
	w := operatorWalk{seen: map[ssa.Value]bool{}, budget: originBudget}
	w.visit(v, 8)
	slices.Sort(w.out)
	return slices.Compact(w.out)
}

type operatorWalk struct {
	seen   map[ssa.Value]bool
	budget int
	out    []string
}

func (w *operatorWalk) visit(v ssa.Value, depth int) {
	if w.budget--; v == nil || depth == 0 || w.seen[v] || w.budget < 0 {
		return
	}
	w.seen[v] = true
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value != nil && x.Value.Kind() == constant.String {
			if s := constant.StringVal(x.Value); s != "" && len(s) < 60 {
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
		w.visit(operand(x.(ssa.Instruction)), depth-1)
	}
}

// stored visits what is put into an array or struct, its elements' fields included.
func (w *operatorWalk) stored(addr ssa.Value, depth int) {
	if depth == 0 || addr.Referrers() == nil {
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

// conflict says whether a builder's chain tells what to do about a row that is already
// there, and whether that is to set columns of it, whatever it holds: gorm's OnConflict
// without DoNothing and Where.
func (b *builder) conflict(c *ssa.CallCommon, depth int) (settled, overwrites bool) {
	recv, args := ssax.ReceiverAndArgs(c)
	for _, a := range args {
		elements, ok := ssax.ElementsOf(a)
		if !ok {
			elements = []ssa.Value{a}
		}
		if i := slices.IndexFunc(elements, isConflictClause); i >= 0 {
			return true, conflictSets(elements[i])
		}
	}
	call, ok := recv.(*ssa.Call)
	if !ok || depth == 0 {
		return false, false
	}
	fn := call.Call.StaticCallee()
	if fn != nil && settlesConflicts(fn, 2) {
		return true, settlesBySetting(fn, 2)
	}
	settled, overwrites = b.conflict(call.Common(), depth-1)
	return settled || fn != nil && heuristic.HasAny(strings.ToLower(fn.Name()), "conflict", "upsert"), overwrites
}

// settlesConflicts: a helper of the module, or one that it calls, returns a chain with a conflict
// clause.
func settlesConflicts(fn *ssa.Function, depth int) bool {
	for _, block := range fn.Blocks {
		for _, i := range block.Instrs {
			c, ok := i.(*ssa.Call)
			if !ok || c.Call.StaticCallee() == nil {
				continue
			}
			if g := c.Call.StaticCallee(); g.Name() == "Clauses" || depth > 0 && returnsChain(g) && settlesConflicts(g, depth-1) {
				return true
			}
		}
	}
	return false
}

// returnsChain: the function returns what a query is built with.
func returnsChain(fn *ssa.Function) bool {
	r := fn.Signature.Results()
	return r.Len() == 1 && ssax.TypeName(r.At(0).Type()) == "DB"
}

func isConflictClause(v ssa.Value) bool {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		s := strings.ToUpper(constant.StringVal(c.Value))
		return strings.Contains(s, "CONFLICT") || strings.Contains(s, "ON DUPLICATE") || s == "IGNORE"
	}
	name := ssax.TypeName(v.Type())
	return name == "OnConflict" || name == "Insert"
}

// expressions are the assignments of an update that are SQL: gorm's
// Update("n", gorm.Expr("n + ?", 1)), Updates(map[string]any{"n": gorm.Expr(...)}).
func (b *builder) expressions(e *catalog.Entry, c *ssa.CallCommon) []ir.Clause {
	var out []ir.Clause
	if _, args := ssax.ReceiverAndArgs(c); e.Clause == "set" && len(args) > e.Text+1 {
		out = b.expression("set", args[e.Text], args[e.Text+1])
	}
	if v := ssaArg(c, e.Entity); v != nil && e.Entity >= 0 {
		out = append(out, b.expressionsIn("set", v)...)
	}
	return out
}

// expressionsIn are the same of a map that is made here.
func (b *builder) expressionsIn(kind string, v ssa.Value) []ir.Clause {
	m := madeMap(v)
	if m == nil {
		return nil
	}
	var out []ir.Clause
	for _, r := range *m.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == m {
			out = append(out, b.expression(kind, u.Key, u.Value)...)
		}
	}
	return out
}

// namedValues are the assignments of a map that is made here.
func (b *builder) namedValues(kind string, v ssa.Value) []ir.Clause {
	m := madeMap(v)
	if m == nil || kind != "set" {
		return nil
	}
	var out []ir.Clause
	for _, r := range *m.Referrers() {
		u, ok := r.(*ssa.MapUpdate)
		if !ok || u.Map != m || columnNamed(u.Key) == "" {
			continue
		}
		if x := b.expression(kind, u.Key, u.Value); x != nil {
			out = append(out, x...)
		} else {
			out = append(out, ir.Clause{Kind: kind, Text: columnNamed(u.Key), Params: []*ir.Lineage{b.lineage(u.Value)}})
		}
	}
	return out
}

// madeMap is a map that the function makes, nil for any other value.
func madeMap(v ssa.Value) *ssa.MakeMap {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	if t, ok := v.(*ssa.ChangeType); ok {
		v = t.X
	}
	m, _ := v.(*ssa.MakeMap)
	return m
}

// expression is one assignment, if it is SQL.
func (b *builder) expression(kind string, name, value ssa.Value) []ir.Clause {
	column := b.knownText(name)
	if column == "" {
		return nil
	}
	if m, ok := value.(*ssa.MakeInterface); ok {
		value = m.X
	}
	x, ok := value.(*ssa.Call)
	if !ok || x.Call.StaticCallee() == nil || x.Call.StaticCallee().Name() != "Expr" || len(x.Call.Args) == 0 {
		return nil
	}
	cl := ir.Clause{Kind: kind, Text: column + " = " + b.knownText(x.Call.Args[0])}
	cl.Params, _ = b.params(x.Common(), 1)
	return []ir.Clause{cl}
}

// knownText is what is known of a text: of kind+"_count" the second half.
func (b *builder) knownText(v ssa.Value) string {
	out := ""
	for _, part := range b.text(v, textDepth) {
		out += part.Text
	}
	return out
}

// keysOf are the names in a condition that is no text: {"_id": id, "version": v}.
func (b *builder) keysOf(v ssa.Value) []string {
	out := b.operators(v)
	if o := b.lineage(v); o != nil {
		for _, f := range o.Fields {
			out = append(out, f.Name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// settlesBySetting: the conflict clauses that a helper, or one that it calls, makes set
// columns.
func settlesBySetting(fn *ssa.Function, depth int) bool {
	found := false
	for _, block := range fn.Blocks {
		for _, i := range block.Instrs {
			switch x := i.(type) {
			case *ssa.MakeInterface:
				if !isConflictClause(x) {
					continue
				}
				if !conflictSets(x) {
					return false
				}
				found = true
			case *ssa.Call:
				if g := x.Call.StaticCallee(); g != nil && depth > 0 {
					found = found || settlesBySetting(g, depth-1)
				}
			}
		}
	}
	return found
}

// conflictSets: the literal has a field that sets columns and none that says when.
func conflictSets(v ssa.Value) bool {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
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

// Raised is the kind of a clause that changes the row which an insert has met.
const Raised = "raise"

// raises are the assignments to a row that is already there which are SQL: gorm's
// OnConflict{DoUpdates: clause.Assignments(map[string]any{"n": gorm.Expr("n + 1")})}.
func (b *builder) raises(c *ssa.CallCommon, depth int) []ir.Clause {
	recv, args := ssax.ReceiverAndArgs(c)
	for _, a := range args {
		elements, ok := ssax.ElementsOf(a)
		if !ok {
			elements = []ssa.Value{a}
		}
		for _, x := range elements {
			if isConflictClause(x) {
				return b.raisedBy(x)
			}
		}
	}
	if call, ok := recv.(*ssa.Call); ok && depth > 0 {
		return b.raises(call.Common(), depth-1)
	}
	return nil
}

// raisedBy are those of one clause.
func (b *builder) raisedBy(v ssa.Value) []ir.Clause {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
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
		for _, set := range ssax.StoredIn(f) {
			if call, ok := set.(*ssa.Call); ok && len(call.Call.Args) == 1 {
				out = append(out, b.expressionsIn(Raised, call.Call.Args[0])...)
			}
		}
	}
	return out
}
