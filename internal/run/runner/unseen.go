package runner

import (
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file decides whether a run has seen the code that a baseline entry or an answer is about.
// If it has not, the lack of a finding proves nothing, and the record must be neither deleted nor
// given to other code. A record names no file, so its function is looked for on disk.

// A record is the part of a baseline entry or an answer that names its code.
type record struct {
	// rule is a rule or rule/category.
	rule, pkg, function string
	// hasOtherSettings reports whether it was made under another -config, which may declare handlers and
	// effects that this run does not know, or lack its excuses.
	hasOtherSettings bool
}

// recordedConfig returns the name of cfg.SettingsFile for the records in a file. It is "" if the
// modules in dirs would use those settings without -config.
func (cfg Config) recordedConfig(file string, dirs ...string) string {
	isReplaced := func(dir string) bool { return settings.Find(dir) != filepath.Clean(cfg.SettingsPath(dir)) }
	if cfg.SettingsFile == "" || !slices.ContainsFunc(dirs, isReplaced) {
		return ""
	}
	// The name is relative even if that of the flag is not, since other checkouts read the records.
	dir, name := filepath.Split(cfg.Abs(cfg.SettingsFile))
	return hint.Flags{Dir: dir, Config: name}.ConfigFrom(filepath.Dir(file))
}

// hasSeen reports whether the job of c would have found what r is about, if that still existed.
//
// That never holds for code that the job omits: another package or module, a file behind a build tag, or a path that
// the settings leave out. For a record of another -config, it holds once the function is gone. If the job omits
// other files of the module for their build tags, it holds once the function is gone or the rule has decided all of it.
func (res *Result) hasSeen(c coverage, r record) bool {
	if !c.read(r.pkg) {
		return false
	}
	exists := res.inventory.Has(match.Function(r.pkg, r.function))
	roots := append(slices.Sorted(maps.Keys(c.Roots)), res.repository.All()...) // of two with one path, the first counts
	switch dir, module := res.repository.DirOf(roots, r.pkg); {
	case module == nil: // a package of file arguments, which may be others this time
		return exists && !r.hasOtherSettings
	case !c.Roots[module.Dir]: // the path of another module starts with that of this one
		return false
	case c.skips(dir, module.Dir, r):
		return false
	case exists && !res.hasJudged(r): // its handler, or the other half of its fault, may be behind a build tag
		return !slices.ContainsFunc(append(res.repository.Users(module.Dir), module.Dir), res.hasUnbuiltFiles)
	}
	return true
}

// skips reports whether the function of r may be declared in a file of dir on which c does not
// report its rule: one that is outside the build or the patterns, or that the settings leave out.
// If r has other settings, that holds for every file.
func (c coverage) skips(dir, module string, r record) bool {
	rule, category, _ := strings.Cut(r.rule, "/")
	name := simpleName(r.function)
	return slices.ContainsFunc(repo.GoFiles(dir), func(file string) bool {
		there := &finding.Finding{Rule: rule, Category: category, Pos: token.Position{Filename: file}}
		isReported := c.Files[file] && !c.settings.Excludes(file, module) && !c.settings.Disables(there)
		if isReported && !r.hasOtherSettings {
			return false
		}
		isInAnyFile := name == "" || name == "init" // outside a function, as the value of a variable is
		return isInAnyFile || slices.Contains(load.DeclaredNames(file), name)
	})
}

// simpleName returns the identifier that declares a function such as (*Store[T]).Save$1 or init#2.
func simpleName(function string) string {
	name := ir.DeclaredName(function)
	if _, method, ok := strings.Cut(name, ")."); ok {
		name = method
	}
	name, _, _ = strings.Cut(name, "[")
	name, _, _ = strings.Cut(name, "#")
	return name[strings.LastIndex(name, ".")+1:]
}

// hasJudged reports whether the rule of r has sites in its function, and has decided them all.
func (res *Result) hasJudged(r record) (judged bool) {
	rule, _, _ := strings.Cut(r.rule, "/")
	for _, s := range res.Sites {
		if s.Rule != rule || s.Package != r.pkg || ir.DeclaredName(s.Function) != ir.DeclaredName(r.function) {
			continue
		}
		if s.Verdict == verdict.Unknown {
			return false
		}
		judged = true
	}
	return judged
}

// hasUnbuiltFiles reports whether other build tags would add code to the module at root.
func (res *Result) hasUnbuiltFiles(root string) bool {
	return memo.Get(&res.unbuilt.byModule, root, func(root string) bool {
		var loaded []string
		for _, c := range res.covered {
			loaded = slices.AppendSeq(loaded, maps.Keys(c.Files))
		}
		return len(res.unbuiltBelow(res.unbuilt.cfg, []string{root}, loaded)) > 0
	})
}

// An unbuiltIndex remembers the results of hasUnbuiltFiles for a run with cfg.
type unbuiltIndex struct {
	cfg      Config
	byModule memo.Map[string, bool]
}
