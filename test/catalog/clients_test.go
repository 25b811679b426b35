package catalog

import (
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

var identifier = regexp.MustCompile(`\w+`)

// checkClients checks the arguments and fields that clients name against the signature of
// each publish, and the other names against the declarations of the library.
func (s *suite) checkClients(c *catalog.Catalog) {
	declared := map[*catalog.Client][]string{}
	for _, e := range c.Entries() {
		pkg := s.pkgs[e.Symbol.Package]
		if e.Client == nil || pkg == nil {
			continue
		}
		declared[e.Client] = append(declared[e.Client], declaredNames(pkg)...)
		if fn, err := lookup(pkg, e.Symbol); err == nil {
			s.checkPublish(fn.Signature(), e)
		}
	}
	for client, names := range declared {
		used := slices.Concat(client.Create, client.Enable, client.Results, client.Flush, []string{client.AnyPartition})
		for _, rule := range client.Traits {
			used = append(used, rule.In, rule.Fix)
			for _, cond := range rule.When {
				used = append(used, cond.Option, cond.Value)
			}
		}
		for _, name := range identifier.FindAllString(strings.Join(used, " "), -1) {
			if token.IsExported(name) && !slices.Contains(names, name) {
				s.Errorf("%s: the library does not declare %s", client.Source, name)
			}
		}
	}
}

func (s *suite) checkPublish(sig *types.Signature, e catalog.Entry) {
	client := e.Client
	if max(client.Callback, client.QoS, client.KeyArg) >= sig.Params().Len() {
		s.Errorf("%s: %s has too few arguments", client.Source, e.Symbol)
		return
	}
	if client.Callback != catalog.NoArg {
		switch argument(sig, client.Callback).Underlying().(type) {
		case *types.Signature, *types.Chan:
		default:
			s.Errorf("%s: the callback of %s is neither a function nor a channel", client.Source, e.Symbol)
		}
	}
	var message, result types.Type
	if sig.Results().Len() > 0 {
		result = sig.Results().At(0).Type()
	}
	if message = result; e.Payload != catalog.NoArg { // otherwise it is sent on the result
		message = fieldType(argument(sig, e.Payload), client.Batch)
	}
	check := func(t types.Type, paths ...string) {
		for _, path := range paths {
			if path != "" && fieldType(t, path) == nil {
				s.Errorf("%s: %s: %v has no field %s", client.Source, e.Symbol, t, path)
			}
		}
	}
	check(result, client.Failures...)
	check(message, client.Key...)
	check(message, client.Partition, client.Reply)
}

// fieldType returns the type of the field at a dotted path in t or its elements, or nil.
func fieldType(t types.Type, path string) types.Type {
	if t == nil || path == "" {
		return t
	}
	if container, ok := t.Underlying().(interface{ Elem() types.Type }); ok {
		return fieldType(container.Elem(), path)
	}
	name, rest, _ := strings.Cut(path, ".")
	if field, _, _ := types.LookupFieldOrMethod(t, true, nil, name); field != nil {
		return fieldType(field.Type(), rest)
	}
	return nil
}

// declaredNames returns the names of the objects of pkg, with their fields and methods.
func declaredNames(pkg *types.Package) []string {
	names := pkg.Scope().Names()
	var addFields func(types.Type)
	addFields = func(t types.Type) {
		if s, ok := t.(*types.Struct); ok {
			for f := range s.Fields() {
				names = append(names, f.Name())
				addFields(f.Type())
			}
		}
	}
	for _, name := range pkg.Scope().Names() {
		t := pkg.Scope().Lookup(name).Type()
		addFields(t.Underlying())
		if !types.IsInterface(t) {
			t = types.NewPointer(t)
		}
		for m := range types.NewMethodSet(t).Methods() {
			names = append(names, m.Obj().Name())
		}
	}
	return names
}
