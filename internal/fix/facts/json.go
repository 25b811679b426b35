package facts

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// LossInJSON says why encoding/json may not restore a value of type t, as far as its publisher can
// tell, or returns "". name is that of the value.
func LossInJSON(publish *edit.Site, name string, t types.Type) string {
	return lossInJSON(publish, name, t, nil)
}

// lossInJSON also takes the types that contain t.
func lossInJSON(publish *edit.Site, name string, t types.Type, outer []types.Type) string {
	if loss, hasMethods := lossInMethods(publish, t); hasMethods {
		if loss == "" {
			return ""
		}
		return name + loss
	}
	if slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }) {
		return name + " may hold a cycle"
	}
	outer = append(slices.Clip(outer), t)
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case u.Info()&(types.IsBoolean|types.IsInteger) != 0:
			return ""
		case u.Info()&types.IsFloat != 0 && !SuitsJSON(publish):
			return name + " may be NaN, which JSON refuses"
		case u.Info()&types.IsString != 0 && !SuitsJSON(publish):
			return name + " may not be valid UTF-8, and JSON would change it"
		case u.Info()&(types.IsFloat|types.IsString) != 0:
			return ""
		}
	case *types.Map:
		if !ssax.IsString(u.Key()) {
			return name + " is a map whose keys are not strings"
		}
		return cmp.Or(lossInJSON(publish, "a key of "+name, u.Key(), outer), lossInJSON(publish, name+"[...]", u.Elem(), outer))
	case *types.Chan:
	case interface{ Elem() types.Type }:
		return lossInJSON(publish, name, u.Elem(), outer)
	case *types.Interface:
		return name + " is an interface, whose type JSON does not keep"
	case *types.Struct:
		if field := fieldWithoutKey(u, map[string]bool{}); field != nil {
			return "JSON leaves out the field " + field.Name() + " of " + name
		}
		for i := range u.NumFields() {
			field := name + "." + u.Field(i).Name()
			if strings.Contains(u.Tag(i), ",omitempty") && seesEmpty(publish, u.Field(i)) {
				return field + " would be nil if it is empty"
			}
			if loss := lossInJSON(publish, field, u.Field(i).Type(), outer); loss != "" {
				return loss
			}
		}
		return ""
	}
	return name + " has a type that JSON cannot encode"
}

// SuitsJSON reports whether the publisher makes JSON of its message too, so that it could not send what
// JSON refuses or replaces. That is assumed of one that is not in sight.
func SuitsJSON(publish *edit.Site) bool {
	return sendsJSON(publish) || len(PublisherCode(publish))+len(LibraryPublishes(publish)) == 0
}

// lossInMethods reports whether t encodes itself. If that may lose something, loss completes a sentence about the value.
func lossInMethods(publish *edit.Site, t types.Type) (loss string, hasMethods bool) {
	for _, form := range []string{"JSON", "Text"} {
		if !ssax.HasMember(t, "Marshal"+form) && !ssax.HasMember(t, "Unmarshal"+form) {
			continue
		}
		switch marshal := types.NewMethodSet(t).Lookup(nil, "Marshal"+form); {
		case marshal == nil, !ssax.HasMember(t, "Unmarshal"+form), types.IsInterface(t):
			loss = " is not decoded in the way that it is encoded"
		case len(marshal.Index()) > 1:
			loss = " is encoded by the method of an embedded field, which drops the others"
		case edit.IsTime(ssax.ElementType(t)) && seesZone(publish):
			loss = " would lose its time zone, which the publisher uses"
		case form == "JSON" && types.AssignableTo(t, types.NewSlice(types.Typ[types.Byte])) && !sendsJSON(publish):
			loss = " is raw JSON, which would be reformatted"
		case publish.Module.Declares(marshal.Obj()):
			loss = " has its own Marshal" + form + ", which may hide or round something"
		}
		return loss, true
	}
	return "", false
}

// fieldWithoutKey returns a field of s, or of a struct that it embeds, that has no key of its own, or nil.
func fieldWithoutKey(s *types.Struct, keys map[string]bool) *types.Var {
	for i := range s.NumFields() {
		field := s.Field(i)
		tag, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		key := cmp.Or(tag, field.Name())
		if !field.Exported() || tag == "-" || keys[key] {
			return field
		}
		keys[key] = true
		if inner := ssax.StructOf(field.Type()); field.Embedded() && tag == "" && inner != nil {
			if hidden := fieldWithoutKey(inner, keys); hidden != nil {
				return hidden
			}
		}
	}
	return nil
}

