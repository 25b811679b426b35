// Package editable prepares a loaded module for the fixes.
package editable

import (
	"go/types"
	"os"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// Packages returns the packages that fixes may edit: the well-typed, non-test targets of the main module.
// inbox holds the module's inbox functions, and overlay the files whose text is not that on disk.
func Packages(res *load.Result, program *engine.Result, inbox []*types.Func, overlay map[string][]byte) []*edit.Package {
	read := func(name string) ([]byte, error) {
		if text, ok := overlay[name]; ok {
			return text, nil
		}
		return os.ReadFile(name)
	}
	known := func(path string) *types.Package {
		if res.Partial[path] {
			return nil
		}
		return res.Types[path]
	}
	var out []*edit.Package
	module := &edit.Module{Complete: true, Siblings: siblings(res)}
	facts.Attach(module, program)
	for _, p := range res.Packages {
		if !p.Main || p.ForTest != "" {
			continue
		}
		if p.Types == nil || p.Info == nil || len(p.Broken) > 0 {
			module.Complete = false
			continue
		}
		pkg := &edit.Package{Fset: res.Fset, Files: p.Files, Types: p.Types, Info: p.Info, Read: read, Known: known, Inbox: inbox, Module: module}
		module.Packages = append(module.Packages, pkg)
		if p.Target {
			out = append(out, pkg)
		}
	}
	beside := edit.ByFile(out)
	for _, p := range out {
		p.Beside = beside
	}
	return out
}

// siblings returns the analyzed packages that belong to other modules of the project.
func siblings(res *load.Result) (packages []*edit.Package) {
	for _, p := range res.Packages {
		if p.Info != nil && p.Sibling && p.ForTest == "" {
			packages = append(packages, &edit.Package{Fset: res.Fset, Files: p.Files, Types: p.Types, Info: p.Info, Read: os.ReadFile})
		}
	}
	return packages
}
