package load

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file handles an import of a package that the team's own modules should have, but lack. Such a
// package is usually generated and ignored by git. The go command takes it for one of another module:
// it advises go get, and under -mod=mod it sends the path to a proxy.

// absentMessage replaces the error of the go command.
const absentMessage = "the package is missing from its module; if it is generated, run the generator first"

// UnbuiltSource is the text of a Go file that no build includes.
const UnbuiltSource = "//go:build ignore\n\npackage absent\n"

// keepAbsentLocal keeps the go command from looking for absent packages in other modules. It adds a
// file to each in the overlay, which settles where the package belongs.
func (l *loader) keepAbsentLocal(model *repo.Model) {
	root := textfile.ModuleRoot(l.cfg.Dir)
	if root == "" || l.cfg.modFile == "" && !l.env.updatesModules() {
		return
	}
	var imports []string
	for _, input := range model.Inputs(root) {
		imports = append(imports, model.Module(input).Imports()...)
	}
	for name, text := range l.cfg.Overlay {
		if filepath.Ext(name) == ".go" {
			imports = append(imports, repo.ImportsOf(name, text)...)
		}
	}
	overlay := map[string][]byte{}
	for _, path := range slices.Compact(slices.Sorted(slices.Values(imports))) {
		// A path without a host is never looked up, and may be in the standard library.
		if host, _, _ := strings.Cut(path, "/"); !strings.Contains(host, ".") {
			continue
		}
		if dir := model.AbsentDir(root, path); dir != "" {
			overlay[filepath.Join(dir, "absent.go")] = []byte(UnbuiltSource)
		}
	}
	if len(overlay) > 0 {
		maps.Copy(overlay, l.cfg.Overlay)
		l.cfg.Overlay = overlay
	}
}

// markAbsent finds the absent packages among the imports, and gives them their error.
func (l *loader) markAbsent(model *repo.Model) {
	root := cmp.Or(textfile.ModuleRoot(l.cfg.Dir), l.cfg.Dir)
	for _, n := range l.nodes {
		if n.target || len(n.sources) > 0 || len(n.meta.Errors) == 0 || model.AbsentDir(root, n.meta.ID) == "" {
			continue
		}
		n.isAbsent, n.main, n.shared, n.bodies = true, false, false, false
		n.meta.Errors = []packages.Error{{Msg: absentMessage, Kind: packages.ListError}}
	}
}
