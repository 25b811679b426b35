package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file analyzes the revisions of Config.Compare. It reads them through an overlay
// rather than a checkout, which would lack generated files and miss the cache.

// A revision is a commit that the work tree is compared with, and its results.
type revision struct {
	name string
	*changes.Revision
	*Result
	// pending are the jobs whose outcomes were not in the cache.
	pending []job
	// Of the files that git does not track, the revision lacks newUntracked, and is given sharedUntracked.
	newUntracked, sharedUntracked []string
}

func readRevision(ctx context.Context, cfg Config, name string) (*revision, error) {
	r, err := changes.Revert(ctx, cfg.Dir, cfg.Env, name)
	if err != nil {
		return nil, fmt.Errorf("-compare %s: %w", name, err)
	}
	rev := &revision{name: name, Revision: r, Result: new(Result)}
	for _, file := range r.Lines.Untracked {
		switch {
		case repo.IsVendored(file):
		case cfg.SettingsFile != "" && file == cfg.Abs(cfg.SettingsFile): // -config names it for both revisions
		case changes.InCommitHook(cfg.Env): // the file is no part of the commit
			rev.sharedUntracked = append(rev.sharedUntracked, file)
		default:
			r.Files[file], rev.newUntracked = nil, append(rev.newUntracked, file)
		}
	}
	followMovedModules(r.Files)
	for name, old := range r.Files {
		if filepath.Base(name) == "go.work" && old != nil {
			r.Files[name] = withPresentModules(name, r.Files)
		}
	}
	return rev, nil
}

// sharingUntracked returns a copy of r, not yet analyzed, that has the untracked Go files too.
func (r *revision) sharingUntracked() *revision {
	shared := &revision{name: r.name, Revision: new(*r.Revision), Result: new(Result)}
	shared.Files = maps.Clone(r.Files)
	for _, file := range r.newUntracked {
		if relpath.IsGoFile(file) && r.Files.Hides(file) {
			delete(shared.Files, file)
			shared.sharedUntracked = append(shared.sharedUntracked, file)
		}
	}
	return shared
}

// withPresentModules returns an old go.work file that also uses the modules of the present one,
// since the patterns name those. It leaves an invalid file for loading to report.
func withPresentModules(name string, files textfile.Overlay) []byte {
	data, errRead := os.ReadFile(name)
	now, errNow := modfile.ParseWork(name, data, nil)
	old, errOld := modfile.ParseWork(name, files[name], nil)
	if errors.Join(errRead, errNow, errOld) != nil {
		return files[name]
	}
	dirOf := func(use *modfile.Use) string {
		return Config{Dir: filepath.Dir(name)}.Abs(filepath.FromSlash(use.Path))
	}
	uses := now.Use
	for _, use := range old.Use {
		isKept := slices.ContainsFunc(uses, func(u *modfile.Use) bool { return dirOf(u) == dirOf(use) })
		if !isKept && files.IsFile(filepath.Join(dirOf(use), "go.mod")) { // it has not moved
			now.AddNewUse(use.Path, "")
		}
	}
	for _, r := range old.Replace {
		if err := now.AddReplace(r.Old.Path, r.Old.Version, r.New.Path, r.New.Version); err != nil {
			return files[name]
		}
	}
	now.Cleanup()
	return modfile.Format(now.Syntax)
}

// followMovedModules puts the old files of a module whose directory has moved into the new
// one, where the go command can run.
func followMovedModules(files textfile.Overlay) {
	from, to := map[string]string{}, map[string]string{} // directories by module path
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if filepath.Base(name) != "go.mod" {
			continue
		}
		if data, err := os.ReadFile(name); err != nil {
			from[modfile.ModulePath(files[name])] = filepath.Dir(name)
		} else if files.Hides(name) {
			to[modfile.ModulePath(data)] = filepath.Dir(name)
		}
	}
	moved := textfile.Overlay{}
	for _, module := range slices.Sorted(maps.Keys(to)) {
		oldDir, ok := from[module]
		if !ok && len(from) == 1 && len(to) == 1 { // its path has changed too
			oldDir, ok = slices.Collect(maps.Values(from))[0], true
		}
		if !ok {
			continue
		}
		for name, data := range files {
			if rel, _ := filepath.Rel(oldDir, name); filepath.IsLocal(rel) && data != nil && !exists(name) {
				moved[filepath.Join(to[module], rel)] = data
				delete(files, name)
			}
		}
	}
	maps.Copy(files, moved)
}

// isFromDeletedModule reports whether r has the file, under any name, in a module that was not
// analyzed because the work tree lacks it.
func (r *revision) isFromDeletedModule(file string) bool {
	origin := r.Lines.Origin(file)
	if !r.hasUnread(origin) {
		return false
	}
	for dir := filepath.Dir(origin); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if name := filepath.Join(dir, "go.mod"); r.Files.IsFile(name) {
			return !exists(name)
		}
	}
	return false
}

// hasUnread reports whether r has a file on which its analysis did not report.
func (r *revision) hasUnread(file string) bool {
	return r.Files.IsFile(file) && r.facts.Files[file] <= dependency
}

func exists(file string) bool { return textfile.Overlay(nil).IsFile(file) }

