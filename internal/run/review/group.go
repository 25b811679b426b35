package review

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Options select the questions of a run.
type Options struct {
	// Answered includes the sites that have a valid answer.
	Answered bool
	// InScope reports whether to ask about a site. One that is not Changed is asked about
	// only if its answer is outdated, since the cause may lie in any line.
	InScope, Changed func(*verdict.Result) bool
	Source           *Source
	Files            *Files
}

// Questions returns the open questions in no particular order.
func (r *Run) Questions(opts Options) []Question {
	groups := map[decision]*group{}
	var order []*group
	for i := range r.original {
		site := &r.original[i]
		isPlainlySafe := site.Verdict == verdict.Safe && r.subjects[keyOf(site)] == nil // no answer has its key
		if isPlainlySafe || site.Suppressed || !opts.InScope(site) {
			continue
		}
		list := r.subjectsOf(keyOf(site))
		s := list[slices.IndexFunc(list, func(s *subject) bool { return s.at == i })]
		isRelevant := s.outdated || opts.Changed(site)
		if !isRelevant || !s.isOpen(opts.Answered) {
			continue
		}
		d := r.decisionFor(s)
		if groups[d] == nil {
			groups[d] = &group{decision: d}
			order = append(order, groups[d])
		}
		groups[d].sites = append(groups[d].sites, s)
	}
	var out []Question
	for _, g := range r.joinRepeats(order) {
		out = append(out, r.newQuestion(g.decision, g.sites, opts))
	}
	return out
}

func (s *subject) isReported() bool { return s.Verdict == verdict.Unsafe && s.finding != nil }

func (s *subject) isOpen(answered bool) bool {
	switch {
	case s.isSettled():
		return false
	case s.stored != nil:
		return answered || s.outdated
	case s.Verdict == verdict.Unknown:
		return s.Triage == verdict.Question
	}
	return s.finding != nil && !finding.IsWithheld(*s.finding)
}

func (r *Run) newQuestion(d decision, list []*subject, opts Options) Question {
	slices.SortStableFunc(list, func(a, b *subject) int {
		if a.isReported() && b.isReported() {
			return compareHarm(a.finding, b.finding)
		}
		return cmp.Compare(r.weight(b), r.weight(a))
	})
	first := list[0]
	q := Question{
		Concern: d.concern, About: d.about, Subject: d.subject, Failure: first.failure(), Text: r.doubt(first, r.callNames(list)),
		Files: opts.Files, weight: r.weight(first),
	}
	var contents []string
	for _, s := range list {
		q.Sites = append(q.Sites, r.listed(s))
		contents = append(contents, fmt.Sprintf("%q %q %q %q %d", s.entry.Rule, s.entry.Key(), s.entry.Effects, s.entry.Handlers, s.entry.Index))
	}
	// The order of the sites counts, since answers refer to them by number.
	q.ID = digest(fmt.Sprintf("%q %q", d, opts.Files.Module), 3) + "-" + digest(strings.Join(contents, "\n"), 2)
	q.Scopes = q.offeredScopes()
	r.addEvidence(&q, list, opts.Source)
	r.addContext(&q, list)
	return q
}

func digest(text string, bytes int) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:bytes])
}

// listed returns s as a question lists it.
func (r *Run) listed(s *subject) Site {
	site := Site{
		Entry: s.entry, Pos: s.Site, End: s.End, Failure: s.failure(),
		Reported: s.Verdict == verdict.Unsafe, Stored: s.stored, Outdated: s.outdated,
		finding: s.finding, statements: r.settingsToOffer(s),
	}
	if concernOf(s.Rule) == LostPublish {
		site.route = routeOf(s)
	}
	if s.finding == nil && !isAdded(&s.Result) {
		for _, why := range s.Reasons {
			site.Doubts = append(site.Doubts, Doubt{why.ID(), why.String(), why.Pos})
		}
	}
	if site.route != nil {
		for _, topic := range site.route.Topics {
			site.Topics = append(site.Topics, ir.ConstText(topic).Pattern())
		}
	}
	return site
}

// The weights of a site. Increments, webhooks and unproved guards were the best
// predictors of a bug in model-labelled services.
const (
	weightOptional = iota
	weightDoubt
	weightLikely
	weightIncrement
	weightReported // it fails the run
)

func (r *Run) weight(s *subject) int {
	concern, o := concernOf(s.Rule), s.mainOperation()
	switch {
	case s.Verdict == verdict.Unsafe:
		return weightReported
	case concern == Optional || s.Rule == rulename.PublishUnconfirmed:
		return weightOptional
	case concern == Duplicate && o != nil && len(o.adds) > 0:
		return weightIncrement
	case concern == Duplicate && s.suspectedGuard().IsValid(),
		concern == Order && r.isInWebhook(s),
		concern == LostMessage && s.reason(verdict.CategoryOff, verdict.AtMostOnce).IsValid():
		return weightLikely
	}
	return weightDoubt
}

// compareHarm orders findings as the report does.
func compareHarm(a, b *finding.Finding) int {
	return cmp.Or(ir.Btoi(b.Tier == finding.Error)-ir.Btoi(a.Tier == finding.Error), ir.Btoi(b.Rank.Likely)-ir.Btoi(a.Rank.Likely), b.Rank.Score-a.Rank.Score)
}

// Sort puts the questions about findings first, in the order of the report, and then those most
// likely to reveal a bug.
func Sort(list []Question) {
	slices.SortFunc(list, func(a, b Question) int {
		if a.worst != nil && b.worst != nil {
			return cmp.Or(compareHarm(a.worst, b.worst), relpath.Compare(a.worst.Pos.Filename, b.worst.Pos.Filename),
				cmp.Compare(a.worst.Pos.Line, b.worst.Pos.Line), cmp.Compare(a.ID, b.ID))
		}
		return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(slices.Index(concerns, a.Concern), slices.Index(concerns, b.Concern)),
			cmp.Compare(len(b.Sites), len(a.Sites)), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.ID, b.ID))
	})
}
