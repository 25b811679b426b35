package catalog

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// A versionIndex maps an import path to the closest listed major version of the
// same package. An unlisted version is assumed to behave like its predecessor.
type versionIndex struct {
	listed   map[string][]majorVersion // by import path without its version
	resolved memo.Map[string, string]
}

type majorVersion struct {
	major int
	path  string
}

// olderForm ends the name of a second entry for a function, which an older release of the same major version declares
// with a further function among its parameters.
const olderForm = "@old"

// OlderForm returns the symbol of such an entry for s.
func (s Symbol) OlderForm() Symbol {
	s.Name += olderForm
	return s
}

// IsOlderForm reports whether s is the symbol of such an entry.
func (s Symbol) IsOlderForm() bool { return strings.HasSuffix(s.Name, olderForm) }

// Unversioned returns s without the major version in its import path.
func (s Symbol) Unversioned() Symbol {
	if strings.Contains(s.Package, "/v") { // much cheaper than the search
		s.Package, _ = splitMajor(s.Package)
	}
	return s
}

// HasInAnyVersion reports whether l has the qualified name of a function, apart from the major version of its package.
func (l List) HasInAnyVersion(name string) bool {
	dot := strings.LastIndexByte(name, '.')
	return dot > 0 && l.Has(Symbol{Package: name[:dot], Name: name[dot+1:]}.Unversioned().String())
}

// splitMajor removes the major version from an import path. A path without one is
// version 1.
func splitMajor(path string) (unversioned string, major int) {
	const maxDigits = 4
	for i := 1; i < len(path); i++ {
		if path[i] != 'v' || path[i-1] != '/' && path[i-1] != '.' {
			continue
		}
		digits, _, _ := strings.Cut(path[i+1:], "/")
		if digits != "" && len(digits) <= maxDigits && strings.Trim(digits, "0123456789") == "" {
			major, _ = strconv.Atoi(digits)
			return path[:i-1] + path[i+1+len(digits):], major
		}
	}
	return path, 1
}

func (x *versionIndex) add(path string) {
	if x.listed == nil {
		x.listed = map[string][]majorVersion{}
	}
	key, major := splitMajor(path)
	x.listed[key] = append(x.listed[key], majorVersion{major, path})
}

// closest returns the newest listed version of path that is not newer than path
// itself. If there is none, it returns path.
func (x *versionIndex) closest(path string) string { return memo.Get(&x.resolved, path, x.search) }

func (x *versionIndex) search(path string) string {
	key, major := splitMajor(path)
	best := majorVersion{-1, path}
	for _, v := range x.listed[key] {
		if v.path == path || best.major < v.major && v.major < major {
			best = v
		}
	}
	return best.path
}

// HandlersOf returns the handler types that a program with the given packages can
// have, the user's first.
func (c *Catalog) HandlersOf(importPaths []string) []HandlerType {
	imported := map[string][]string{} // by listed package
	for _, path := range slices.Compact(slices.Sorted(slices.Values(importPaths))) {
		listed, _ := c.shelf.of(path)
		imported[listed] = append(imported[listed], path)
	}
	out := slices.Clone(c.own.handlers)
	for _, v := range c.shelf.volumes {
		if !slices.ContainsFunc(v.packages, func(pkg string) bool { return len(imported[pkg]) > 0 }) {
			continue
		}
		for _, h := range v.book().handlers {
			out = append(out, h)
			for _, listed := range v.packages {
				for _, path := range imported[listed] {
					if newer := h.inVersion(listed, path); newer != h {
						out = append(out, newer)
					}
				}
			}
		}
	}
	return out
}

// inVersion returns h with its references to package listed replaced by path.
func (h HandlerType) inVersion(listed, path string) HandlerType {
	if h.Package == listed {
		h.Package = path
	}
	if name, ok := strings.CutPrefix(h.Param, listed+"."); ok {
		h.Param = path + "." + name
	}
	return h
}
