package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/compare"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/review"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// applyAnswers applies the stored answers to the suppressed results of a job.
func (a *Analysis) applyAnswers(s *settings.Settings, program *engine.Result) {
	// Without the sites of its rule, an answer would confirm a bug that may have been repaired.
	given := slices.DeleteFunc(slices.Clone(s.Answers.Entries), func(e answers.Entry) bool { return a.isUnfinished(e.Rule) })
	run := &review.Run{Program: program, Sites: a.Sites, Findings: a.Findings, Optional: a.optional, Answers: given}
	run.Apply()
	a.review, a.Sites, a.Findings = run, run.Sites, nil
	for _, f := range run.Findings {
		if s.Selects(f.Name()) && !s.Disables(&f) {
			s.Retier(&f)
			a.Findings = append(a.Findings, f)
		}
	}
}

// A Review holds the questions of all modules that the patterns reach.
type Review struct {
	// Questions are sorted, most consequential first.
	Questions []review.Question
	// Offers are the settings that would give findings a fix.
	Offers []review.Offer
	// Placed holds a question for each of the positions that Ask was given.
	Placed   []review.Question
	Warnings []string
	// Prune deletes the Obsolete answers, whose sites are gone or safe. Only code and
	// rules that were analyzed without a problem count.
	Prune    *review.Edits
	Obsolete int
	// Unread and Assumed count the unknown sites that are not asked about.
	Unread, Assumed int
	Problems        []Problem

	positions []review.Position
	consumers []finding.Consumer
	// seen holds what the jobs have read and judged, and stored the answers that each was given.
	seen   *Result
	stored []storedAnswers
}

// storedAnswers describes the answers file of one job. Several modules may share it.
type storedAnswers struct {
	coverage
	files           *review.Files
	obsolete, inUse []*answers.Entry
}

// Ask returns the open questions, and with answered, the answered ones as well. With
// cfg.NewFrom, it asks only about the sites that touch changed lines.
func Ask(ctx context.Context, cfg Config, answered bool, positions ...review.Position) (*Review, error) {
	var changed *changes.Changes
	if cfg.NewFrom != "" {
		var err error
		if changed, err = cfg.changes(ctx); err != nil {
			return nil, err
		}
	}
	out := &Review{Prune: review.NewEdits(), Placed: make([]review.Question, len(positions)), positions: positions, seen: newResult(cfg)}
	out.seen.inventory = match.Inventory{}
	var errs []error
	problems, err := Inspect(ctx, cfg, cfg.Dir, func(m *Module) { errs = append(errs, out.add(cfg, m, changed, answered)) })
	if err != nil {
		return nil, err
	}
	if out.Problems = append(problems, out.Problems...); len(out.Problems) == 0 {
		out.findObsolete()
	}
	for i := range out.Questions {
		out.Questions[i].Link(out.consumers)
	}
	review.Sort(out.Questions)
	for i, p := range positions {
		if out.Placed[i].Sites == nil && errors.Join(errs...) == nil {
			return nil, fmt.Errorf("%s:%d: the packages to review have no function in this file", cfg.show(p.File), p.Line)
		}
	}
	return out, errors.Join(errs...)
}

func (out *Review) add(cfg Config, m *Module, changed *changes.Changes, answered bool) error {
	files, err := m.answerFiles(cfg)
	if err != nil {
		return err
	}
	cfg.progress("running the rules")
	defer cfg.progress("")
	m.Settings.IncludeOptionalRules()
	a := m.Analyze(nil)
	for _, e := range a.Errors {
		out.Problems = append(out.Problems, problem(e))
	}
	affected := m.job.affected(m.Loaded)
	inScope := func(r *verdict.Result) bool {
		return (affected == nil || affected[r.Package]) && m.job.reportsOn(r.Site.Filename)
	}
	isChanged := func(r *verdict.Result) bool { return changed == nil || compare.Touches(changed, compare.AsFinding(r)) }
	out.Offers = append(out.Offers, review.Offers(m.withRoutes(cfg, a.Findings, changed), files)...)
	opts := review.Options{Answered: answered, InScope: inScope, Changed: isChanged, Source: review.NewSource(m.Loaded), Files: files}
	asked := slices.DeleteFunc(slices.Clone(a.Sites), func(r verdict.Result) bool { return !inScope(&r) })
	unread := a.findGaps(m.job, m.Settings, m.Program, asked)
	if changed != nil {
		unread = changedGaps(changed, unread)
	}
	out.Questions = append(out.Questions, review.WithGaps(a.review.Questions(opts), unread, files)...)
	out.consumers = append(out.consumers, impact.Consumers(m.Program)...)
	out.Warnings = append(out.Warnings, settingsWarnings(cfg, m.job, m.Settings)...)
	for i, p := range out.positions {
		switch q, err := a.review.QuestionAt(p, opts); {
		case err != nil:
			return fmt.Errorf("%s:%d: %w", cfg.show(p.File), p.Line, err)
		case q != nil:
			out.Placed[i] = *q
		}
	}
	for i := range a.Sites {
		switch r := &a.Sites[i]; {
		case r.Suppressed || !inScope(r) || !isChanged(r):
		case r.Triage == verdict.Unread:
			out.Unread++
		case r.Triage == verdict.Assumed:
			out.Assumed++
		}
	}
	covered := coverage{m.Settings, newScope(m.job, m.Loaded, affected)}
	out.seen.covered, out.seen.Sites = append(out.seen.covered, covered), append(out.seen.Sites, a.Sites...)
	stored := storedAnswers{coverage: covered, files: files}
	if stored.obsolete, stored.inUse = a.review.SplitAnswers(); len(stored.obsolete) > 0 {
		maps.Copy(out.seen.inventory, a.review.Inventory())
	}
	out.stored = append(out.stored, stored)
	return nil
}

// findObsolete sets Prune and Obsolete. An answer about a shared module may be needed only by a service.
func (out *Review) findObsolete() {
	for _, own := range out.stored {
		sharesFile := func(root string) bool { return settings.AnswersPath(root) == own.files.AnswersPath }
		for _, e := range own.obsolete {
			needsIt := func(other storedAnswers) bool {
				return other.files.AnswersPath == own.files.AnswersPath && slices.ContainsFunc(other.inUse, e.SameSite)
			}
			switch {
			case !own.settings.Selects(e.Rule), !out.seen.hasSeen(own.coverage, record{e.Rule, e.Package, e.Function, e.Config != own.files.Config}):
			case slices.ContainsFunc(out.stored, needsIt):
			case slices.ContainsFunc(out.seen.unreadUsers(out.seen.moduleDirOf(e.Package)), sharesFile):
			default:
				out.Prune.Delete(own.files, e)
				out.Obsolete++
			}
		}
	}
}

// answerFiles returns the files in which the answers for m are stored.
func (m *Module) answerFiles(cfg Config) (*review.Files, error) {
	dir := m.job.configDir()
	files := &review.Files{
		Module: cfg.RepoPaths().Show(ModuleRoot(dir)), Answers: m.Settings.Answers, AnswersPath: settings.AnswersPath(dir),
		SettingsPath: cfg.settingsToEdit(dir),
	}
	files.Config = cfg.recordedConfig(files.AnswersPath, dir)
	var err error
	if files.Settings, err = textfile.Read(files.SettingsPath, yamlfile.MaxSize); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return files, err
}

// settingsToEdit returns the file for new settings of the module in dir. It need not exist.
func (cfg Config) settingsToEdit(dir string) string {
	return cmp.Or(cfg.SettingsPath(dir), filepath.Join(ModuleRoot(dir), settings.FileName))
}
