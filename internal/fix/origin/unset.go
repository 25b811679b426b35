package origin

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// BuiltWithout returns code of m that builds a value of the struct owner and leaves a field unset, or nil:
//
//	send(Event{ID: id})
//
//	var e Event
//	e.ID = id
//	send(e)
//
// An assignment in the block of the variable completes the value. It may set the field, or part, which is
// a field inside that one.
func BuiltWithout(m *edit.Module, owner types.Type, field, part *types.Var) ast.Node {
	for _, sibling := range edit.FieldsOf(owner) {
		for _, value := range Assignments(m, sibling) {
			if value.Expr == nil || value.Out {
				continue
			}
			fn := m.FuncAt(value.Pkg.Fset.Position(value.Expr.Pos()))
			if fn == nil { // the declaration of a global
				if slices.ContainsFunc(OmittedIn(m, field), func(decl ast.Node) bool { return edit.Encloses(decl, value.Expr) }) {
					return value.Expr
				}
				continue
			}
			if b := (builder{fn, field, part}); b.leavesUnset(value.Expr) {
				return value.Expr
			}
		}
	}
	return nil
}

// A builder is a function that sets some field of a struct, and may leave another one unset.
type builder struct {
	*edit.Func
	field, part *types.Var
}

// leavesUnset reports whether the struct in which b stores value lacks b.field.
func (b builder) leavesUnset(value ast.Expr) bool {
	for lit := range edit.All[*ast.CompositeLit](b.Node) {
		hasValue := func(pair *ast.KeyValueExpr) bool { return pair.Value == value }
		hasField := func(pair *ast.KeyValueExpr) bool { return b.VarOf(pair.Key) == b.field }
		holdsLiteral := func(v *types.Var) bool {
			return slices.ContainsFunc(Assignments(b.Module, v), func(o Origin) bool { return o.Expr != nil && !o.Out && edit.Encloses(o.Expr, lit) })
		}
		if hasPair(lit, hasValue) {
			return !hasPair(lit, hasField) && !slices.ContainsFunc(b.completed(), holdsLiteral)
		}
	}
	for assign := range edit.All[*ast.AssignStmt](b.Node) {
		if i := slices.Index(assign.Rhs, value); i >= 0 {
			root := edit.Root(assign.Lhs[i])
			return b.startsEmptyUntil(root) && !slices.Contains(b.completed(), b.Var(root))
		}
	}
	return false
}

func hasPair(lit *ast.CompositeLit, matches func(*ast.KeyValueExpr) bool) bool {
	return slices.ContainsFunc(lit.Elts, func(x ast.Expr) bool {
		pair, ok := x.(*ast.KeyValueExpr)
		return ok && matches(pair)
	})
}

// completed returns the variables whose field b always sets: in the block that declares them.
func (b builder) completed() (vars []*types.Var) {
	for assign := range edit.All[*ast.AssignStmt](b.Node) {
		for _, target := range assign.Lhs {
			set, v := b.VarOf(target), b.Var(edit.Root(target))
			if v != nil && (set == b.field || set == b.part) && v.Parent() == b.Types.Scope().Innermost(assign.Pos()) {
				vars = append(vars, v)
			}
		}
	}
	return vars
}

// startsEmptyUntil reports whether id is the first use of a local variable that starts with no field set.
// A variable that is decoded is first passed to the decoder.
func (b builder) startsEmptyUntil(id *ast.Ident) bool {
	if id == nil || b.Var(id) == nil || b.Var(id).Kind() != types.LocalVar {
		return false
	}
	for use, v := range b.VarsIn(b.Node) {
		if v == b.Var(id) && use.Pos() < id.Pos() {
			return false
		}
	}
	isFilled := func(o Origin) bool { return !o.Out && !isEmptyValue(o) }
	return !slices.ContainsFunc(Assignments(b.Module, b.Var(id)), isFilled)
}

// isEmptyValue reports whether o is T{}, &T{} or new(T).
func isEmptyValue(o Origin) bool {
	switch x := o.Expr.(type) {
	case *ast.UnaryExpr:
		return isEmptyValue(Origin{Pkg: o.Pkg, Expr: x.X})
	case *ast.CompositeLit:
		return len(x.Elts) == 0
	case *ast.CallExpr:
		return o.Pkg.Info.Types[x.Fun].IsBuiltin() && o.Pkg.Info.Types[x.Args[0]].IsType()
	}
	return false
}
