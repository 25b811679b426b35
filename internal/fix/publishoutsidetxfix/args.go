package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// args spells the arguments of a writer: the transaction for the parameter tx, the context, and
// for each other parameter what given takes from the publish.
func (r *row) args(e *edit.Edits, at *place, sig *types.Signature, tx int, given func(param int) []ast.Expr) (string, bool) {
	var args []string
	for i := range sig.Params().Len() {
		switch {
		case i == tx:
			args = append(args, at.tx)
		case edit.IsContext(sig.Params().At(i).Type()):
			if at.ctx == "" {
				return "", false
			}
			args = append(args, at.ctx)
		case r.wrap != nil:
			args = append(args, r.wrap(e))
		default:
			for _, a := range given(i) {
				args = append(args, r.Source(a))
			}
		}
	}
	text := strings.Join(args, ", ")
	if r.Call.Ellipsis.IsValid() {
		text += "..."
	}
	return text, true
}

// given are the arguments of the publish for a parameter of it: of the last that
// takes many, all.
func (r *row) given(i int) []ast.Expr {
	sig, ok := r.Info.TypeOf(r.Call.Fun).(*types.Signature)
	if ok && sig.Variadic() && i == sig.Params().Len()-1 {
		return r.Call.Args[i:]
	}
	return r.Call.Args[i : i+1]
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
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return telling(t.Elem())
	case *types.Slice:
		return telling(t.Elem())
	case *types.Named:
		return t.Obj().Pkg() != nil && strings.Contains(t.Obj().Pkg().Path(), ".") && t.String() != "encoding/json.RawMessage"
	}
	return false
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
func (r *row) asStruct(sig, from *types.Signature, want, have []int) func(*edit.Edits) string {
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
	return func(e *edit.Edits) string {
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
