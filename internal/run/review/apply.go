package review

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// A Run holds the results of the rules for one program.
type Run struct {
	Program  *engine.Result
	Sites    []verdict.Result
	Findings []finding.Finding
	// Optional are the findings of the categories that are off by default.
	Optional []finding.Finding
	Answers  []answers.Entry
	// Partial reports whether the program is only a package and its imports. Its effects
	// are then incomplete, so a difference from the stored ones does not show a change.
	Partial bool

	index *code
	// byKey groups the indices of Sites, and subjects holds the groups described so far.
	byKey    map[answers.Key][]int
	subjects map[answers.Key][]*subject
	original []verdict.Result
	// placed holds the site of each answer that has one.
	placed map[*answers.Entry]*subject
	// given groups Answers, and reported and optional index Findings and Optional.
	given              map[answers.Key][]*answers.Entry
	reported, optional map[place]*finding.Finding
}

// A place identifies the findings of a site.
type place struct {
	rule string
	pos  token.Position
}

// byPlace returns the first finding at each place.
func byPlace(list []finding.Finding) map[place]*finding.Finding {
	index := map[place]*finding.Finding{}
	for i, f := range slices.Backward(list) {
		index[place{f.Rule, f.Pos}] = &list[i]
	}
	return index
}

// A subject is a site as the rules left it, with its description and stored answer.
type subject struct {
	verdict.Result
	// at is the index in Run.Sites.
	at    int
	entry answers.Entry
	ops   []operation
	// finding is the rule's own finding, reported or optional, or nil.
	finding *finding.Finding
	// stored is the answer that was given for the site, or nil. outdated reports whether
	// the site has changed since.
	stored   *answers.Entry
	outdated bool
}

func (r *Run) code() *code {
	if r.index == nil {
		r.index = newCode(r.Program)
	}
	return r.index
}

// Apply updates Sites and Findings with the answers, and sets the triage of the unknown
// sites. It must be called once, before the other methods.
func (r *Run) Apply() {
	r.original, r.byKey, r.subjects = slices.Clone(r.Sites), map[answers.Key][]int{}, map[answers.Key][]*subject{}
	for i := range r.Sites {
		s := &r.Sites[i]
		key := keyOf(s)
		r.byKey[key] = append(r.byKey[key], i)
		if s.Verdict == verdict.Unknown {
			s.Triage = r.triage(s)
			r.original[i].Triage = s.Triage
		}
	}
	r.reported, r.optional = byPlace(slices.Clone(r.Findings)), byPlace(r.Optional) // Findings will shift
	r.indexAnswers()
	for _, e := range r.Answers {
		// In a partial program, a bug may lack its site because the handler is in an importing package.
		if e.Overrides == answers.NoSite || r.Partial && e.Answer == answers.Bug || r.isUnchecked(&e) {
			r.addSites(e.Key())
		}
	}
	r.Sites = slices.Clone(r.original)
	r.placed = map[*answers.Entry]*subject{}
	for i := range r.Answers {
		e := &r.Answers[i]
		r.subjectsOf(e.Key())
		if s := r.movedOutOfOutbox(e); s != nil {
			r.placed[e] = s
		} else if r.placed[e] == nil {
			r.placed[e] = r.follow(e)
		}
		switch s := r.placed[e]; {
		case s == nil: // the site is gone
		case s.Suppressed, s.isSettled(): // a comment or the code has settled it since
		case s.stored.Answer == answers.Bug:
			r.confirm(s) // even if outdated: only a repair or a new answer ends a known bug
		case !s.outdated:
			r.dismiss(s)
		}
	}
	r.Sites = slices.DeleteFunc(r.Sites, func(s verdict.Result) bool { return isAdded(&s) })
}

// indexAnswers leaves one answer for each site, and groups them. A merge may have left several that agree.
func (r *Run) indexAnswers() {
	r.given = map[answers.Key][]*answers.Entry{}
	kept := make([]answers.Entry, 0, len(r.Answers)) // never reallocated, so the pointers stay valid
	for _, e := range r.Answers {
		if !slices.ContainsFunc(r.given[e.Key()], e.SameSite) {
			kept = append(kept, e)
			r.given[e.Key()] = append(r.given[e.Key()], &kept[len(kept)-1])
		}
	}
	r.Answers = kept
}

// isSettled reports whether s is safe or has got its guard, and no answer says otherwise.
func (s *subject) isSettled() bool {
	return (s.Verdict == verdict.Safe || s.hasGainedGuard()) && (s.stored == nil || s.stored.Overrides != answers.SafeSite)
}

