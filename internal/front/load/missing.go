package load

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"
)

// This file traces type errors to a missing dependency. Without it, each import of its packages
// fails, and so may any use of a type that mentions them, also in other packages. Like go build,
// it takes every type error above a missing package for a consequence.

// findMissing sets n.missing. It must have run for the packages below.
func (n *node) findMissing() {
	for _, dep := range n.sortedDeps() {
		if n.missing == "" {
			n.missing = cmp.Or(n.moduleIfMissing(dep), dep.missing)
		}
	}
}

var (
	failedImport  = regexp.MustCompile(`^could not import (\S+) `)
	moduleVersion = regexp.MustCompile(`([\w./~-]+)@v\d`)
)

// missingFor returns the module or package whose absence explains a type error of n, or "".
func (n *node) missingFor(e Error) string {
	if m := failedImport.FindStringSubmatch(e.Message); m != nil {
		return n.moduleIfMissing(n.imports[m[1]])
	}
	return n.missing
}

// moduleIfMissing returns what must be added for n to import dep, or "" if dep is there.
func (n *node) moduleIfMissing(dep *node) string {
	if dep == nil || len(dep.sources) > 0 || len(dep.meta.Errors) == 0 {
		return ""
	}
	path := dep.meta.ID
	if dep.isAbsent {
		return path
	}
	if m := moduleVersion.FindStringSubmatch(dep.meta.Errors[0].Msg); m != nil {
		return m[1] // it may be another module, which keeps the go command from finding any
	}
	if dep.meta.Dir != "" { // build constraints exclude its files
		return path
	}
	const hostOwnerName = 3
	parts := strings.Split(path, "/")
	return cmp.Or(n.requiredModule(path), strings.Join(parts[:min(len(parts), hostOwnerName)], "/"))
}

// explain sets the remedy of e, an error of n. It adds the cause to the message if that hides it.
func (l *loader) explain(n *node, e Error) Error {
	missing := l.byID[e.Missing]
	switch file := l.cgoCause(n, e); {
	case file != "":
		e.Message += "; CGO_ENABLED=0 leaves out " + filepath.Base(file) + ", which needs cgo"
		e.Remedy = "set CGO_ENABLED=1 for this run"
	case e.Missing == "":
		e.Remedy = "correct its errors or generate the code that it lacks"
	case missing != nil && missing.isAbsent:
		e.Remedy = "generate " + e.Missing + " before this run"
	case missing != nil && missing.meta.Dir != "":
		e.Remedy = "pass the build tags that " + e.Missing + " needs"
	default:
		e.Remedy = "give this run access to " + e.Missing
	}
	return e
}

// requiredModule returns the module in the go.mod of n that should provide a package, or "".
func (n *node) requiredModule(path string) (longest string) {
	if n.meta.Module == nil {
		return ""
	}
	data, _ := os.ReadFile(n.meta.Module.GoMod) // without it, no module is required
	file, err := modfile.ParseLax(n.meta.Module.GoMod, data, nil)
	if err != nil {
		return ""
	}
	for _, r := range file.Require {
		if strings.HasPrefix(path+"/", r.Mod.Path+"/") && len(r.Mod.Path) > len(longest) {
			longest = r.Mod.Path
		}
	}
	return longest
}
