package review

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// This file asks about the code that was not read. The sites of such a question are functions,
// and either answer describes them in the settings.

// WithGaps marks the questions that decide the sites of a gap, and adds a question for each gap
// that settings can close.
func WithGaps(questions []Question, list []gaps.Gap, files *Files) []Question {
	for _, g := range list {
		if len(g.Settings) > 0 && g.Kind != gaps.AckMode { // the sites of an unknown mode have questions already
			questions = append(questions, gapQuestion(g, files))
			continue
		}
		isInGap := func(s Site) bool {
			return len(s.Doubts) > 0 && slices.Contains(g.Sites, s.Pos) && slices.Contains(g.Rules, s.Entry.Rule)
		}
		for i := range questions {
			if q := &questions[i]; slices.ContainsFunc(q.Sites, isInGap) {
				q.Gaps = append(q.Gaps, g.Message)
			}
		}
	}
	return questions
}

func gapQuestion(g gaps.Gap, files *Files) Question {
	q := Question{
		Concern: Unread, About: ScopePackage, Subject: g.Subject, Failure: g.Message, Scopes: []Scope{ScopeSites},
		Gaps: []string{g.Message}, Files: files, weight: weightLikely,
	}
	var symbols, names []string
	for _, s := range g.Settings {
		name := finding.ShortSymbol(s.Symbol)
		q.Sites = append(q.Sites, Site{
			Entry: answers.Entry{Rule: string(g.Kind), Function: name, Call: s.Likely},
			Pos:   s.Pos, End: s.Pos, Failure: name + " was not read; fine declares it as " + s.Harmless + ", and bug as " + s.Likely, setting: &s,
		})
		symbols, names = append(symbols, s.Symbol), append(names, name)
	}
	q.Text = "A call of " + abbreviate(names) + " may be lost or repeated. Is that fine, or would it be a bug?"
	if g.Kind == gaps.Client {
		q.About = ScopeClient
		q.Text = "Is each message of " + abbreviate(names) + " delivered at most once (fine), or can it repeat (bug)?"
	}
	q.ID = digest(fmt.Sprintf("%q %q %q", g.Kind, g.Subject, files.Module), 3) + "-" + digest(strings.Join(symbols, "\n"), 2)
	return q
}

// describe adds the entry that an answer implies for an unread function.
func (e *Edits) describe(files *Files, s *gaps.Setting, answer answers.Answer) error {
	entry := setting{"functions", s.Symbol, s.Likely}
	switch answer {
	case answers.Accept:
		return errors.New("code that was not read has no finding to accept")
	case answers.Fine:
		entry.value = s.Harmless
	}
	e.addSetting(files, entry)
	return nil
}