// hasGainedGuard reports whether the answer is about a violation, and a guard now stops all late
// messages but those of its gap. The gap is a question of its own.
func (s *subject) hasGainedGuard() bool {
	isOtherDoubt := func(why verdict.Reason) bool { return !why.IsSafe() && !guard.IsGap(why) }
	wasViolation := s.stored != nil && s.stored.Rule != s.Rule
	return wasViolation && s.Verdict == verdict.Unknown && slices.ContainsFunc(s.Reasons, guard.IsGap) && !slices.ContainsFunc(s.Reasons, isOtherDoubt)
}

// subjectsOf describes the sites with the given key and finds their answers.
func (r *Run) subjectsOf(key answers.Key) []*subject {
	if list, ok := r.subjects[key]; ok {
		return list
	}
	var list []*subject
	for _, i := range r.byKey[key] {
		s := &subject{Result: r.original[i], at: i}
		s.ops = r.code().operations(r.code().pathsOf(&s.Result))
		s.entry, s.finding = r.code().describe(&s.Result, s.ops), r.findingAt(&s.Result)
		list = append(list, s)
	}
	r.number(key, list)
	r.subjects[key] = list
	r.match(key, list)
	return list
}

// number gives an index to each of the sites of one key that have the same effects, in source order.
// Stored indexes may leave out the sites that [Run.hadOtherEffects] selects. If more answers fit the
// other sites that way, those sites come last.
func (r *Run) number(key answers.Key, list []*subject) {
	hadOtherEffects := map[*subject]bool{}
	for _, s := range list {
		hadOtherEffects[s] = r.hadOtherEffects(s)
	}
	numberInOrder := func(list []*subject) (answered int) {
		for i, s := range list {
			s.entry.Index = slicex.Count(list[:i], func(earlier *subject) bool { return slices.Equal(earlier.entry.Effects, s.entry.Effects) })
			answered += ir.Btoi(!hadOtherEffects[s] && slices.ContainsFunc(r.given[key], s.entry.SameSite))
		}
		return answered
	}
	countedFirst := slices.SortedStableFunc(slices.Values(list), func(a, b *subject) int {
		return ir.Btoi(hadOtherEffects[a]) - ir.Btoi(hadOtherEffects[b])
	})
	if former, present := numberInOrder(countedFirst), numberInOrder(list); former > present {
		numberInOrder(countedFirst)
	}
}

// hadOtherEffects reports whether a stored answer may describe s otherwise. Some take the site of a
// withheld guess for an unknown one, whose effects include that of the guess.
func (r *Run) hadOtherEffects(s *subject) bool {
	if s.finding == nil || !s.finding.IsWithheldGuess() {
		return false
	}
	former := s.Result
	former.Verdict, former.Reasons = verdict.Unknown, []verdict.Reason{s.finding.Doubt.Reason}
	return !slices.Equal(r.code().describe(&former, s.ops).Effects, s.entry.Effects)
}

// match pairs the sites of one key with their answers. An answer whose site no longer
// has the same effects goes to the first undecided site that resembles it.
func (r *Run) match(key answers.Key, list []*subject) {
	var moved []*answers.Entry
	for _, e := range r.given[key] {
		if at := slices.IndexFunc(list, func(s *subject) bool { return s.entry.SameSite(e) }); at >= 0 {
			s := list[at]
			s.stored, s.outdated = e, s.hasNewViolation(e) || r.hasNewHandler(s, e)
		} else {
			moved = append(moved, e)
		}
	}
	moved = slices.DeleteFunc(moved, func(e *answers.Entry) bool { return r.matchReworded(e, list) })
	for _, e := range moved {
		for _, s := range list {
			if s.stored == nil && s.Verdict != verdict.Safe && overlap(s.entry.Effects, e.Effects) {
				s.stored, s.outdated = e, s.hasNewViolation(e) || !r.Partial
				break
			}
		}
	}
	for _, s := range list {
		if s.stored != nil {
			s.entry.Overrides, r.placed[s.stored] = s.stored.Overrides, s
		}
	}
}

// hasNewViolation reports whether the rule now shows a violation that the user did not
// accept in e, as after the removal of a guard.
func (s *subject) hasNewViolation(e *answers.Entry) bool {
	return e.Answer != answers.Bug && violation(&s.Result) != "" && s.entry.Rule != e.Rule
}

func isAt(f *finding.Finding, s *verdict.Result) bool { return f.Pos == s.Site && f.Rule == s.Rule }

