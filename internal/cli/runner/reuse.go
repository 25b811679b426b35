package runner

import (
	"context"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/cli/settings"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file reuses the outcome of the last full run after edits that cannot affect it.

// A fullRun is the last full run of a job. It is stored under the layout of the job's packages.
type fullRun struct {
	// Key is the cache key of its outcome.
	Key     string
	Sources load.Snapshot
}

// recordFullRun makes the run that has just ended the one that later edits are compared with.
func recordFullRun(cfg Config, key cacheKey, sources load.Snapshot) {
	switch {
	case cfg.reverted != nil: // the next edit starts from the work tree, not from this revision
	case cfg.Tests: // a file may belong to several variants of its package
	default:
		cache.Put(cfg.cache, key.layout, &fullRun{key.exact, sources})
	}
}

// reuse returns the outcome of the last full run, adjusted to the edits since then. It returns
// nil unless that is what a full run would compute now.
func reuse(ctx context.Context, cfg Config, set *settings.Settings, graph load.Graph, key cacheKey) *outcome {
	last := cache.Get[fullRun](cfg.cache, key.layout)
	if last == nil {
		return nil
	}
	change := graph.Since(ctx, last.Sources)
	if change == nil {
		return nil
	}
	o := cache.Get[outcome](cfg.cache, last.Key)
	if o == nil || !o.move(change) || !o.serves(cfg) {
		return nil
	}
	if change.Added != nil && !o.addFuncs(cfg, set, change) {
		return nil
	}
	for i := range o.Analyzed {
		if now, ok := change.Grown[o.Analyzed[i].Dir]; ok {
			o.Analyzed[i].Files, o.Analyzed[i].Imports = now.Files, now.Imports
		}
	}
	return o
}

// addFuncs counts the added functions, and reports whether they change nothing else.
func (o *outcome) addFuncs(cfg Config, set *settings.Settings, change *load.Change) bool {
	switch {
	case cfg.All: // every function is analyzed
		return false
	case set.Catalog.HasIntents() && len(o.Warnings) > 0: // a new string may be a topic that was missed
		return false
	}
	program, failed, err := buildProgram(cfg, change.Added, set.Catalog)
	if err != nil || len(failed) > 0 || !isInert(program) {
		return false
	}
	for _, f := range change.Files {
		o.Stats.Read += len(f.Funcs)
	}
	return true
}

// isInert reports whether a program has nothing that the catalog or the settings describe, and no SQL.
func isInert(p *engine.Result) bool {
	if len(p.IR.DDL) > 0 || len(p.IR.Limits.Hits()) > 0 {
		return false
	}
	isSQL := func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueSQL }
	for symbol, f := range p.IR.Funcs {
		if p.Summary.IsRoot(symbol) || p.Handlers.Reaches(symbol) || len(f.RetryOptions) > 0 {
			return false
		}
		if f.Any(func(n *ir.Node) bool { return n.Entry != nil || slices.ContainsFunc(n.Args, isSQL) }) {
			return false
		}
	}
	return true
}
