package txregion

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// threadField passes the context to a callback in a struct field, such as
// params.AfterCreate(user). It adds a parameter to the field's type and to each function
// literal in it, so it needs to see every use of the field.
func (f *frame) threadField(call *ast.CallExpr, needy []*edit.Func) {
	field := f.VarOf(call.Fun)
	if field == nil || !field.IsField() || !f.module.Declares(field) {
		f.fail(call, "is a function value without a context parameter")
		return
	}
	file, declared := f.fieldType(field)
	literals := f.literalsIn(field)
	isInTests := func(p *edit.Package) bool {
		return p.Dir() != "" && f.module.IsInUnloadedFile(p.Dir(), false, field.Name())
	}
	switch {
	case declared == nil:
		f.fail(call, "is a callback without a context parameter, whose type other code may share")
		return
	case literals == nil || !f.module.Complete || origin.Uses(f.module, field) != len(literals)+1+f.nilTests(field):
		f.fail(call, "is a callback without a context parameter, and its field is not only given function literals and called here")
		return
	case slices.ContainsFunc(f.module.Packages, isInTests):
		f.fail(call, "is a callback without a context parameter, and adding one would break the tests that use it")
		return
	}
	addFirstParam(f.change.In(file), declared.Params, "ctx")
	for _, lit := range literals {
		name := "_"
		if slices.ContainsFunc(needy, func(fn *edit.Func) bool { return fn.Node == lit.Node }) {
			name = f.calleeFrame(lit).ctx
		}
		params := lit.Node.(*ast.FuncLit).Type.Params
		if name != "_" && len(params.List) > 0 && len(params.List[0].Names) == 0 {
			f.fail(call, "needs a context, but a literal in its field has a parameter without a name")
		}
		addFirstParam(f.change.In(lit.File), params, name)
	}
	f.edits(call).Between(call.Lparen, call.Lparen+1, "("+f.context(call)+f.argumentSeparator(call))
	f.assume("no other module sets or calls the field " + field.Name() + ", which gets a context parameter")
}

// addFirstParam adds a context to a parameter list. It has a name unless the others have none.
func addFirstParam(e *edit.Edits, params *ast.FieldList, name string) {
	typ := e.Import("context") + ".Context"
	switch {
	case len(params.List) == 0:
		e.Between(params.Closing, params.Closing, name+" "+typ)
	case len(params.List[0].Names) == 0:
		e.Before(params.List[0], typ+", ")
	default:
		e.Before(params.List[0], name+" "+typ+", ")
	}
}

// fieldType returns the function type that is spelled out for field alone, or nil.
func (f *frame) fieldType(field *types.Var) (*edit.File, *ast.FuncType) {
	file := f.fileOf(field)
	if file == nil {
		return nil, nil
	}
	for decl := range edit.All[*ast.Field](file.Syntax) {
		if len(decl.Names) == 1 && decl.Names[0].Pos() == field.Pos() {
			typ, _ := decl.Type.(*ast.FuncType)
			return file, typ
		}
	}
	return nil, nil
}

// literalsIn returns the values of a field, or nil unless all are literals that can be edited.
func (f *frame) literalsIn(field *types.Var) (list []*edit.Func) {
	for _, value := range origin.Assignments(f.module, field) {
		lit, ok := value.Expr.(*ast.FuncLit)
		if !ok {
			return nil
		}
		fn := f.module.FuncAt(f.Fset.Position(lit.Pos()))
		if fn == nil || fn.ReadOnly != nil {
			return nil
		}
		list = append(list, fn)
	}
	return list
}

// nilTests counts the comparisons of field in the frame's file. A function can be compared only with nil.
func (f *frame) nilTests(field *types.Var) (count int) {
	for test := range edit.All[*ast.BinaryExpr](f.Syntax) {
		if f.VarOf(test.X) == field {
			count++
		}
	}
	return count
}
