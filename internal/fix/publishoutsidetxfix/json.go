package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file decides whether the arguments of a publish survive being stored as JSON.

// lossInJSON says why encoding/json may not restore a value of type t, as far as its publisher can
// tell, or returns "". name is that of the value.
func lossInJSON(publish *edit.Site, name string, t types.Type) string {
	return lossWithin(publish, name, t, nil)
}

// lossWithin also takes the types that contain t.
func lossWithin(publish *edit.Site, name string, t types.Type, outer []types.Type) string {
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
		case u.Info()&types.IsFloat != 0 && !suitsJSON(publish):
			return name + " may be NaN, which JSON refuses"
		case u.Info()&types.IsString != 0 && !suitsJSON(publish):
			return name + " may not be valid UTF-8, and JSON would change it"
		case u.Info()&(types.IsFloat|types.IsString) != 0:
			return ""
		}
	case *types.Map:
		if !ssax.IsString(u.Key()) {
			return name + " is a map whose keys are not strings"
		}
		return cmp.Or(lossWithin(publish, "a key of "+name, u.Key(), outer), lossWithin(publish, name+"[...]", u.Elem(), outer))
	case *types.Chan:
	case interface{ Elem() types.Type }:
		return lossWithin(publish, name, u.Elem(), outer)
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
			if loss := lossWithin(publish, field, u.Field(i).Type(), outer); loss != "" {
				return loss
			}
		}
		return ""
	}
	return name + " has a type that JSON cannot encode"
}

// suitsJSON reports whether the publisher makes JSON of its message too, so that it could not send what
// JSON refuses or replaces. That is assumed of one that is not in sight.
func suitsJSON(publish *edit.Site) bool {
	return sendsJSON(publish) || len(facts.PublisherCode(publish))+len(facts.LibraryPublishes(publish)) == 0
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
	return slices.ContainsFunc(facts.PublisherCode(publish), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			layout, _ := facts.FirstText(fn.Package, call)
			return fn.Is(call, "time", "Time", "Location", "Zone", "String", "AddDate") || strings.Contains(layout, "MST")
		})
	})
}

// seesEmpty reports whether a publisher may tell an empty slice or map in field from a nil one.
func seesEmpty(publish *edit.Site, field *types.Var) bool {
	_, isSlice := field.Type().Underlying().(*types.Slice)
	return (isSlice || ssax.IsMap(field.Type())) && slices.ContainsFunc(facts.PublisherCode(publish), func(fn *edit.Func) bool {
		return fn.UsesVar(fn.Node, func(v *types.Var) bool { return v == field })
	})
}

// onlyMarshals reports whether the publisher of s turns what it is given into JSON, and does not otherwise look at it.
func onlyMarshals(s *edit.Site) bool {
	for _, fn := range facts.PublisherCode(s) {
		isRaw := func(x ast.Expr) bool {
			return fn.Var(x) != nil && types.Identical(fn.Var(x).Type().Underlying(), types.NewInterfaceType(nil, nil))
		}
		inspects := func(call *ast.CallExpr) bool {
			callee, _ := typeutil.Callee(fn.Info, call).(*types.Func)
			switch {
			case !slices.ContainsFunc(call.Args, isRaw), encodesJSON(callee), callee != nil && fn.Module.Declares(callee):
				return false
			case callee != nil && facts.Encodes(callee) && edit.IsError(fn.Info.TypeOf(call)) && callee.Signature().Recv() == nil: // it makes an error
				return false
			}
			list, i := fn.Enclosing(call).Block()
			return list == nil || !fn.Tells(list[i])
		}
		if edit.Contains(fn.Node, inspects) || edit.Contains(fn.Node, func(*ast.TypeAssertExpr) bool { return true }) {
			return false
		}
	}
	return sendsJSON(s)
}

// sendsJSON reports whether the publisher of s calls an encoder of JSON.
func sendsJSON(s *edit.Site) bool {
	return slices.ContainsFunc(facts.PublisherCode(s), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool { return encodesJSON(typeutil.StaticCallee(fn.Info, call)) })
	})
}

func encodesJSON(fn *types.Func) bool {
	return fn != nil && facts.Encodes(fn) && fn.Pkg().Name() == "json"
}
