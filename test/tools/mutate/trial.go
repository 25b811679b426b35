package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A linter is a build to measure.
type linter struct{ name, binary, cache string }

// lint returns the report on c, and whether the command failed.
func (l linter) lint(c clone, flag string) (r *build.Report, failed bool, err error) {
	var stderr strings.Builder
	cmd := c.Command(l.binary, flag, "-timeout=10m", "-f=json", "./...")
	cmd.Env = append(cmd.Env, "DELIVERYLINT_CACHE="+l.cache)
	cmd.Stderr = &stderr
	out, exit := cmd.Output()
	if exit != nil && len(out) == 0 {
		return nil, true, fmt.Errorf("%s: %w\n%s", cmd, exit, &stderr)
	}
	r, err = build.ParseReport(string(out))
	return r, exit != nil, err
}

// A result is what one build made of a mutant.
type result struct {
	// Plain and Compare are the categories that reported it in each kind of run.
	Plain   []string `json:"plain"`
	Compare []string `json:"compare"`
	// Cause says why the plain run missed a break, and Site which site shows that.
	Cause   cause  `json:"cause,omitempty"`
	Reasons string `json:"reasons,omitempty"`
	Site    string `json:"site,omitempty"`
}

// A trial runs the builds on the mutants of one service.
type trial struct {
	clone   clone
	linters []linter
	intact  []*build.Report // of each linter
}

func newTrial(c clone, linters []linter) (*trial, error) {
	t := &trial{clone: c, linters: linters}
	for _, l := range linters {
		r, _, err := l.lint(c, "-sites")
		if err != nil {
			return nil, err
		}
		t.intact = append(t.intact, r)
	}
	return t, nil
}

// findings returns those of the new build on the intact code.
func (t *trial) findings() []build.Finding {
	if len(t.intact) == 0 {
		return nil
	}
	return t.intact[0].Findings
}

// try applies m, sets its diff and results, and restores the clone.
func (t *trial) try(m *mutant) (err error) {
	if !slices.Contains(families, m.Family) || m.Breaking == (m.Family == refactor) {
		return fmt.Errorf("invalid family %q where breaking is %t", m.Family, m.Breaking)
	}
	before, after, err := t.clone.preview(m.Edits)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.clone.stage(before)) }()
	if err := t.clone.stage(after); err != nil {
		return err
	}
	if m.Diff, err = git(t.clone.Checkout, "diff-index", "--cached", "--find-renames", "--unified=6", "HEAD"); err != nil {
		return err
	}
	if m.Diff == "" {
		return errors.New("the edits change nothing")
	}
	m.Results = nil
	focus := t.clone.focusLines(m, before)
	for i, l := range t.linters {
		// The comparison comes first, since its cached result also serves a plain run.
		compared, failed, err := l.lint(t.clone, "-compare=HEAD")
		if err != nil {
			return err
		}
		plain, _, err := l.lint(t.clone, "-sites")
		if err != nil {
			return err
		}
		if len(plain.Errors) > len(t.intact[i].Errors) {
			return fmt.Errorf("%s: %s", plain.Errors[0].Position, plain.Errors[0].Message)
		}
		r := result{Plain: m.addedCategories(t.intact[i], plain)}
		if failed {
			r.Compare = m.comparedCategories(plain, compared)
		}
		if m.Breaking && r.Plain == nil {
			r.explain(m.relevantSites(t.intact[i], plain, focus))
		}
		m.Results = append(m.Results, r)
	}
	return nil
}

func ruleOf(category string) string {
	rule, _, _ := strings.Cut(category, "/")
	return rule
}

// expects reports whether a finding of the rule or category counts for m.
func (m *mutant) expects(category string) bool {
	return m.ExpectedRule == "" || slices.Contains(strings.Split(m.ExpectedRule, "|"), ruleOf(category))
}

// addedCategories returns the expected categories that gained findings. It counts them,
// because an edit can change the fingerprint of an old finding.
func (m *mutant) addedCategories(intact, mutated *build.Report) (categories []string) {
	unmatched := map[string]int{}
	for _, f := range intact.Findings {
		unmatched[f.Rule]++
	}
	for _, f := range mutated.Findings {
		if unmatched[f.Rule]--; unmatched[f.Rule] < 0 && m.expects(f.Rule) {
			categories = append(categories, f.Rule)
		}
	}
	return sortedSet(categories)
}

// comparedCategories returns the categories of compared that are expected, or that need two revisions.
func (m *mutant) comparedCategories(plain, compared *build.Report) (categories []string) {
	for _, f := range compared.Findings {
		isPlain := slices.ContainsFunc(plain.Findings, func(g build.Finding) bool { return ruleOf(g.Rule) == ruleOf(f.Rule) })
		if m.expects(f.Rule) || !isPlain {
			categories = append(categories, f.Rule)
		}
	}
	return sortedSet(categories)
}

func sortedSet[T string | int](list []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
