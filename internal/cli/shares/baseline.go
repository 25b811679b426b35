package shares

import (
	"context"
	"fmt"

	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// applyBaseline removes the findings that cfg.Baseline lists. A stale entry becomes a warning,
// since a driver reports only on Go files.
func applyBaseline(ctx context.Context, cfg runner.Config, res *runner.Result) (*runner.Result, error) {
	cfg.KeepSources = true // keeps each finding of a helper, for [Module.FoldHelpers]
	res, err := res.Filter(ctx, cfg)
	if err != nil {
		return nil, err
	}
	var kept []finding.Finding
	for _, f := range res.Findings {
		if f.Name() != finding.BaselineName {
			kept = append(kept, f)
			continue
		}
		advice := cfg.Flags().Render(f.Suggest())
		if cfg.MoreSettings.Text != "" { // the command lacks them, and would also prune the entries that they cause
			advice = "To fix it, delete the entry"
		}
		res.Warnings = append(res.Warnings, fmt.Sprintf("%s:%d: %s", cfg.RepoPaths().Show(f.Pos.Filename), f.Pos.Line, finding.WithSuggestion(f.Message, advice)))
	}
	res.Findings = kept
	return res, nil
}