// seesZone reports whether a publisher may use the zone of a time, of which JSON keeps only the offset.
func seesZone(publish *edit.Site) bool {
	return slices.ContainsFunc(PublisherCode(publish), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			layout, _ := FirstText(fn.Package, call)
			return fn.Is(call, "time", "Time", "Location", "Zone", "String", "AddDate") || strings.Contains(layout, "MST")
		})
	})
}

// seesEmpty reports whether a publisher may tell an empty slice or map in field from a nil one.
func seesEmpty(publish *edit.Site, field *types.Var) bool {
	_, isSlice := field.Type().Underlying().(*types.Slice)
	return (isSlice || ssax.IsMap(field.Type())) && slices.ContainsFunc(PublisherCode(publish), func(fn *edit.Func) bool {
		return fn.UsesVar(fn.Node, func(v *types.Var) bool { return v == field })
	})
}

// DecodesOffline reports whether the call of s, and the methods with which its operands decode themselves, depend
// on nothing but their input. Its failure is then the same at each attempt.
func DecodesOffline(s *edit.Site) bool {
	isInput := func(x ast.Expr) bool { return !edit.Is[*ast.UnaryExpr](x) && s.Info.Types[x].Value == nil }
	fillsOperand := StaticCallee(s.Package, s.Call) == nil && edit.IsError(s.Info.TypeOf(s.Call)) // as proto.Unmarshal does
	if !fillsOperand && slicex.Count(s.Call.Args, isInput) > 1 {
		return false // the other may be a key or a schema
	}
	input := edit.ReceiverOf(s.Call) // a decoder holds it
	if i := slices.IndexFunc(s.Call.Args, isInput); i >= 0 {
		input = s.Call.Args[i]
	}
	if !isAsReceived(s, input) {
		return false
	}
	code, operands := Below(s.File, s.Call), newMemory()
	for _, fn := range code {
		for _, v := range fn.VarsIn(fn.Node) {
			operands.addVar(v)
			operands.addContents(v.Type())
		}
	}
	for v := range operands.Vars {
		for method := range types.NewMethodSet(types.NewPointer(ssax.ElementType(v.Type()))).Methods() {
			if !strings.HasPrefix(method.Obj().Name(), "Unmarshal") {
				continue
			}
			if fn := s.Module.FuncAt(s.Fset.Position(method.Obj().Pos())); fn != nil {
				code = append(code, Below(fn.File, fn.Node)...)
			}
		}
	}
	return !slices.ContainsFunc(code, func(fn *edit.Func) bool {
		isOperand := func(call *ast.CallExpr) bool { return call != s.Call && fn.Node == s.Call && len(call.Args) == 0 } // as in msg.Data()
		// A registry of schemas or keys may be filled later.
		isState := func(v *types.Var) bool {
			isDecoder := v.Kind() == types.RecvVar && fn.Node != s.Call && !fillsReceiver(fn.Enclosing(fn.Node).Signature())
			return isDecoder || v.Kind() == types.PackageVar && fn.Module.Declares(v) && !edit.IsError(v.Type())
		}
		return fn.UsesVar(fn.Node, isState) || edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			isRead := StaticCallee(fn.Package, call) != nil
			return !isRead && (ssax.IsNondeterministic(typeutil.StaticCallee(fn.Info, call)) || !isQuietCall(fn.File, call) && !isOperand(call))
		})
	})
}

// fillsReceiver reports whether a method has the signature of UnmarshalJSON.
func fillsReceiver(sig *types.Signature) bool {
	return sig.Params().Len() == 1 && sig.Results().Len() == 1
}

// isAsReceived reports whether x is a part of one value that the function of s was given or has received,
// at most converted or wrapped in a reader.
func isAsReceived(s *edit.Site, x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.SelectorExpr:
		return isAsReceived(s, x.X)
	case *ast.CallExpr:
		if len(x.Args) == 0 {
			return StaticCallee(s.Package, x) == nil && isAsReceived(s, x.Fun)
		}
		return len(x.Args) == 1 && StaticCallee(s.Package, x) == nil && isQuietCall(s.File, x) && isAsReceived(s, x.Args[0])
	}
	v := s.Var(x)
	if v == nil || v.Kind() == types.PackageVar {
		return false
	}
	values := Assignments(s.Module, v)
	return Of(s.Package).Class(v.Type()) == catalog.Message || len(values) == 0 || len(values) == 1 && isAsReceived(s, values[0].Expr)
}
