package driver

import (
	"cmp"
	"context"
	"go/token"
	"time"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// suggest prepares the fixes of list for -unsafe-fixes without -fix, in a run that began at start.
// After an error, the result lacks the fixes that were not tried.
func (o *options) suggest(ctx context.Context, list []deliverylint.Finding, start time.Time) (*report.Suggestions, error) {
	s, places := new(report.Suggestions), map[string]token.Position{}
	for _, f := range list {
		if report.NeedsTrial(&f) {
			places[f.Fingerprint] = f.Pos
		}
	}
	if len(places) == 0 {
		return s, nil
	}
	var err error
	if base := cmp.Or(o.Compare, o.NewFrom); base != "" {
		s.Diff, err = changes.Since(ctx, o.Dir, o.Env, base)
		if err != nil {
			return s, err
		}
	}
	if o.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, start.Add(o.timeout))
		defer cancel()
	}
	s.Trials, err = runner.TryFixes(ctx, o.Config, places)
	return s, err
}
