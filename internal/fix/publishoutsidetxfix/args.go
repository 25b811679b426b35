package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file spells the call of one of the module's outbox writers.

// callee returns the expression for fn at a place, or "". A method needs exactly one receiver to be at hand.
func (r *row) callee(e *edit.Edits, at *place, way facts.TxSource, fn *types.Func) string {
	if fn.Signature().Recv() == nil {
		return e.Qualified(fn)
	}
	vars := at.Vars(at.pos)
	if way == facts.ByReceiver {
		vars = slices.Clone(at.params)
	}
	isPublisher := func(v *types.Var) bool {
		return !calls(r.Site, fn) && types.Identical(v.Type(), r.Info.TypeOf(edit.ReceiverOf(r.Call)))
	}
	isReceiver := func(v *types.Var) bool { return hasMethod(v.Type(), fn) && !isPublisher(v) }
	found := slices.Collect(maps.Keys(facts.Nearest(r.Package, slices.DeleteFunc(vars, isPublisher), isReceiver)))
	if len(found) != 1 {
		return ""
	}
	return found[0] + "." + fn.Name()
}

// hasMethod reports whether t declares the method fn, or is an interface through which that can be called.
func hasMethod(t types.Type, fn *types.Func) bool {
	owner := edit.NameOf(fn.Signature().Recv().Type())
	if iface, ok := t.Underlying().(*types.Interface); ok && !types.IsInterface(owner.Type()) {
		method, _, _ := types.LookupFieldOrMethod(t, false, fn.Pkg(), fn.Name())
		return method != nil && types.Implements(types.NewPointer(owner.Type()), iface)
	}
	return edit.NameOf(t) == owner
}

// calls reports whether job calls fn, directly or through an interface.
func calls(job *edit.Site, fn *types.Func) bool {
	if method, _ := job.Method(job.Call); method != nil && fn.Signature().Recv() != nil {
		return method.Name() == fn.Name() && hasMethod(method.Signature().Recv().Type(), fn)
	}
	return typeutil.Callee(job.Info, job.Call) == fn
}

// args returns the arguments for a writer: the transaction for the parameter tx, the context, and what
// given returns for each other parameter.
func (at *place) args(e *edit.Edits, sig *types.Signature, tx int, given func(e *edit.Edits, param int) string) string {
	var args []string
	for i := range sig.Params().Len() {
		switch {
		case i == tx:
			args = append(args, at.tx)
		case edit.IsContext(sig.Params().At(i).Type()):
			args = append(args, at.anyContext(e))
		default:
			args = append(args, given(e, i))
		}
	}
	return strings.TrimSuffix(strings.Join(args, ", "), ", ")
}

// given returns the text of the arguments for parameter i of the publish, whose type is sig.
func (r *row) given(sig *types.Signature, i int) string {
	switch {
	case i < sig.Params().Len()-1:
		return r.Source(r.Call.Args[i])
	case r.Call.Ellipsis.IsValid():
		return r.Source(r.Call.Args[i]) + "..."
	}
	return strings.Join(slicex.Map(r.Call.Args[i:], func(x ast.Expr) string { return r.Source(x) }), ", ")
}

// besides are the indices of the parameters that are neither a context nor skipped.
func besides(sig *types.Signature, skip int) (list []int) {
	for i := range sig.Params().Len() {
		if i != skip && !edit.IsContext(sig.Params().At(i).Type()) {
			list = append(list, i)
		}
	}
	return list
}

// alike reports whether two lists of parameters take the same.
func alike(a, b *types.Signature, of, as []int) bool {
	if len(of) == 0 || len(of) != len(as) || a.Variadic() != b.Variadic() {
		return false
	}
	for i := range of {
		x, y := a.Params().At(of[i]), b.Params().At(as[i])
		if !types.Identical(x.Type(), y.Type()) {
			return false
		}
		if !telling(x.Type()) && (x.Name() == "" || role(x.Name()) != role(y.Name())) {
			return false
		}
	}
	return true
}

// telling reports whether a type says what a value is for: a named one of a program.
func telling(t types.Type) bool {
	name := edit.NameOf(ssax.ItemType(t))
	return name != nil && name.Pkg() != nil && strings.Contains(name.Pkg().Path(), ".")
}

// role is what a parameter is for, by its name.
func role(name string) string {
	switch name = strings.ToLower(name); name {
	case "topicname", "subject", "subj", "channel", "queue", "stream", "routingkey", "destination":
		return "topic"
	case "partitionkey", "aggregateid", "entityid", "messagekey":
		return "key"
	case "data", "body", "value", "message", "msg", "event", "evt":
		return "payload"
	}
	return name
}

// byRole finds among the arguments of a publish what each parameter of a writer is for, by
// their names: the topic, the key, the payload. The row may also want the ID of what the event
// is about, which is the key before it was made a string.
func (r *row) byRole(sig, from *types.Signature, want, have []int) (map[int]ast.Expr, bool) {
	if sig.Variadic() || from.Variadic() || from.Params().Len() != len(r.Call.Args) {
		return nil, false
	}
	args := map[string]ast.Expr{}
	for _, i := range have {
		args[role(from.Params().At(i).Name())] = r.Call.Args[i]
	}
	given, used := map[int]ast.Expr{}, map[string]bool{}
	for _, i := range want {
		p := sig.Params().At(i)
		name := role(p.Name())
		arg := args[name]
		if arg == nil || name == "" {
			return nil, false
		}
		if given[i] = r.fitting(arg, p.Type(), from, name); given[i] == nil {
			return nil, false
		}
		used[name] = true
	}
	return given, len(used) == len(have) && used["topic"] && used["payload"]
}

// asStruct is like byRole for a writer that takes one struct. The publish must fill all of its
// fields, since an ID that stays empty could collide.
func (r *row) asStruct(sig, from *types.Signature, want, have []int) func(*edit.Edits, int) string {
	if len(want) != 1 || sig.Variadic() {
		return nil
	}
	message := sig.Params().At(want[0]).Type()
	fields := types.NewSignatureType(nil, nil, nil, types.NewTuple(edit.FieldsOf(message)...), nil, false)
	given, ok := r.byRole(fields, from, besides(fields, -1), have)
	if !ok {
		return nil
	}
	var elements []string
	for _, i := range besides(fields, -1) {
		elements = append(elements, fields.Params().At(i).Name()+": "+r.Source(given[i]))
	}
	return func(e *edit.Edits, _ int) string {
		return strings.Replace(e.Type(message), "*", "&", 1) + "{" + strings.Join(elements, ", ") + "}"
	}
}

// fitting is what a parameter of a type may be given of an argument: itself, or what it is the
// String of. A payload has to be taken as the publish takes it, for what is any is encoded.
func (r *row) fitting(arg ast.Expr, want types.Type, from *types.Signature, role string) ast.Expr {
	if role == "payload" {
		if types.Identical(from.Params().At(slices.Index(r.Call.Args, arg)).Type(), want) {
			return arg
		}
		return nil
	}
	if types.AssignableTo(r.Info.TypeOf(arg), want) {
		return arg
	}
	call, ok := ast.Unparen(arg).(*ast.CallExpr)
	if !ok || len(call.Args) > 0 {
		return nil
	}
	sel, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || sel.Sel.Name != "String" || !types.AssignableTo(r.Info.TypeOf(sel.X), want) {
		return nil
	}
	return sel.X
}
