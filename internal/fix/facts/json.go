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

// SurvivesJSON reports whether encoding/json restores the values of t, as far as a publisher can tell.
func SurvivesJSON(publish *edit.Site, t types.Type) bool { return survivesJSON(publish, t, nil) }

// survivesJSON also takes the types that contain t.
func survivesJSON(publish *edit.Site, t types.Type, outer []types.Type) bool {
	for _, form := range []string{"JSON", "Text"} {
		if !ssax.HasMember(t, "Marshal"+form) && !ssax.HasMember(t, "Unmarshal"+form) {
			continue
		}
		switch marshal := types.NewMethodSet(t).Lookup(nil, "Marshal"+form); {
		case marshal == nil, !ssax.HasMember(t, "Unmarshal"+form), types.IsInterface(t): // the two directions differ
			return false
		case len(marshal.Index()) > 1: // the method of an embedded field drops the others
			return false
		case edit.IsTime(ssax.ElementType(t)):
			return !seesZone(publish)
		case form == "JSON" && types.AssignableTo(t, types.NewSlice(types.Typ[types.Byte])) && !sendsJSON(publish): // a json.RawMessage is reformatted
			return false
		default: // the module's own method may hide or round something
			return !publish.Module.Declares(marshal.Obj())
		}
	}
	if slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }) {
		return false // it may hold a cycle
	}
	outer = append(slices.Clip(outer), t)
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if u.Info()&types.IsFloat != 0 { // JSON refuses NaN and infinity, which another encoding may send
			return sendsJSON(publish) || len(publisherCode(publish))+len(libraryPublishes(publish)) == 0
		}
		return u.Info()&(types.IsBoolean|types.IsInteger|types.IsString) != 0
	case *types.Map:
		return ssax.IsString(u.Key()) && survivesJSON(publish, u.Key(), outer) && survivesJSON(publish, u.Elem(), outer)
	case *types.Chan:
	case interface{ Elem() types.Type }:
		return survivesJSON(publish, u.Elem(), outer)
	case *types.Struct:
		for i := range u.NumFields() {
			if !survivesJSON(publish, u.Field(i).Type(), outer) || strings.Contains(u.Tag(i), ",omitempty") && seesEmpty(publish, u.Field(i)) {
				return false
			}
		}
		return hasDistinctKeys(u, map[string]bool{})
	}
	return false
}

// hasDistinctKeys reports whether each field of s, and of the structs that it embeds, has a key of its own.
func hasDistinctKeys(s *types.Struct, keys map[string]bool) bool {
	for i := range s.NumFields() {
		field := s.Field(i)
		tag, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		key := cmp.Or(tag, field.Name())
		if !field.Exported() || tag == "-" || keys[key] {
			return false
		}
		keys[key] = true
		if inner := ssax.StructOf(field.Type()); field.Embedded() && tag == "" && inner != nil && !hasDistinctKeys(inner, keys) {
			return false
		}
	}
	return true
}

// seesZone reports whether a publisher may use the zone of a time, of which JSON keeps only the offset.
func seesZone(publish *edit.Site) bool {
	return slices.ContainsFunc(publisherCode(publish), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			layout, _ := FirstText(fn.Package, call)
			return fn.Is(call, "time", "Time", "Location", "Zone", "String", "AddDate") || strings.Contains(layout, "MST")
		})
	})
}

// seesEmpty reports whether a publisher may tell an empty slice or map in field from a nil one.
func seesEmpty(publish *edit.Site, field *types.Var) bool {
	_, isSlice := field.Type().Underlying().(*types.Slice)
	return (isSlice || ssax.IsMap(field.Type())) && slices.ContainsFunc(publisherCode(publish), func(fn *edit.Func) bool {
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
