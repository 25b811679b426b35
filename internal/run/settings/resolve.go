package settings

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Resolve expands the short names in the user's file, and checks that its functions and types
// exist in what was loaded, so that a misspelt name doesn't silently mean nothing. Packages
// that the run didn't reach are left unchecked.
func (s *Settings) Resolve(own []*types.Package, loaded map[string]*types.Package) error {
	if s.Config == nil {
		return nil
	}
	if err := s.qualify(own, loaded); err != nil {
		return err
	}
	return s.CheckDeclared(loaded)
}

// CheckDeclared checks that the loaded packages declare the functions and types that the user's
// file names in them, and that each function fits its description.
func (s *Settings) CheckDeclared(loaded map[string]*types.Package) error {
	if s.Config == nil {
		return nil
	}
	var missing []catalog.NamedSymbol
	for _, n := range s.named() {
		if pkg := loaded[n.Symbol.Package]; pkg != nil && lookup(pkg, n.Symbol) == nil {
			missing = append(missing, n)
		}
	}
	errs := []error{missingError(missing, loaded)}
	for _, d := range s.Catalog.Declarations() {
		if fn := lookup(loaded[d.Symbol.Package], d.Symbol); fn != nil && d.Mismatch(fn) != "" {
			errs = append(errs, fmt.Errorf("%s: %s", d.Source, d.Mismatch(fn)))
		}
	}
	return errors.Join(errs...)
}

// Unread are the names in the user's file of packages that a run didn't reach, so
// that nobody knows whether they are right.
func (s *Settings) Unread(loaded map[string]*types.Package) []catalog.NamedSymbol {
	if s.Config == nil {
		return nil
	}
	list := slices.DeleteFunc(s.named(), func(n catalog.NamedSymbol) bool { return loaded[n.Symbol.Package] != nil })
	slices.SortStableFunc(list, func(a, b catalog.NamedSymbol) int { return CompareSources(a.Source, b.Source) })
	return list
}

// named are the functions and types that the user's file names.
func (s *Settings) named() []catalog.NamedSymbol {
	var list []catalog.NamedSymbol
	check := func(sym catalog.Symbol, source string) {
		// A line may name one twice, and a writer of the outbox is among the entries too.
		if n := (catalog.NamedSymbol{Symbol: sym, Source: source}); !slices.Contains(list, n) {
			list = append(list, n)
		}
	}
	ours := func(source string) bool { return strings.HasPrefix(source, s.Config.File+":") }
	for _, e := range s.Catalog.OwnEntries() {
		if ours(e.Source) {
			check(e.Symbol, e.Source)
		}
	}
	for _, d := range s.Catalog.Declarations() {
		check(d.Symbol, d.Source)
	}
	for _, a := range s.Catalog.Assumptions() {
		check(a.Symbol, a.Source)
	}
	for _, t := range s.Catalog.OwnTypes() {
		if ours(t.Source) {
			check(catalog.Symbol{Package: t.Package, Name: t.Name}, t.Source)
		}
	}
	for _, h := range s.Catalog.OwnHandlers() {
		if h.Interface != "" {
			check(catalog.Symbol{Package: h.Package, Type: h.Interface, Name: h.Method}, h.Source)
		}
		if dot := strings.LastIndexByte(h.Param, '.'); dot > 0 {
			check(catalog.Symbol{Package: h.Param[:dot], Name: h.Param[dot+1:]}, h.Source)
		}
	}
	for _, m := range s.Catalog.OwnMessageTypes() {
		for _, path := range append([]string{m.Version, m.Time}, m.ID...) {
			if field, _, _ := strings.Cut(path, "."); field != "" {
				check(catalog.Symbol{Package: m.Package, Type: m.Name, Name: field}, m.Source)
			}
		}
	}
	for _, p := range s.Catalog.Publishers() {
		check(p.Symbol, p.Source)
	}
	for _, f := range slices.Concat(s.Config.Outbox.Functions, s.Config.Inbox.Functions) {
		check(f.Symbol, f.Source)
	}
	return list
}

// missingError lists what doesn't exist, in the order of the file.
func missingError(list []catalog.NamedSymbol, loaded map[string]*types.Package) error {
	slices.SortFunc(list, func(a, b catalog.NamedSymbol) int { return CompareSources(a.Source, b.Source) })
	var errs []error
	for _, m := range list {
		errs = append(errs, fmt.Errorf("%s: there is no %s (%s)", m.Source, m.Symbol, hint(loaded[m.Symbol.Package], m.Symbol)))
	}
	return errors.Join(errs...)
}

// CompareSources orders two positions of the form file:line.
func CompareSources(a, b string) int {
	const digits = "0123456789"
	return cmp.Or(strings.Compare(strings.TrimRight(a, digits), strings.TrimRight(b, digits)), cmp.Compare(line(a), line(b)))
}

// line is the number at the end of file:line.
func line(source string) int {
	n, _ := strconv.Atoi(source[strings.LastIndexByte(source, ':')+1:])
	return n
}

// lookup returns a function, type or member of pkg, or nil if there is none or pkg is nil.
func lookup(pkg *types.Package, sym catalog.Symbol) types.Object {
	if pkg == nil {
		return nil
	}
	if sym.Type == "" {
		return pkg.Scope().Lookup(sym.Name)
	}
	obj, ok := pkg.Scope().Lookup(sym.Type).(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(obj.Type(), true, pkg, sym.Name)
	return member
}
