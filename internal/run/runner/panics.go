package runner

import (
	"context"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file repeats an analysis without the functions on which it panics. Each becomes a problem of
// the run. A panic that cannot be confined in that way costs its rule or, outside the rules, the module.

// testHookBuilt lets a test change the program before the rules run.
var testHookBuilt = func(*engine.Result) {}

// analyzeAroundPanics is analyzeJob under [crash.Retry].
func (res *Result) analyzeAroundPanics(ctx context.Context, cfg Config, j job, set *settings.Settings, loaded *load.Result, timer *phaseTimer) (*outcome, error) {
	return crash.Retry(func(omitted crash.Omissions) (*outcome, error) {
		cfg.omitted = omitted
		return res.analyzeJob(ctx, cfg, j, set, loaded, timer)
	})
}

// buildAroundPanics is buildProgram under [crash.Retry].
func buildAroundPanics(cfg Config, j job, res *load.Result, set *settings.Settings) (program *engine.Result, failed []load.Error, err error) {
	program, err = crash.Retry(func(omitted crash.Omissions) (program *engine.Result, err error) {
		cfg.omitted = omitted
		program, failed, err = buildProgram(cfg, res, set.Catalog, j.withholding(cfg, set))
		return program, err
	})
	return program, failed, err
}
