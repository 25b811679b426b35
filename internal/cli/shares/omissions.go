package shares

import (
	"context"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// This file counts the findings that a driver does not show, since it prints no summary of ours.

// describeWithheld returns a sentence about the withheld findings of res, if there are any.
func describeWithheld(ctx context.Context, cfg runner.Config, res *runner.Result) (_ []string, err error) {
	if slices.ContainsFunc(res.Findings, finding.IsWithheld) { // no baseline has been applied
		if res, err = res.Filter(ctx, cfg); err != nil {
			return nil, err
		}
	}
	if len(res.Withheld) == 0 {
		return nil, nil
	}
	count := report.CountWithheld(len(res.Withheld), res.WithheldEntries, res.WithholdsBySize())
	return []string{count + "; " + finding.HowToShowWithheld}, nil
}

// describeLinked returns a sentence for each package with findings that is imported through a symbolic link.
func (m *Module) describeLinked(cfg runner.Config, packages []runner.Source) (list []string) {
	for _, p := range packages {
		isAlsoPlain := func(other runner.Source) bool { return other.Dir == p.Dir && !other.Linked }
		if !p.Linked || slices.ContainsFunc(packages, isAlsoPlain) {
			continue
		}
		n := 0
		for _, file := range p.Files {
			n += len(m.Findings[file])
		}
		if n > 0 {
			const format = "%s has %s, but ./... does not follow the symbolic link to it; the deliverylint command does"
			list = append(list, report.Printable(fmt.Sprintf(format, cfg.Paths().Show(p.Dir), phrase.Count(n, "finding"))))
		}
	}
	return list
}
