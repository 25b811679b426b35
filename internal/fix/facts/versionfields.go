package facts

import (
	"cmp"
	"errors"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file follows the version of a message: into which column a write stores it, and whether a message can lack it.

// IsCopyOf reports whether x, an expression at the write, is always the version v or a conversion that keeps its order.
func (w *RowWrite) IsCopyOf(x ast.Expr, v Version) bool {
	search := copySearch{write: w.Site, version: v, seen: map[*types.Var]bool{}}
	return x != nil && search.isCopy(origin.Origin{Pkg: w.Site.Package, Expr: x})
}

// A copySearch follows a value back through variables, fields and parameters to the field of a message.
type copySearch struct {
	write   *edit.Site
	version Version
	seen    map[*types.Var]bool
}

func (c copySearch) isCopy(value origin.Origin) bool {
	if value.Expr == nil || value.Out {
		return false
	}
	x := WithoutConversions(value.Pkg, value.Expr)
	if c.selectsVersion(value.Pkg, x) {
		return true
	}
	v := value.Pkg.VarOf(x)
	if v == nil || c.seen[v] {
		return v != nil // the first visit decides
	}
	c.seen[v] = true
	sources := slices.Concat(origin.Assignments(c.write.Module, v), c.argumentsFor(v))
	return len(sources) > 0 && !slices.ContainsFunc(sources, func(o origin.Origin) bool { return !c.isCopy(o) })
}

// selectsVersion reports whether x is the version's field or getter, selected from a value of the message's type.
func (c copySearch) selectsVersion(p *edit.Package, x ast.Expr) bool {
	for names := strings.Split(c.version.Path, "."); len(names) > 0; {
		if getter, ok := x.(*ast.CallExpr); ok && len(getter.Args) == 0 {
			x = getter.Fun
		}
		selector, ok := x.(*ast.SelectorExpr)
		if !ok || fieldName(selector.Sel.Name) != fieldName(names[len(names)-1]) {
			return false
		}
		depth := 1
		if selection := p.Info.Selections[selector]; selection != nil {
			depth = len(selection.Index()) // a promoted field passes through the embedded structs
		}
		x, names = selector.X, names[:max(len(names)-depth, 0)]
	}
	return edit.TypeName(p.Info.TypeOf(x)) == c.version.Message
}

// argumentsFor returns the values that are passed for the parameter v, or nil unless all are known.
// For the function of the write, the call graph also shows the calls through an interface.
func (c copySearch) argumentsFor(v *types.Var) (values []origin.Origin) {
	i := slices.Index(slices.Collect(c.write.Signature().Params().Variables()), v)
	if i < 0 {
		return origin.Arguments(c.write.Module, v)
	}
	callers, isExclusive := HandlerCalls(c.write)
	for _, caller := range callers {
		if !isExclusive || i >= len(caller.Call.Args) {
			return nil
		}
		values = append(values, origin.Origin{Pkg: caller.Package, Expr: caller.Call.Args[i]})
	}
	return values
}

// WithoutConversions returns the operand of the conversions in x that keep both its order and its precision:
//
//	int64(e.Version), e.At.UTC(), e.At.UnixMicro(), time.UnixMilli(e.Millis)
func WithoutConversions(p *edit.Package, x ast.Expr) ast.Expr {
	call, ok := ast.Unparen(x).(*ast.CallExpr)
	if !ok {
		return ast.Unparen(x)
	}
	if p.Info.Types[call.Fun].IsType() {
		return WithoutConversions(p, call.Args[0])
	}
	callee := typeutil.StaticCallee(p.Info, call)
	if callee == nil {
		return call
	}
	switch callee.FullName() {
	case "time.Unix", "time.UnixMilli", "time.UnixMicro":
		if p.Info.Types[call.Args[0]].Value != nil { // time.Unix(0, nanoseconds)
			return WithoutConversions(p, edit.Final(call.Args))
		}
		return WithoutConversions(p, call.Args[0])
	case "(time.Time).Truncate", "(time.Time).Round":
		if unit := p.Info.Types[call.Args[0]].Value; unit != nil && constant.Compare(unit, token.LEQ, constant.MakeInt64(int64(time.Millisecond))) {
			return WithoutConversions(p, edit.ReceiverOf(call))
		}
	case "(time.Time).UTC", "(time.Time).Local", "(time.Time).In", "(time.Time).UnixMilli", "(time.Time).UnixMicro", "(time.Time).UnixNano":
		return WithoutConversions(p, edit.ReceiverOf(call))
	}
	return call
}

// fieldName returns the last name of a path such as Meta.GetVersion, without the prefix of a getter.
func fieldName(path string) string { return strings.TrimPrefix(heuristic.Unqualified(path), "Get") }

// DependsOn reports whether the value that w stores in a column is computed from the version v.
func (w *RowWrite) DependsOn(column string, v Version) bool {
	return slices.ContainsFunc(w.fieldsIn(column), func(name string) bool { return catalog.SameName(name, fieldName(v.Path)) })
}

// fieldsIn returns the names of the message's fields from which w computes a column.
func (w *RowWrite) fieldsIn(column string) (names []string) {
	for _, x := range w.own {
		overwrite := store.AnyOverwrite(x.effect, x.data)
		if overwrite == nil {
			continue
		}
		for _, field := range x.data.Tracer.OriginsAt(x.data.Path, overwrite.ValueOf(column)).Fields {
			if !field.IsStored {
				names = append(names, fieldName(field.Path))
			}
		}
	}
	return names
}

// CheckVersionIsSet returns an error if the code shows that a message may lack the version that a guard would compare.
// The guard would take such a message for the oldest, and skip it. The version is the field v, or else the one that
// w stores in column, which may be "". If neither is known, each field that may be a version counts.
func (w *RowWrite) CheckVersionIsSet(column string, v *Version) error {
	var names []string
	if v != nil {
		names = []string{fieldName(v.Path)}
	} else if column != "" {
		names = w.fieldsIn(column)
	}
	isVersion := func(field *types.Var) bool {
		if names == nil {
			return isOrderingName(field.Name())
		}
		return slices.ContainsFunc(names, func(name string) bool { return catalog.SameName(name, field.Name()) })
	}
	for _, s := range w.sitesFrom(w.own[0].chain.Path) {
		for _, message := range Messages(s) {
			for path, field := range nestedFields(message.Type()) {
				if !isVersion(field) {
					continue
				}
				if why := whyAbsent(s, message.Type(), field); why != "" {
					name := heuristic.Unqualified(edit.TypeName(message.Type())) + "." + path
					return errors.New("a message may lack " + name + ", since " + why + ", and a guard would skip that message")
				}
			}
		}
	}
	return nil
}

// sitesFrom returns the site of w, and the calls of a path to it that are in editable functions.
func (w *RowWrite) sitesFrom(path []ir.Call) []*edit.Site {
	sites := []*edit.Site{w.Site}
	for _, c := range path {
		if s := w.Site.CallAt(c.Node.Pos.Start()); s != nil && s.Body() != nil {
			sites = append(sites, s)
		}
	}
	return slices.DeleteFunc(sites, (*edit.Site).IsBySqlc) // the parameters of sqlc are not a message
}

// whyAbsent returns the clause that says how the code shows that a field of a message can be unset, or "".
// A tag such as omitempty does not show that: it only leaves out a zero, which is a valid version.
func whyAbsent(s *edit.Site, message types.Type, field *types.Var) string {
	_, isPointer := field.Type().Underlying().(*types.Pointer)
	switch builder := builtWithout(s.Module, message, field); {
	case isPointer:
		return "it is a pointer"
	case builder != nil:
		return "the code at " + edit.Place(s.Fset.Position(builder.Pos())) + " builds a message without it"
	case isOptional(s, field):
		return "the code tests it or gives it a default, and goes on"
	}
	return ""
}

// builtWithout returns code that builds a message and leaves out a field, or the struct that holds the field.
func builtWithout(m *edit.Module, message types.Type, field *types.Var) ast.Node {
	for _, outer := range edit.FieldsOf(message) {
		switch {
		case outer == field:
			return origin.BuiltWithout(m, message, field, field)
		case slices.Contains(edit.FieldsOf(outer.Type()), field):
			return cmp.Or(origin.BuiltWithout(m, message, outer, field), origin.BuiltWithout(m, outer.Type(), field, field))
		}
	}
	return nil
}

// isOptional reports whether the package of s may have a default for a field, or tests it and goes on either way.
func isOptional(s *edit.Site, field *types.Var) bool {
	isCopy := func(o origin.Origin) bool { return o.Expr != nil && origin.VariableOf(o.Pkg, o.Expr) == field }
	holds := func(v *types.Var) bool {
		return v == field || !v.IsField() && slices.ContainsFunc(origin.Assignments(s.Module, v), isCopy)
	}
	goesOn := func(test *ast.IfStmt) bool {
		return !edit.IsExit(edit.Final(test.Body.List)) && s.UsesVar(test.Cond, holds)
	}
	branches := func(c *ast.CaseClause) bool {
		return len(c.List) > 0 && !edit.IsExit(edit.Final(c.Body)) && s.UsesVar(c.List[0], holds)
	}
	defaults := func(call *ast.CallExpr) bool { // as cmp.Or does
		isField := func(x ast.Expr) bool { return origin.VariableOf(s.Package, x) == field }
		return types.Identical(s.Info.TypeOf(call), field.Type()) && slices.ContainsFunc(call.Args, isField)
	}
	return slices.ContainsFunc(s.Files, func(f *ast.File) bool {
		return edit.Contains(f, goesOn) || edit.Contains(f, branches) || edit.Contains(f, defaults)
	})
}
