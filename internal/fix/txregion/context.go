package txregion

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// suffix ends the name of the variant of a function that takes a context.
const suffix = "Context"

// calleeFrame prepares the walk of a function. Its context is its first such parameter,
// or a new one.
func (w *walker) calleeFrame(fn *edit.Func) *frame {
	f := &frame{walker: w, Func: fn, extent: fn.Node, ctx: "ctx"}
	if field := contextParam(fn); field != nil && len(field.Names) > 0 && field.Names[0].Name != "_" {
		f.ctx, f.carrier = field.Names[0].Name, fn.Info.Defs[field.Names[0]]
	} else if edit.Mentions(fn.Node, f.ctx) {
		f.ctx = "callerCtx"
	}
	return f
}

func contextParam(fn *edit.Func) *ast.Field {
	sig, _ := signatureAndBody(fn.Node)
	for _, field := range sig.Params.List {
		if edit.IsContext(fn.Info.TypeOf(field.Type)) {
			return field
		}
	}
	return nil
}

// nameContext names a blank context parameter.
func (f *frame) nameContext() {
	if field := contextParam(f.Func); field != nil && f.carrier == nil && len(field.Names) > 0 {
		f.edits(field).Replace(field.Names[0], f.ctx)
	}
}

// contextArg returns the argument for the first context parameter of call, or nil.
func (f *frame) contextArg(call *ast.CallExpr) ast.Expr {
	if sig, ok := f.Info.TypeOf(call.Fun).Underlying().(*types.Signature); ok {
		for i := range min(sig.Params().Len(), len(call.Args)) {
			if edit.IsContext(sig.Params().At(i).Type()) {
				return call.Args[i]
			}
		}
	}
	return nil
}

// context returns the expression that carries the transaction at n.
func (f *frame) context(n ast.Node) string {
	f.needsCtx = true
	if v, ok := f.Object(f.ctx, n.Pos()).(*types.Var); ok && !f.varCarries(v, nil) {
		f.fail(n, "needs the transaction, but the name "+f.ctx+", which the fix would use, may stand for another context")
	}
	return f.ctx
}

// carries reports whether the context x is derived from the frame's. The variables in
// assumed are taken to be.
func (f *frame) carries(x ast.Expr, assumed []*types.Var) bool {
	if call, ok := x.(*ast.CallExpr); ok {
		return f.carries(f.contextArg(call), assumed) && !f.detaches(call)
	}
	v := f.Var(x)
	return v != nil && f.varCarries(v, assumed)
}

// detaches reports whether a function of the module builds its context from scratch.
func (f *frame) detaches(call *ast.CallExpr) bool {
	return slices.ContainsFunc(facts.Callees(f.Package, call), func(fn *edit.Func) bool { return edit.Mentions(fn.Node, "Background") })
}

func (f *frame) varCarries(v *types.Var, assumed []*types.Var) bool {
	if slices.Contains(assumed, v) {
		return true
	}
	if v != f.carrier && (!f.covers(v) || v.Kind() == types.ParamVar && !f.isRelayedParam(v, assumed)) {
		return false
	}
	return !slices.ContainsFunc(origin.Assignments(f.module, v), func(o origin.Origin) bool {
		return o.Expr == nil || edit.Encloses(f.extent, o.Expr) && !f.carries(o.Expr, append(assumed, v))
	})
}

// isRelayedParam reports whether v is the parameter of a callback whose runner receives
// the frame's context.
func (f *frame) isRelayedParam(v *types.Var, assumed []*types.Var) bool {
	runner, _ := origin.PassedTo(f.module, origin.Origin{Param: v}).Call()
	return runner != nil && f.carries(runner, assumed)
}

// pass makes the context argument x carry the transaction. It keeps the deadline and the
// values of x.
func (f *frame) pass(x ast.Expr) {
	f.needsCtx = true
	if !f.carries(x, nil) {
		e := f.edits(x)
		e.Before(x, f.use(e, "Carry")+"("+f.context(x)+", ")
		e.Behind(x, ")")
	}
}

// thread passes the context from call to the callees that need it.
func (f *frame) thread(call *ast.CallExpr, fn *types.Func, callees []*edit.Func) {
	if ctx := f.contextArg(call); ctx != nil {
		f.pass(ctx)
		return
	}
	if fn == nil || slices.ContainsFunc(callees, func(c *edit.Func) bool { _, ok := c.Node.(*ast.FuncLit); return ok }) {
		f.threadField(call, callees)
		return
	}
	variant := suffix
	for _, callee := range callees {
		switch {
		case existingVariant(callee) != callee:
		case hasOneCaller(callee):
			variant = ""
			f.calleeFrame(callee).addContextParam()
		default:
			f.calleeFrame(callee).addVariant()
		}
	}
	e, separator := f.edits(call), f.argumentSeparator(call)
	if recv := fn.Signature().Recv(); recv != nil && types.IsInterface(recv.Type()) {
		f.addPromoted(call, fn, callees)
		e.Before(call, f.addDispatcher(e, call, fn)+"("+f.context(call)+", ")
		e.Between(edit.ReceiverOf(call).End(), call.Lparen+1, separator)
	} else {
		e.Between(call.Lparen, call.Lparen+1, variant+"("+f.context(call)+separator)
	}
}

