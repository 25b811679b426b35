package compare

import (
	"fmt"
	"go/scanner"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/repair"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file tells the user what became of a repair that has not removed its finding.

// A Remaining is a finding of the compared revision that is still reported.
type Remaining struct {
	// Fingerprint is that of the compared revision. The other fields describe the present finding.
	Fingerprint                       string
	Rule, Category, Function, Message string
	Pos                               token.Position
	// IsEdited reports whether the change edits the finding's own steps, and not only the code around them.
	IsEdited bool
}

// addRemaining lists the findings of the base that survive although their code was edited, or their repair is required.
// callers holds the new calls of each finding.
func (res *Result) addRemaining(callers [][]newCall) {
	c, pairs := res.c, res.c.Pairs
	diff := newDiffReader(c.Base.Revision)
	for i, f := range c.Now.Findings {
		origin := pairs.Origin(i)
		if origin < 0 || f.Rule == finding.DirectiveRule {
			continue
		}
		was, is, fingerprint := pairs.Old[origin].Result, pairs.Now[i].Result, c.Base.Findings[origin].Fingerprint
		isEdited := was.Category != is.Category || !slices.Equal(was.Footprint.Effects, is.Footprint.Effects) // as by the edit of a constant
		isEdited = isEdited || diff.editsSteps(&f)
		mayAddKey := func() bool { return match.SameHarm(f.Rule, rulename.MissingInbox) && diff.migrates(is.Footprint.Work) }
		switch {
		case slices.Contains(c.Required, fingerprint):
		case c.ErrorsOnly && f.Tier != finding.Error, finding.IsWithheld(f):
			continue
		case len(callers[i]) > 0: // the edit is a further caller, and no repair
			continue
		case isEdited, c.editsPathOf(&f, is), mayAddKey():
		default:
			continue
		}
		res.Remaining = append(res.Remaining, Remaining{fingerprint, f.Rule, f.Category, f.Function, f.Message, f.Pos, isEdited})
		if f.Fingerprint != fingerprint && slices.Contains(c.Required, f.Fingerprint) && !slices.Contains(c.Required, fingerprint) {
			// Like findings are numbered, so the second takes the fingerprint of a repaired first one.
			res.Warnings = append(res.Warnings, fmt.Sprintf("-require-repaired names another finding than the one at %s:%d, which was %.8s in %s",
				c.Show(f.Pos.Filename), f.Pos.Line, fingerprint, c.Base.Title()))
		}
	}
}

// editsPathOf reports whether the change edits a function that has a step of f, or a call of its site.
func (c *Comparison) editsPathOf(f *finding.Finding, site *verdict.Result) bool {
	places := append([]token.Position{f.Pos}, site.Calls...)
	for _, step := range f.Flow {
		places = append(places, step.Pos)
	}
	return slices.ContainsFunc(places, func(pos token.Position) bool { return c.Base.EditsFunctionAt(c.Now, pos) })
}

// editsSteps reports whether the change edits the code of the call that f is reported at, or of one of its steps.
func (d *diffReader) editsSteps(f *finding.Finding) bool {
	for line := f.Pos.Line; line <= max(f.Pos.Line, f.End.Line); line++ {
		if d.editsCode(f.Pos.Filename, line) {
			return true
		}
	}
	return slices.ContainsFunc(f.Flow, func(s finding.Step) bool { return d.editsCode(s.Pos.Filename, s.Pos.Line) })
}

// editsCode reports whether a line is new, and differs from the lines that it replaces in more than comments and spaces.
func (d *diffReader) editsCode(file string, line int) bool {
	isAdded := func(line int) bool { return line > 0 && d.Lines.Added(file, changes.Place{From: line, To: line}) }
	if !isAdded(line) || line > len(d.read(file)) {
		return false
	}
	first := line // of the hunk
	for isAdded(first - 1) {
		first--
	}
	code, lastKept := tokensOf(d.read(file)[line-1]), 0
	for i, old := range strings.Split(string(d.Files[d.Lines.Origin(file)]), "\n") {
		if kept := d.Lines.Renumber(file, i+1); kept > 0 {
			lastKept = kept
		} else if lastKept == first-1 && slices.Equal(tokensOf(old), code) {
			return false
		}
	}
	return len(code) > 0
}

// tokensOf returns the tokens of a line of Go, without its comments.
func tokensOf(line string) (tokens []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(line)), []byte(line), nil, 0)
	for _, tok, text := s.Scan(); tok != token.EOF; _, tok, text = s.Scan() {
		tokens = append(tokens, tok.String()+text)
	}
	return tokens
}

// migrates reports whether a changed statement of a migration names one of the written tables.
func (d *diffReader) migrates(work []verdict.Operation) bool {
	for file := range d.Files {
		if !migration.IsFileName(filepath.Base(file)) {
			continue
		}
		for _, line := range d.changedLines(file) {
			isNamed := func(w verdict.Operation) bool {
				return w.Object != "" && statementMentions(d.read(file)[:line], strings.ToLower(w.Object))
			}
			if slices.ContainsFunc(work, isNamed) {
				return true
			}
		}
	}
	return false
}

// unrepaired returns those of the fingerprints whose findings are not shown to be repaired. A finding
// also passes if the repair of another named one, at the same call, has removed its cause.
func (res *Result) unrepaired(fingerprints []string) []string {
	named := slices.DeleteFunc(slices.Clone(res.Gone), func(g repair.Gone) bool { return !slices.Contains(fingerprints, g.Finding.Fingerprint) })
	return slices.DeleteFunc(slices.Clone(fingerprints), func(fingerprint string) bool {
		return slices.ContainsFunc(named, func(g repair.Gone) bool {
			return g.Finding.Fingerprint == fingerprint && (g.Status == repair.Repaired || slices.ContainsFunc(named, g.IsReplacedIn))
		})
	})
}
