package load

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// This file caches the packages that the go command lists. An edit below the imports of a file
// does not change them; cache_inputs.go says what does.

// A listing is the cached form of a package graph that has no errors.
type listing struct {
	Roots    []int           // indexes in Packages
	Packages []listedPackage // dependencies first
}

// A listedPackage has the fields of a [packages.Package] that the loader reads.
type listedPackage struct {
	ID, Name, PkgPath, Dir string
	GoFiles, IgnoredFiles  []string       // relative to Dir
	Imports                map[string]int // indexes in listing.Packages
	Module                 *packages.Module
	ModuleSum              string
}

// listPackages returns the packages that the patterns match, with their dependencies.
func (l *loader) listPackages(ctx context.Context, patterns []string) ([]*packages.Package, error) {
	inputs := l.readListInputs(patterns)
	if inputs == nil {
		return l.runList(ctx, patterns)
	}
	if roots := l.restore(cache.Get[listing](l.cfg.Cache, inputs.key)); roots != nil {
		return roots, nil
	}
	roots, err := l.runList(ctx, patterns)
	if err != nil || !inputs.determine(roots, patterns) {
		return roots, err
	}
	if saved := l.newListing(roots); l.cfg.journal.isUndisturbed() {
		cache.Put(l.cfg.Cache, inputs.key, saved)
	}
	return roots, nil
}

func (l *loader) newListing(roots []*packages.Package) *listing {
	saved, index := new(listing), map[*packages.Package]int{}
	for p := range packages.Postorder(roots) {
		listed := listedPackage{
			ID: p.ID, Name: p.Name, PkgPath: p.PkgPath, Dir: p.Dir, Module: p.Module, ModuleSum: l.moduleSum(p.Module),
			GoFiles: trimDir(p.Dir, p.GoFiles), IgnoredFiles: trimDir(p.Dir, p.IgnoredFiles), Imports: map[string]int{},
		}
		for path, dep := range p.Imports {
			listed.Imports[path] = index[dep]
		}
		index[p] = len(saved.Packages)
		saved.Packages = append(saved.Packages, listed)
	}
	for _, p := range roots {
		saved.Roots = append(saved.Roots, index[p])
	}
	return saved
}

// restore returns the roots of the graph. It returns nil if saved is nil, or if the module cache
// no longer has a package as it was listed, so that the go command must download or unpack it.
func (l *loader) restore(saved *listing) (roots []*packages.Package) {
	if saved == nil {
		return nil
	}
	all := make([]*packages.Package, len(saved.Packages))
	var sums memo.Map[string, string] // not those of l, since the go command may still mend a module
	for i, p := range saved.Packages {
		if _, err := os.Stat(p.Dir); err != nil || p.Module != nil && memo.Get(&sums, p.Module.Dir, l.env.readModuleSum) != p.ModuleSum {
			return nil
		}
		all[i] = &packages.Package{
			ID: p.ID, Name: p.Name, PkgPath: p.PkgPath, Dir: p.Dir, Module: p.Module,
			GoFiles: addDir(p.Dir, p.GoFiles), IgnoredFiles: addDir(p.Dir, p.IgnoredFiles), Imports: map[string]*packages.Package{},
		}
		for path, dep := range p.Imports {
			all[i].Imports[path] = all[dep]
		}
	}
	for _, i := range saved.Roots {
		roots = append(roots, all[i])
	}
	return roots
}

func trimDir(dir string, files []string) (names []string) {
	for _, file := range files {
		names = append(names, strings.TrimPrefix(file, dir+string(filepath.Separator)))
	}
	return names
}

func addDir(dir string, names []string) (files []string) {
	for _, name := range names {
		if !filepath.IsAbs(name) {
			name = dir + string(filepath.Separator) + name
		}
		files = append(files, name)
	}
	return files
}
