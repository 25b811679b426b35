package runner

import (
	"context"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/affected"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file confines a run on a change to the flows that the change can affect. The change is
// the difference from the latest such run of the job, whichever revision that analyzed.

// A memory holds what a run has decided, for the next one. It is stored in the cache.
type memory struct {
	Outline *affected.Outline
	// Sources holds the files that were read as code, and Accesses all other inputs.
	Sources  map[string]fileState
	Accesses []textfile.Access
	// Rules holds the record of each rule that can leave out flows, by name.
	Rules map[string]*check.Record
	Flows protection.Described
	// Limits holds those that the stages and queries of the program have reached.
	Limits []limit.Hit
}

// An increment is the work on one revision of a job. A nil increment covers the whole program
// and remembers nothing.
type increment struct {
	key     string
	program *engine.Result
	now     memory
	// region is nil, and earlier is empty, if the whole program must be analyzed.
	region  *affected.Region
	earlier memory
}

// isOnChange reports whether cfg asks about a change, and can remember results for the next one.
func (cfg Config) isOnChange() bool {
	isEditedByFix := cfg.Overlay != nil && cfg.reverted == nil
	return (cfg.Compare != "" || cfg.NewFrom != "" || cfg.Changed) && cfg.cache != nil && !isEditedByFix
}

// testHookIsSmall lets a test confine the analysis of a program that has few flows.
var testHookIsSmall = (*affected.Region).IsSmall

// newIncrement finds what has changed since the latest run of j. It returns nil unless cfg is on a change.
func newIncrement(cfg Config, j job, set *settings.Settings, res *load.Result, program *engine.Result) (inc *increment) {
	if !cfg.isOnChange() {
		return nil
	}
	defer func() {
		if recover() != nil { // the outline shares its queries with the rules, which report the panic
			inc = nil
		}
	}()
	revision := affected.NewRevision(program)
	inc = &increment{key: memoryKey(cfg, j, set), program: program}
	inc.now = memory{Outline: revision.Outline, Sources: fileStates(res), Rules: map[string]*check.Record{}}
	earlier := cache.Get[memory](cfg.cache, inc.key)
	if earlier == nil {
		return inc
	}
	isSource := func(file string) bool { return max(inc.now.Sources[file], earlier.Sources[file]) != notLoaded }
	switch region := revision.Since(earlier.Outline); {
	case region == nil, !testHookIsSmall(region):
	case !program.IR.Files.Repeat(earlier.Accesses, isSource): // a migration or a broker's configuration may have changed
	default:
		inc.region, inc.earlier = region, *earlier
	}
	return inc
}

// memoryKey describes the inputs of j other than its files. All kinds of run on a change share it.
func memoryKey(cfg Config, j job, set *settings.Settings) string {
	cfg.Changed, cfg.KeepSources, j.changed = false, false, nil
	return cacheKey(cfg, j, set, "")
}

// isConfined reports whether the results rest on those of an earlier run.
func (inc *increment) isConfined() bool { return inc != nil && inc.region != nil }

// addPass remembers the decisions of a finished pass.
func (inc *increment) addPass(rule string, pass *check.Pass) {
	if inc == nil {
		return
	}
	if record := pass.Record(); record != nil {
		inc.now.Rules[rule] = record
	}
}

// restoreLimits records the limits that the rules reached in the omitted flows.
func (inc *increment) restoreLimits() {
	if inc == nil {
		return
	}
	for _, hit := range inc.earlier.Limits {
		if !inc.region.IsInFlow(hit.Func) {
			inc.program.IR.Limits.Record(hit.Limit, hit.Func)
		}
	}
	inc.now.Limits = inc.program.IR.Limits.Hits()
}

// flows returns the descriptions of flows that still hold. Those that are added to it are remembered too.
func (inc *increment) flows() protection.Described {
	if inc == nil {
		return protection.Described{}
	}
	if inc.now.Flows == nil {
		inc.now.Flows = inc.earlier.Flows.Outside(inc.region)
	}
	return inc.now.Flows
}

// save stores the memory of a complete run on the work tree, to which the next change is closer than to a base.
func (inc *increment) save(ctx context.Context, cfg Config) {
	if inc != nil && ctx.Err() == nil && cfg.reverted == nil {
		inc.now.Flows, inc.now.Accesses = inc.flows(), inc.program.IR.Files.Accesses()
		cache.Put(cfg.cache, inc.key, &inc.now)
	}
}
