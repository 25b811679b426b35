// Package catalog holds the catalog to the libraries it speaks of: every symbol
// is looked up in the library's own source.
package catalog

import (
	"errors"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// suite checks what the catalog says against the loaded packages.
type suite struct {
	*testing.T
	pkgs       map[string]*types.Package
	unverified map[string]string
	// told are the packages that are known to be missing.
	told map[string]bool
	used map[string]bool
}

// TestLibraries checks every entry, type and handler against its library.
func TestLibraries(t *testing.T) {
	c, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	s := &suite{T: t, unverified: unverified(), told: map[string]bool{}, used: map[string]bool{}}
	var paths []string
	for _, path := range c.Packages() {
		if s.unverified[path] == "" {
			paths = append(paths, path)
		}
	}
	options, err := catalog.RetryOptions()
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range options {
		if path := o.Symbol.Package; path != "" && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	for _, o := range catalog.RankedOptions() {
		for _, path := range o.Packages {
			if s.unverified[path] == "" && !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	s.pkgs, err = loadTypes(librariesDir, paths)
	if err != nil {
		t.Error(err)
	}
	for _, e := range c.Entries() {
		s.check(e.Symbol.Package, e.Source, func(pkg *types.Package) error { return checkEntry(pkg, e) }, e.Symbol.String())
	}
	for _, ty := range c.Types() {
		s.check(ty.Package, ty.Source, func(pkg *types.Package) error { return checkType(pkg, ty.Name) }, ty.Package)
	}
	for _, h := range c.Handlers() {
		s.checkHandler(h)
	}
	s.checkMessages(c)
	s.checkFinalErrors(c)
	s.checkRetryOptions(options)
	s.checkRankedOptions()
	s.checkClients(c)
	s.checkMethods(c)
	s.checkLists(c)
}

// checkMessages checks that each message type, with its ID fields, exists in at
// least one package of its library.
func (s *suite) checkMessages(c *catalog.Catalog) {
	found := map[string]bool{}
	for _, m := range c.MessageTypes() {
		pkg := s.pkgs[m.Package]
		if pkg == nil {
			continue
		}
		obj := pkg.Scope().Lookup(m.Name)
		found[m.Source] = found[m.Source] || obj != nil
		if obj == nil {
			continue
		}
		s.used[m.Package] = true
		for _, name := range m.ID {
			if !hasPath(obj.Type(), name) {
				s.Errorf("%s: %s.%s has no field %s", m.Source, m.Package, m.Name, name)
			}
		}
	}
	for source, ok := range found {
		if !ok {
			s.Errorf("%s: no package of the library has this type", source)
		}
	}
}

// hasPath reports whether a path of exported fields and getters exists in t.
func hasPath(t types.Type, path string) bool {
	for name := range strings.SplitSeq(path, ".") {
		obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
		if obj == nil {
			return false
		}
		t = obj.Type()
		if getter, ok := t.(*types.Signature); ok && getter.Results().Len() > 0 {
			t = getter.Results().At(0).Type()
		}
	}
	return true
}

// checkFinalErrors checks that each error variable or constructor exists in some package of its library.
func (s *suite) checkFinalErrors(c *catalog.Catalog) {
	declared := map[[2]string]bool{} // by source and name
	for _, path := range c.Packages() {
		for _, e := range c.FinalErrors(path) {
			if pkg := s.pkgs[path]; pkg != nil && pkg.Scope().Lookup(e.Symbol.Name) != nil {
				declared[[2]string{e.Source, e.Symbol.Name}] = true
			}
		}
	}
	for _, path := range c.Packages() {
		for _, e := range c.FinalErrors(path) {
			s.check(path, e.Source, func(*types.Package) error {
				if !declared[[2]string{e.Source, e.Symbol.Name}] {
					return errors.New("not declared")
				}
				return nil
			}, e.Symbol.String())
		}
	}
}

// onlyInOlder returns the symbols that the current release of their library lacks, each with a module that requires an older one.
func onlyInOlder() map[string]string {
	return map[string]string{
		"github.com/wagslane/go-rabbitmq.Consumer.StartConsuming":  "testdata/older/rabbitmq0.10",
		"github.com/wagslane/go-rabbitmq.NewConsumer@old":          "testdata/older/rabbitmq0.12",
		"github.com/wagslane/go-rabbitmq.WithConsumeOptionsQuorum": "testdata/older/rabbitmq0.10",
	}
}

// check runs one check on a package, and tells once of one that is missing.
func (s *suite) check(path, source string, check func(*types.Package) error, what string) {
	s.used[path] = true
	pkg := s.pkgs[path]
	if module := onlyInOlder()[what]; module != "" {
		older, err := loadTypes(module, []string{path})
		if err != nil {
			s.Error(err)
		}
		pkg = older[path]
	}
	if pkg == nil {
		if s.unverified[path] == "" && !s.told[path] {
			s.Errorf("%s: package %s was not loaded", source, path)
		}
		s.told[path] = true
		return
	}
	if err := check(pkg); err != nil {
		s.Errorf("%s: %s: %v", source, what, err)
	}
}

func (s *suite) checkHandler(h catalog.HandlerType) {
	if h.Package != "" {
		s.check(h.Package, h.Source, func(pkg *types.Package) error { return checkHandler(pkg, h) }, h.Package)
	}
	if dot := strings.LastIndex(h.Param, "."); dot >= 0 {
		path, name := h.Param[:dot], h.Param[dot+1:]
		s.check(path, h.Source, func(pkg *types.Package) error { return checkType(pkg, name) }, path)
	}
}

// checkLists tells of packages that nothing is said of and of exceptions that
// nothing needs.
func (s *suite) checkLists(c *catalog.Catalog) {
	listed := map[string]bool{}
	for _, path := range c.Packages() {
		listed[path] = true
		if !s.used[path] {
			s.Errorf("nothing is said of package %s", path)
		}
	}
	for path := range s.unverified {
		if !listed[path] {
			s.Errorf("unverified: no library lists %s", path)
		}
	}
}

func checkType(pkg *types.Package, name string) error {
	_, err := lookupType(pkg, name)
	return err
}