// argumentSeparator returns the text that follows a new first argument of call.
func (f *frame) argumentSeparator(call *ast.CallExpr) string {
	switch {
	case len(call.Args) == 0:
		return ""
	case f.Fset.Position(call.Args[0].Pos()).Line == f.Fset.Position(call.Lparen).Line:
		return ", "
	}
	return ","
}

// existingVariant returns the variant to which fn only forwards, or else fn.
func existingVariant(fn *edit.Func) *edit.Func {
	decl, ok := fn.Node.(*ast.FuncDecl)
	if !ok || decl.Body == nil || len(decl.Body.List) != 1 || fn.ReadOnly != nil {
		return fn
	}
	if forward, ok := forwarding(decl, "context"); !ok || fn.Source(decl.Body.List[0]) != forward {
		return fn
	}
	for call := range edit.All[*ast.CallExpr](decl.Body) {
		if fn.Decl(call) != nil {
			return fn.Module.FuncAt(fn.Fset.Position(fn.Decl(call).Name.Pos()))
		}
	}
	return fn
}

// forwarding returns the statement by which decl calls its variant. It reports false if
// the receiver or a parameter has no name.
func forwarding(decl *ast.FuncDecl, contextPkg string) (string, bool) {
	var names []string
	for _, field := range inputs(decl) {
		for _, name := range field.Names {
			names = append(names, forwardedName(name, len(names)))
		}
		if len(field.Names) == 0 {
			return "", false
		}
		if _, variadic := field.Type.(*ast.Ellipsis); variadic {
			names[len(names)-1] += "..."
		}
	}
	callee := decl.Name.Name + suffix
	if decl.Recv != nil {
		callee, names = names[0]+"."+callee, names[1:]
	}
	if decl.Type.Results != nil {
		callee = "return " + callee
	}
	return callee + "(" + strings.Join(slices.Insert(names, 0, contextPkg+".Background()"), ", ") + ")", true
}

// inputs returns the receiver and the parameters of decl.
func inputs(decl *ast.FuncDecl) []*ast.Field {
	if decl.Recv == nil {
		return decl.Type.Params.List
	}
	return slices.Concat(decl.Recv.List, decl.Type.Params.List)
}

// forwardedName returns the name of the ith input in a forwarding function, where none is blank.
func forwardedName(input *ast.Ident, i int) string {
	if input.Name == "_" {
		return fmt.Sprint("arg", i)
	}
	return input.Name
}

// variantDoc returns the start of the comment on the variant of the named function.
func variantDoc(name string) string {
	return name + suffix + " is like " + name + ", but uses the transaction of "
}

// addVariant turns the frame's function F into FContext, and declares an F that calls it.
func (f *frame) addVariant() {
	decl := f.Node.(*ast.FuncDecl)
	e := f.edits(decl.Name)
	pkg, name := e.Import("context"), decl.Name.Name
	forward, ok := forwarding(decl, pkg)
	if !ok {
		f.fail(decl.Name, "needs a context, but has a parameter without a name")
	}
	if !ok || f.ReadOnly != nil {
		return
	}
	header := f.Rewritten(edit.Span{From: decl.Pos(), To: decl.Body.Lbrace}, func(e *edit.Edits) {
		i := 0
		for _, field := range inputs(decl) {
			for _, input := range field.Names {
				e.Replace(input, forwardedName(input, i))
				i++
			}
		}
	})
	e.Before(decl, fmt.Sprintf("%s{\n\t%s\n}\n\n// %s%s, if any.\n", header, forward, variantDoc(name), f.ctx))
	e.Behind(decl.Name, suffix)
	f.addContextParam()
}

// addContextParam gives the frame's function a context as its first parameter.
func (f *frame) addContextParam() {
	decl := f.Node.(*ast.FuncDecl)
	addFirstParam(f.edits(decl.Name), decl.Type.Params, f.ctx)
}

// addDispatcher declares, beside the interface of method, a function that prefers the
// variant of method. The interface stays as it is, so that its mocks still implement it.
// The result is the function's name in the file of user.
func (f *frame) addDispatcher(user *edit.Edits, call *ast.CallExpr, method *types.Func) string {
	iface := edit.NameOf(method.Signature().Recv().Type())
	file := f.fileOf(method)
	if iface == nil || file == nil {
		f.fail(call, "has no context parameter, and its interface cannot be edited")
		return ""
	}
	name := iface.Name() + phrase.UpperFirst(method.Name()) + suffix
	if method.Exported() { // other packages may call it through an interface that embeds iface
		name = phrase.UpperFirst(name)
	}
	if file.Types.Scope().Lookup(name) == nil {
		e := f.change.In(file)
		e.Between(file.Syntax.FileEnd, file.Syntax.FileEnd, dispatcher(e, name, iface, method))
	}
	return user.Qualified(types.NewFunc(0, file.Types, name, nil))
}

