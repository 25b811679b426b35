package runner

import (
	"context"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks the promises that a report makes under "to enable a fix".
//
// Package plan has found each route by running the fixer again, on the old analysis. But -fix also analyzes
// the edited code, and refuses an edit that leaves a finding. So a small module is taken through the
// user's steps in memory: it gets the settings and the inbox, is analyzed, and is fixed. A promise that
// does not lead to an accepted edit is withdrawn.

// checkPromises withdraws the routes of the findings of j that -fix would not honor.
func checkPromises(ctx context.Context, cfg Config, j job, list []finding.Finding) {
	var open []*finding.Finding
	for i := range list {
		if route := list[i].FixRoute; route != nil && !route.NeedsChange() {
			open = append(open, &list[i])
		}
	}
	for round := 0; round < limit.Rehearsals.Max() && len(open) > 0; round++ {
		r := &rehearsal{entries: map[settingKey][]string{}}
		open = slices.DeleteFunc(open, r.admit)
		for f, reason := range r.run(ctx, cfg, j) {
			withdrawPromise(f, reason)
		}
	}
}

// A rehearsal follows the routes of several findings at once.
type rehearsal struct {
	findings []*finding.Finding
	// entries holds the lines of settings that the routes add.
	entries map[settingKey][]string
	// inboxDir is the directory of the inbox that some routes generate, or "".
	inboxDir string
}

// A settingKey locates an entry of the settings.
type settingKey struct{ section, key string }

// admit adds f to r and reports true, unless the route of f gives an entry of r another value.
func (r *rehearsal) admit(f *finding.Finding) bool {
	entries, inboxDir := map[settingKey][]string{}, r.inboxDir
	for _, need := range f.FixRoute.Needs {
		if need.Fact == nil {
			inboxDir = need.Dir
			continue
		}
		key := settingKey{need.Fact.Section, need.Fact.Key}
		entries[key] = append(entries[key], need.Settings)
	}
	for key, lines := range entries {
		if others, isSet := r.entries[key]; isSet && !slices.Equal(others, lines) {
			return false
		}
	}
	maps.Copy(r.entries, entries)
	r.inboxDir = inboxDir
	r.findings = append(r.findings, f)
	return true
}

// run returns the findings of r that get no fix, with the reason. It returns none if the rehearsal itself fails.
func (r *rehearsal) run(ctx context.Context, cfg Config, j job) map[*finding.Finding]string {
	cfg, err := r.configure(cfg, j)
	if err != nil {
		return nil
	}
	res, err := Analyze(ctx, cfg)
	if err != nil || len(res.Problems) > 0 {
		return nil
	}
	broken := map[*finding.Finding]string{}
	var wanted []string // the fingerprints of the findings to fix
	for _, f := range r.findings {
		switch i := slices.IndexFunc(res.Findings, func(g finding.Finding) bool { return isSameSite(f, &g) }); {
		case i < 0: // the setting itself settles the finding
		case len(res.Findings[i].Fixes) == 0:
			broken[f] = res.Findings[i].NoFix.Reason
		default:
			wanted = slices.Concat(wanted, []string{res.Findings[i].Fingerprint}, res.Findings[i].FixedWith)
		}
	}
	toFix := slices.DeleteFunc(slices.Clone(res.Findings), func(g finding.Finding) bool { return !slices.Contains(wanted, g.Fingerprint) })
	plan, _, err := res.PlanFixes(ctx, cfg, toFix, true)
	if err != nil {
		return broken
	}
	for _, f := range r.findings {
		// A fix that only collides with another one of the rehearsal can still be applied alone.
		if slices.ContainsFunc(plan.Dropped, func(d edit.Dropped) bool { return d.Why == unhelpful && isSameSite(f, &d.Finding) }) {
			broken[f] = unhelpful
		}
	}
	return broken
}

func isSameSite(a, b *finding.Finding) bool { return a.Name() == b.Name() && a.Pos == b.Pos }

// configure returns the configuration of a run of -fix on the module of j, after the steps of r.
func (r *rehearsal) configure(cfg Config, j job) (Config, error) {
	out := Config{
		Dir: ModuleRoot(j.dir), Patterns: []string{"./..."}, OneModule: true,
		AnalyzeTests: cfg.AnalyzeTests, Tags: cfg.Tags, Tests: cfg.Tests, Env: cfg.Env, All: cfg.All, Overlay: cfg.Overlay,
		Enable: cfg.Enable, Also: cfg.Also, Disable: cfg.Disable, Doubtful: cfg.Doubtful, MoreSettings: cfg.MoreSettings,
		SettingsFile: cfg.SettingsPath(j.configDir()), Repairs: OnlyFixes, KeepSources: true,
		proposed: slices.Concat(slices.SortedFunc(maps.Values(r.entries), slices.Compare)...),
	}
	if r.inboxDir == "" {
		return out, nil
	}
	inbox, err := scaffold.NewPlan(scaffold.Options{Spec: scaffold.Spec{Kind: string(finding.Inbox)}, Dir: r.inboxDir})
	if err != nil {
		return out, err
	}
	return out.withFiles(inbox.Overlay()), nil
}

// withdrawPromise leaves f with only its repair by hand, and the obstacle that its route would have met.
func withdrawPromise(f *finding.Finding, reason string) {
	f.FixRoute, f.FixHint, f.FixSetting = nil, nil, nil
	f.NoFix = &finding.NoFix{Reason: reason, Next: hint.Say(fix.FollowPlan)}
	if f.Plan != nil {
		f.Plan.Automatic = nil
	}
}
