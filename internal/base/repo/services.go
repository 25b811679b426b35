package repo

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// This file finds the services inside one module, and says whose a file is.

// ServicesIn returns the sorted directories of the services in the module at root, given those of
// its main packages. A service's directory is that of its main package, or the one above cmd:
//
//	services/orders/main.go
//	services/billing/cmd/api/main.go
//	services/billing/cmd/worker/main.go
//
// The result is nil if the module is a single service, as it is with cmd/api and cmd/worker in its root.
func ServicesIn(root string, mains []string) []string {
	var dirs []string
	for _, dir := range mains {
		below, err := filepath.Rel(root, dir)
		if err != nil {
			continue
		}
		above, _, _ := strings.Cut("/"+filepath.ToSlash(below)+"/", "/cmd/")
		dirs = append(dirs, filepath.Join(root, above))
	}
	slices.Sort(dirs)
	var services []string
	for _, dir := range dirs {
		if Holder(services, dir) == "" { // a program inside a service is a part of it
			services = append(services, dir)
		}
	}
	if len(services) < 2 {
		return nil
	}
	return services
}

// Holder returns the innermost of dirs that contains name, or "".
func Holder(dirs []string, name string) (holder string) {
	for _, dir := range dirs {
		if len(dir) > len(holder) && relpath.Within(dir, name) {
			holder = dir
		}
	}
	return holder
}

// A Scope places the code of one analysis in its repository. All fields hold directories.
type Scope struct {
	// Home is the analyzed module, or one of its Services if only that is reported on.
	// If it is "", all files count as its own.
	Home string
	// Services are those inside the module, and Shared the other modules whose code it runs.
	Services, Shared []string
}

// A Relation says whose a file is, seen from a [Scope].
type Relation uint8

// The relations, from the nearest on.
const (
	Own      Relation = iota
	Common            // of no module, or of one that encloses the home
	Neighbor          // of a shared module, or of another service in the same module
	Foreign           // of any other module
)

// Relation returns the relation of a file. isModule tells the roots of modules, which may be those
// of another revision.
func (s Scope) Relation(file string, isModule func(dir string) bool) Relation {
	if s.Home == "" {
		return Own
	}
	for dir := filepath.Dir(file); ; dir = filepath.Dir(dir) {
		switch {
		case dir == s.Home:
			return Own
		case relpath.Within(dir, s.Home), dir == filepath.Dir(dir):
			return Common
		case slices.Contains(s.Shared, dir), slices.Contains(s.Services, dir) && !relpath.Within(s.Home, dir):
			return Neighbor
		case isModule(dir):
			return Foreign
		}
	}
}