func (r *Run) findingAt(s *verdict.Result) *finding.Finding {
	at := place{s.Rule, s.Site}
	if f := cmp.Or(r.reported[at], r.optional[at]); f != nil {
		return new(*f)
	}
	return nil
}

// dismiss removes the finding of a site. One that is fine becomes safe; one that is accepted
// keeps its verdict, and is suppressed.
func (r *Run) dismiss(s *subject) {
	site := &r.Sites[s.at]
	switch {
	case s.stored.Answer == answers.Fine:
		site.Verdict, site.Category, site.Triage = verdict.Safe, "", verdict.Decided
		site.Reasons = []verdict.Reason{verdict.AnsweredFine.With(s.stored.Reason)}
	case s.stored.Overrides != "": // the user has shown that it is not safe
		site.Verdict, site.Category, site.Triage, site.Suppressed = verdict.Unsafe, defaultCategory[s.Rule], verdict.Decided, true
		site.Reasons = []verdict.Reason{verdict.AnsweredBug.With(s.stored.Reason)}
	default:
		site.Suppressed = true
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f finding.Finding) bool { return isAt(&f, site) })
	delete(r.reported, place{site.Rule, site.Site})
}

// confirm makes a site a finding, unless it already is one.
func (r *Run) confirm(s *subject) {
	site := &r.Sites[s.at]
	if i := slices.IndexFunc(r.Findings, func(f finding.Finding) bool { return isAt(&f, site) }); i >= 0 {
		impact.Confirm(&r.Findings[i])
		r.reported[place{site.Rule, site.Site}] = new(r.Findings[i])
		return
	}
	f := s.finding
	if f == nil {
		if !isCoreRule(s.Rule) && s.stored.Rule == s.Rule {
			return // only a violation of such a rule can be confirmed
		}
		f = r.newFinding(s)
	}
	confirmed := *f
	confirmed.Message += " (confirmed in review" + prefixed(": ", s.stored.Reason) + ")"
	impact.Confirm(&confirmed)
	r.Findings = append(r.Findings, confirmed)
	r.reported[place{site.Rule, site.Site}] = &confirmed
	site.Verdict, site.Category, site.Triage = verdict.Unsafe, f.Category, verdict.Decided
	site.Reasons = []verdict.Reason{verdict.AnsweredBug.With(confirmed.Message)}
}

// newFinding returns the finding for a site at which the rule found no violation.
func (r *Run) newFinding(s *subject) *finding.Finding {
	f := &finding.Finding{
		Rule: s.Rule, Category: defaultCategory[s.Rule], Tier: finding.Warning, Evidence: finding.Declared,
		Pos: s.Site, End: s.End, Package: s.Package, Function: s.Function, Callee: s.entry.Call,
		Message: s.failure(),
		// An inbox needs only the write. The other fixes need the path that the rule did not find.
		PlanOnly: s.Rule != rulename.MissingInbox || s.Kind != verdict.Write,
	}
	if !isCoreRule(s.Rule) {
		f.Message = s.Callee + " is not known to be repaired: " + s.Reasons[0].String()
	}
	if _, category, ok := strings.Cut(s.stored.Rule, "/"); ok {
		f.Category = category
	}
	pass := check.NewPass(s.Rule, r.Program)
	for _, o := range s.ops {
		f.Chains = append(f.Chains, pass.Chains(check.Site{Calls: o.path})...)
	}
	last := s.Site
	if o := s.mainOperation(); o != nil && s.Kind == verdict.Write && r.Program.IR.Own[o.path.last().Func.Package] {
		last = o.path.last().Node.Pos.Start()
		f.Flow = append(f.Flow, finding.Step{Pos: last, Message: o.path.last().Node.Text + " " + o.predicate(s.Rule)})
	}
	if len(f.Flow) == 0 || last != s.Site {
		f.Flow = slices.Insert(f.Flow, 0, finding.Step{Pos: s.Site, Message: cmp.Or(s.stored.Reason, "confirmed in review")})
	}
	f.Flow[len(f.Flow)-1].Crash = true
	return f
}

// prefixed returns text with a prefix, or "" if text is empty.
func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

// SplitAnswers returns the answers whose sites are gone or have become safe, and the others.
func (r *Run) SplitAnswers() (obsolete, inUse []*answers.Entry) {
	for i := range r.Answers {
		e := &r.Answers[i]
		if s := r.placed[e]; s == nil || s.isSettled() {
			obsolete = append(obsolete, e)
		} else {
			inUse = append(inUse, e)
		}
	}
	return obsolete, inUse
}