// addPromoted gives the variant of method to the implementations that get method from an
// embedded interface. It fails if an implementation would inherit a variant that bypasses
// its own method.
func (f *frame) addPromoted(call *ast.CallExpr, method *types.Func, callees []*edit.Func) {
	lookup := func(t types.Type, name string) (*types.Func, []int) {
		obj, path, _ := types.LookupFieldOrMethod(t, true, method.Pkg(), name)
		fn, _ := obj.(*types.Func)
		return fn, path
	}
	getsVariant := func(t types.Type) bool {
		fn, _ := lookup(t, method.Name())
		return fn != nil && slices.ContainsFunc(callees, func(c *edit.Func) bool { return c.Node.(*ast.FuncDecl).Name.Pos() == fn.Pos() })
	}
	for _, t := range f.implementations(call) {
		impl, path := lookup(t.Type(), method.Name())
		variant, _ := lookup(t.Type(), method.Name()+suffix)
		fields := edit.FieldsOf(t.Type())
		switch {
		case getsVariant(t.Type()):
		case slices.ContainsFunc(fields, func(v *types.Var) bool { return v.Embedded() && getsVariant(v.Type()) }):
			f.fail(call, "needs a variant with a context, which would bypass the method of "+t.Name())
		case variant == nil && len(path) == 2 && types.IsInterface(fields[path[0]].Type()):
			file := f.fileOf(t)
			if file == nil {
				f.fail(call, "has no context parameter, and "+t.Name()+" cannot be edited")
				return
			}
			e := f.change.In(file)
			params, _, args, results := spell(e, impl.Signature())
			body := f.addDispatcher(e, call, impl) + "(ctx, impl." + fields[path[0]].Name() + args + ")"
			if results != "" {
				body = "return " + body
			}
			recv := t.Name()
			if !types.AssignableTo(t.Type(), f.Info.TypeOf(edit.ReceiverOf(call))) {
				recv = "*" + recv
			}
			e.Between(file.Syntax.FileEnd, file.Syntax.FileEnd, fmt.Sprintf("\n// %[1]s passes ctx on to the embedded implementation.\nfunc (impl %[2]s) %[1]s(ctx %[3]s.Context%[4]s)%[5]s {\n\t%[6]s\n}\n",
				method.Name()+suffix, recv, e.Import("context"), params, results, body))
		}
	}
}

// fileOf returns the file that declares obj, or nil if it cannot be edited.
func (f *frame) fileOf(obj types.Object) *edit.File {
	name := f.Fset.Position(obj.Pos()).Filename
	if pkg := f.module.PackageOf(name); pkg != nil {
		return pkg.File(name)
	}
	return nil
}

// spell returns the parts of a signature as they follow a first parameter in the file of e.
func spell(e *edit.Edits, sig *types.Signature) (params, paramTypes, args, results string) {
	for i := range sig.Params().Len() {
		v := sig.Params().At(i)
		arg, typ := v.Name(), e.Type(v.Type())
		if slices.Contains([]string{"", "_", "ctx", "impl", "ok"}, arg) || strings.Contains(e.Type(sig), arg+".") {
			arg = fmt.Sprint("arg", i+1)
		}
		if args += ", " + arg; sig.Variadic() && i == sig.Params().Len()-1 {
			args, typ = args+"...", "..."+strings.TrimPrefix(typ, "[]")
		}
		params, paramTypes = params+", "+arg+" "+typ, paramTypes+", "+typ
	}
	return params, paramTypes, args, strings.TrimPrefix(e.Type(types.NewSignatureType(nil, nil, nil, nil, sig.Results(), false)), "func()")
}

func dispatcher(e *edit.Edits, name string, iface *types.TypeName, method *types.Func) string {
	params, paramTypes, args, results := spell(e, method.Signature())
	variant, ctxType := method.Name()+suffix, e.Import("context")+".Context"
	preferred, fallback := "impl."+variant+"(ctx"+args+")", "impl."+method.Name()+"("+strings.TrimPrefix(args, ", ")+")"
	if results == "" {
		preferred += "\n\t\treturn"
	} else {
		preferred, fallback = "return "+preferred, "return "+fallback
	}
	return fmt.Sprintf(`
// %[1]s calls %[2]s if impl has it, and %[3]s otherwise.
func %[1]s(ctx %[4]s, impl %[5]s%[6]s)%[7]s {
	if impl, ok := impl.(interface {
		%[2]s(%[4]s%[8]s)%[7]s
	}); ok {
		%[9]s
	}
	%[10]s
}
`, name, variant, method.Name(), ctxType, iface.Name(), params, results, paramTypes, preferred, fallback)
}
