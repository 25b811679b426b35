package settings

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A pathPattern is a pattern in the section paths.
type pathPattern struct {
	catalog.Named
	relpath.Pattern
}

// A disabledPath is a pattern of paths.disable, with its rule or rule/category.
type disabledPath struct {
	rule string
	path pathPattern
}

// applyPaths validates and stores the section paths.
func (s *Settings) applyPaths(cfg *catalog.Config) error {
	for _, e := range cfg.Exclude {
		s.exclude = append(s.exclude, pathPattern{e, relpath.NewPattern(e.Name)})
	}
	patterns := slices.Concat(cfg.Exclude, cfg.Schema)
	for _, d := range cfg.Disabled {
		rule, _ := cutWildcard(d.Rule.Name)
		if err := CheckName(s.all, rule); err != nil {
			return fmt.Errorf("%s: %w", d.Rule.Source, err)
		}
		for _, e := range d.Paths {
			s.disabled = append(s.disabled, disabledPath{rule, pathPattern{e, relpath.NewPattern(e.Name)}})
		}
		patterns = append(patterns, d.Paths...)
	}
	for _, e := range patterns {
		if _, err := path.Match(e.Name, ""); err != nil {
			return fmt.Errorf("%s: malformed path pattern %q (known: *, ? and [a-z] in a name, ** for any folders)", e.Source, e.Name)
		}
	}
	return nil
}

// Disables reports whether paths.disable covers the place of f, or the helper that is at fault.
func (s *Settings) Disables(f *finding.Finding) bool {
	isOff := func(file string) bool { return s.isOffIn(file, f.Name()) || s.isOffIn(file, f.FormerName()) }
	return isOff(f.Pos.Filename) || f.InHelper != nil && isOff(f.InHelper.Pos.Filename)
}

// isOffIn reports whether paths.disable turns off a rule or rule/category in a file.
func (s *Settings) isOffIn(file, name string) bool {
	return slices.ContainsFunc(s.disabled, func(d disabledPath) bool {
		return (d.rule == name || d.rule == ruleOf(name)) && d.path.Matches(file, s.root, s.moduleOf(file))
	})
}

// Seal makes the patterns of s relative to root alone, so that matching them does not search for a go.mod.
func (s *Settings) Seal(root string) { s.root, s.isSealed = root, true }

// moduleOf returns the root of the module of a file, or "".
func (s *Settings) moduleOf(file string) string {
	if s.isSealed {
		return ""
	}
	return textfile.ModuleRoot(filepath.Dir(file))
}

// DisabledSince returns the rules and categories that paths.disable turns off in a file under s, but not under old.
func (s *Settings) DisabledSince(old *Settings, file string) (names []string) {
	for _, d := range s.disabled {
		if s.isOffIn(file, d.rule) && !old.isOffIn(file, d.rule) && !slices.Contains(names, d.rule) {
			names = append(names, d.rule)
		}
	}
	return names
}

// Excludes reports whether a file is excluded. Patterns are relative to the
// directory of the settings file or to the root of the file's module.
func (s *Settings) Excludes(file, module string) bool {
	return slices.ContainsFunc(s.exclude, func(p pathPattern) bool { return p.Matches(file, s.root, module) })
}

// UnusedExcludes returns the patterns of exclude and disable that match nothing on disk below the module
// or workspace root dir, nor in other modules that share the settings file. shared returns the
// roots of further modules whose code these settings apply to.
func (s *Settings) UnusedExcludes(dir string, shared func() []string) []catalog.Named {
	if rel, err := filepath.Rel(s.root, dir); err == nil && filepath.IsLocal(rel) {
		dir = s.root
	}
	unused := slices.Clone(s.exclude)
	for _, d := range s.disabled {
		unused = append(unused, d.path)
	}
	var walk func(dir, module string)
	walk = func(dir, module string) {
		entries, _ := os.ReadDir(dir) // an unreadable directory matches nothing
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "go.mod" }) {
			module = dir
		}
		for _, e := range entries {
			file := filepath.Join(dir, e.Name())
			unused = slices.DeleteFunc(unused, func(p pathPattern) bool { return p.Matches(file, s.root, module) })
			if len(unused) > 0 && e.IsDir() && e.Name() != "node_modules" && !strings.HasPrefix(e.Name(), ".") {
				walk(file, module)
			}
		}
	}
	walk(dir, "")
	if len(unused) > 0 {
		for _, root := range shared() {
			walk(root, root)
		}
	}
	return slicex.Map(unused, func(p pathPattern) catalog.Named { return p.Named })
}