// affectedJobs returns the jobs whose results may differ from those of r.
func (r *revision) affectedJobs(cfg Config) ([]job, []load.Error, error) {
	for _, file := range r.Missing {
		if !exists(file) {
			continue // neither side has it
		}
		if list, _, _ := affectedJobs(cfg, []string{file}); len(list) > 0 {
			return nil, nil, fmt.Errorf("-compare %s: the clone lacks the old contents of %s: run git fetch --refetch --no-filter", r.name, cfg.show(file))
		}
	}
	return affectedJobs(cfg, slices.Collect(maps.Keys(r.Files)))
}

// config returns the configuration under which r is analyzed.
func (r *revision) config(cfg Config) Config {
	cfg.reverted, cfg.Overlay, cfg.KeepSources = r.Files, map[string][]byte{}, false
	cfg.Repairs = NoRepairs // its findings are only matched
	for name, data := range r.Files {
		switch {
		case data != nil:
			cfg.Overlay[name] = data
		case filepath.Ext(name) == ".go": // go/packages cannot hide a file
			cfg.Overlay[name] = []byte(load.UnbuiltSource)
		}
	}
	return cfg
}

// readCache takes the outcomes that earlier runs have left for the files of r. It must precede
// the analysis of the work tree, which replaces them if only a migration differs.
func (r *revision) readCache(ctx context.Context, cfg Config, list []job, cat *catalog.Catalog) {
	cfg = r.config(cfg)
	for _, j := range list {
		if r.Files.Hides(filepath.Join(ModuleRoot(j.dir), "go.mod")) && len(r.GoFiles(ctx, j.dir)) == 0 {
			continue // a new module
		}
		if set, err := configure(cat, cfg, j.configDir()); err == nil {
			if o := cachedForTree(ctx, cfg, j, set); o != nil {
				r.add(cfg, j, set, o)
				continue
			}
		}
		r.pending = append(r.pending, j)
	}
}

// analyzeAhead analyzes r before the work tree, so that no fix is sought if all findings are old.
// The two are not analyzed at once, which would take the memory of both. It returns r if all its
// findings are then known, and otherwise nil.
func (r *revision) analyzeAhead(ctx context.Context, cfg Config, cat *catalog.Catalog) *revision {
	switch _, hasDeadline := ctx.Deadline(); {
	case hasDeadline: // if there is time for only one revision, the user wants the findings of the work tree
	case cfg.Repairs == NoRepairs, cfg.KeepSources: // no search can be skipped
	case r.changesOnlySQL(cfg): // the outcome of the work tree may serve for r too
	default:
		r.runPending(ctx, cfg, cat)
	}
	if len(r.pending) > 0 || len(r.Problems) > 0 {
		return nil
	}
	r.mergeParts(r.config(cfg))
	return r
}

// analyze runs the pending jobs, and completes the results of r.
func (r *revision) analyze(ctx context.Context, cfg Config, cat *catalog.Catalog) {
	r.runPending(ctx, cfg, cat)
	r.mergeParts(r.config(cfg))
	r.finish()
}

func (r *revision) runPending(ctx context.Context, cfg Config, cat *catalog.Catalog) {
	cfg = r.config(cfg)
	for _, j := range r.pending {
		set, err := configure(cat, cfg, j.configDir())
		if err == nil {
			err = r.runJob(ctx, cfg, j, set)
		}
		if err != nil && !errors.Is(err, load.ErrNoPackages) {
			r.Problems = append(r.Problems, j.failure(err))
		}
	}
	r.pending = nil
}

// An outcomeKey is the cache key of an outcome. It is stored under the key of the job's files,
// so that a comparison finds the outcome without listing the packages a second time.
type outcomeKey string

// asRevision prefixes the key of an outcome that must outlast the work tree's of the same key.
const asRevision = "revision "

// treeKey returns the files of j and their cache key, or "" if they cannot be read.
func treeKey(ctx context.Context, cfg Config, j job, set *settings.Settings) (string, load.Tree) {
	if cfg.cache == nil || cfg.Overlay != nil && cfg.reverted == nil {
		return "", load.Tree{}
	}
	roots := j.inputs(cfg)
	if w := j.module(cfg).Workspace; w.File != "" { // all its modules have a say in the versions
		roots = append(roots, w.File, w.File+".sum")
		for _, member := range w.Modules {
			roots = append(roots, filepath.Join(member, "go.mod"), filepath.Join(member, "go.sum"))
		}
	}
	tree, err := load.ReadTree(ctx, loadConfig(cfg, j, set), roots, cfg.reverted)
	if err != nil {
		return "", tree
	}
	return cacheKey(cfg, j, set, string(tree.Digest[:])), tree
}

// cachedForTree returns the cached outcome for the files of a revision, or nil.
func cachedForTree(ctx context.Context, cfg Config, j job, set *settings.Settings) *outcome {
	byTree, _ := treeKey(ctx, cfg, j, set)
	key := cache.Get[outcomeKey](cfg.cache, byTree)
	if key == nil {
		return nil
	}
	for _, prefix := range []string{"", asRevision} {
		if o := cache.Get[outcome](cfg.cache, prefix+string(*key)); o != nil && o.serves(cfg) {
			return o
		}
	}
	return nil
}
