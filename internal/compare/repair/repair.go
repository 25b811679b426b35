// Package repair says what became of a finding that only the compared revision has. The answer is
// its [Fate]: repaired, removed, suppressed or not proven.
//
// The evidence comes first: the verdicts of the sites that have taken the finding's place (verdicts.go),
// and what verdicts do not show, such as the settings and dead code. A repair must then withstand
// each reason to doubt it (doubts.go). One that is not proven gets an instruction (remedies.go).
//
// # Known limits
//
// These repairs may be right, but are not proven:
//   - an outbox in Redis or DynamoDB;
//   - a relay that marks a row as sent when the broker refuses it as a duplicate;
//   - a consumer without redelivery;
//   - a duplicate check in a middleware;
//   - a conditional update as a claim in MongoDB;
//   - a retry in place of work that first looks something up;
//   - a skipped acknowledgement in a declared handler that loops over its messages itself;
//   - a guard that leaves a column outside, or that excludes only the final states;
//   - a relay that a library's callback starts;
//   - an outbox beside a direct publish whose order does not matter.
//
// These mistakes can count as repaired, beside those that the printed list names (caveats.go):
//   - deleting an event whose table a poller reads;
//   - never acknowledging a late message that is rejected by a guard in Go or in a Kafka loop.
package repair

import (
	"cmp"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Status says why a finding is no longer reported. The lowest needs most attention.
type Status uint8

const (
	NotProven  Status = iota // the operation remains, and is not known to be safe
	Suppressed               // a comment, setting or answer hides it
	Repaired                 // the code shows that the operation is safe
	Removed                  // the operation is gone
)

func (s Status) String() string {
	return [...]string{"not-proven", "suppressed", "repaired", "removed"}[s]
}

// A Fate is what became of a finding.
type Fate struct {
	Status Status
	// Evidence is the reason for the status, and Pos its place in the new revision, if any.
	Evidence string
	Pos      token.Position
	// Code is that of the reason which Evidence quotes, if it quotes one.
	Code verdict.Code
	// Function is the one that has the code now, if that is known, and Places are all the sites that decide.
	Function string
	Places   []token.Position
	// KeepsCheck reports whether a duplicate check remains undecided, so that only its writes decide.
	KeepsCheck bool
	// doubtful is the call that keeps a repair from being proven, if that is known.
	doubtful token.Position
	// needsReview reports whether it is not proven because the analysis does not know its form, and not for a flaw.
	needsReview bool
	// remedy is the change that may prove it, or "". blockers are the unsafe sites that keep it from being proven.
	remedy   string
	blockers []*verdict.Result
}

// toDo returns f with the change that may prove it.
func (f Fate) toDo(remedy string) Fate {
	f.remedy = remedy
	return f
}

// blockedBy returns f with the sites that keep it from being proven. Only those with a finding are named to the user.
func (f Fate) blockedBy(sites ...*match.Site) Fate {
	f.blockers = slicex.Map(sites, func(s *match.Site) *verdict.Result { return s.Result })
	return f
}

// switchedOff is the fate of a finding in code that has become dead.
var switchedOff = Fate{Status: Removed, Evidence: "no program runs the code any more", Code: verdict.Unreachable}

// A Change leads from a commit to the work tree.
type Change struct {
	Base  *analyzed.Commit
	Now   *analyzed.Tree
	Pairs match.Pairing
	Flows *protection.Change
	// Required holds the fingerprints of the findings of Base that must be repaired.
	Required []string
	// IsBaseBroken reports whether only Base has code that could not be analyzed.
	IsBaseBroken bool

	// TurnsOff reports whether the settings keep a finding from being reported.
	TurnsOff func(*finding.Finding) bool
	// IsUnloaded reports whether a file that should be linted was not loaded.
	IsUnloaded func(file string) bool
	// MayAffect reports whether the first file may be analyzed together with the second.
	MayAffect func(file, other string) bool
	// Show returns a file's name as the user sees it.
	Show func(file string) string
}

// A Gone is a finding that only the compared revision has.
type Gone struct {
	Finding finding.Finding
	Fate
	Rest
	// site is that of the finding.
	site *verdict.Result
}

// IsReplacedIn reports whether g is about nothing but a publish that the repair of other has replaced, as an
// outbox does. Its status is Removed, but no work was deleted.
func (g Gone) IsReplacedIn(other Gone) bool {
	isPublishGone := g.Status == Removed && g.Code != verdict.Unreachable && match.OnlyPublishes(g.site)
	return isPublishGone && other.Status == Repaired && other.site.Kind == verdict.Publish && other.Finding.Pos == g.Finding.Pos
}

// Gone returns the findings of the base that the work tree lacks, those that need attention first.
// hasComment reports whether a comment accepts that a call of the work tree lacks a protection.
func (c *Change) Gone(hasComment func(protection.Call) bool) (list []Gone) {
	unread := c.newlyUnread()
	for i, f := range c.Base.Findings {
		fate, isGone := ByVerdicts(c.Pairs, i)
		if !isGone || f.Rule == finding.DirectiveRule {
			continue
		}
		r := &repair{Change: c, finding: &f, old: c.Pairs.Old[i].Result, Fate: fate, flows: c.Now.Flows, unread: unread, hasComment: hasComment}
		r.completeEvidence()
		isRequired := slices.Contains(c.Required, f.Fingerprint)
		if r.Code == verdict.Unreachable && c.IsBaseBroken { // such a base cannot tell dead code
			if !isRequired {
				continue
			}
			r.Evidence = "no program runs the code"
		}
		r.weighDoubts()
		if _, isOwn := c.Now.Bodies[r.doubtful.Filename]; isOwn && r.Status == NotProven {
			r.Pos = r.doubtful
		}
		if r.Status == Repaired && isShownElsewhere(r.old, &f) {
			r.Pos = r.presentPos()
		}
		if finding.IsWithheld(f) && r.Status != Repaired && !isRequired {
			continue // nobody was asked to repair it
		}
		list = append(list, Gone{Finding: f, Fate: r.Fate, Rest: r.rest(), site: r.old})
	}
	slices.SortStableFunc(list, func(a, b Gone) int { return cmp.Compare(a.Status, b.Status) })
	return list
}

// isShownElsewhere reports whether the sites that show the repair of f, whose site is old, would not help to find it.
func isShownElsewhere(old *verdict.Result, f *finding.Finding) bool {
	switch {
	case old.Kind == verdict.Producer: // they are the publishes, which may be anywhere
		return true
	case old.Rule == rulename.OutboxRelay: // they are in the generated code that the finding stands for
		return f.InHelper != nil
	}
	return false
}

// A repair is a finding of the base whose fate is being decided.
type repair struct {
	*Change
	Fate
	finding *finding.Finding
	// old is the site of the finding.
	old *verdict.Result
	// flows are those of the work tree in which a doubt is sought; see firstDoubt.
	flows []protection.Flow
	// writes holds, for a repair with an outbox, the changes that the old publish followed.
	writes []protection.Write
	// unread is the result of newlyUnread.
	unread []token.Position
	// hasComment is the argument of [Change.Gone].
	hasComment func(protection.Call) bool
	// restsOnFlows reports whether the flows show a retry that the verdicts do not; see retriesNow.
	restsOnFlows bool
}

// newlyUnread returns the functions without a readable body that the change has edited, or may have broken.
// A change can do so without adding an error, as by using the result of code that was broken already.
func (c *Change) newlyUnread() (list []token.Position) {
	base := c.Base
	for _, file := range slices.Sorted(maps.Keys(c.Now.Broken)) {
		for _, lines := range c.Now.Broken[file] {
			inner := changes.Place{From: lines.From + 1, To: lines.To - 1} // Removed includes the neighboring lines
			wasBroken := slices.ContainsFunc(base.Broken[base.Lines.Origin(file)], func(old changes.Place) bool {
				return base.Lines.Renumber(file, old.From) == lines.From
			})
			if !wasBroken || base.Lines.Added(file, inner) || base.Lines.Removed(file, inner) {
				list = append(list, token.Position{Filename: file, Line: lines.From, Column: 1})
			}
		}
	}
	return list
}

// completeEvidence adds to the fate of r what verdicts do not show.
func (r *repair) completeEvidence() {
	// home is the function that had the finding. The code may have moved from there to r.Function.
	home := match.Function(r.finding.Package, r.finding.Function)
	homeIsLive := r.Now.Functions[home].IsLive
	moved := *r.finding
	moved.Pos = r.Base.Renumber(moved.Pos)
	switch {
	case r.TurnsOff(&moved):
		r.Fate = Fate{Status: Suppressed, Evidence: "the settings turn off the rule or exclude the file"}
	case r.Status == Removed && r.IsUnloaded(moved.Pos.Filename):
		r.Fate = Fate{Status: NotProven, Evidence: "its file is no longer analyzed", remedy: "make that file part of the build, or pass its -tags"}
	case r.Code == verdict.Unreachable && homeIsLive && r.old.Kind == verdict.Publish:
		// The publish has moved into dead code, such as a relay that nothing starts.
		r.Fate = Fate{Status: NotProven, Evidence: "the write remains, but no program sends its event", remedy: startRelay}
	case r.Status == Repaired && (r.Code == verdict.OutboxInTx || r.Code == verdict.OutboxWakeUp):
		r.findOwnEvent()
	case r.Status != NotProven:
	case !homeIsLive && r.hasDeadFunction(cmp.Or(r.Function, home)):
		r.Fate = switchedOff
	case r.old.Rule == rulename.EarlyAck && r.retriesNow(r.finding, r.Fate):
		r.Status, r.Evidence, r.restsOnFlows = Repaired, "a failure of the work now leaves the message with its sender", true
		r.Pos = r.presentPos() // instead of the unrelated step that was in doubt
	}
}

// presentPos returns the place of the finding in the new revision, or none if the change has edited that line.
func (r *repair) presentPos() token.Position {
	if pos := r.Base.Renumber(r.finding.Pos); pos.IsValid() {
		return pos
	}
	return token.Position{}
}

// findOwnEvent sets r.writes, and moves the evidence to the event that commits with them.
// The other places may store the events of other findings in the same function.
func (r *repair) findOwnEvent() {
	r.writes = r.Flows.Writes(r.finding.Pos, r.finding.Changes, r.Places)
	isOwn := func(pos token.Position) bool {
		return slices.ContainsFunc(r.writes, func(w protection.Write) bool {
			return slices.ContainsFunc(w.Events, func(c protection.Call) bool { return c.IsOnLine(pos) })
		})
	}
	if i := slices.IndexFunc(r.Places, isOwn); i >= 0 && !isOwn(r.Pos) {
		r.Pos = r.Places[i]
	}
}

// hasDeadFunction reports whether the named function exists, but no program runs it.
func (c *Change) hasDeadFunction(name string) bool {
	function, ok := c.Now.Functions[name]
	return ok && !function.IsLive
}

// retriesNow reports whether the work that the earlyack finding f could lose is now retried, although
// the verdict on the acknowledgement is not safe. That verdict covers all steps of the handler:
//
//	if err := save(m); err != nil { return err } // f was here, and is repaired
//	_ = notify(m)                                // leaves the verdict unknown
func (c *Change) retriesNow(f *finding.Finding, fate Fate) bool {
	switch {
	case !IsAboutOtherStep(fate):
		return false
	case f.Category == category.OnFailure:
		return c.Flows.RetriesFailure(f.Pos, c.droppedErrors())
	}
	// The acknowledgement came too early. Now the only doubt is about a dropped error.
	dropsError := fate.Code == verdict.AuxiliaryName || fate.Code == verdict.ErrorIgnored
	return dropsError && c.Flows.RetriesAllWork(fate.Function)
}

// IsAboutOtherStep reports whether the reason why an earlyack finding is not proven repaired may
// concern another step of its handler. See retriesNow for an example.
func IsAboutOtherStep(fate Fate) bool {
	switch fate.Code {
	case verdict.OptionalStep, verdict.ErrorIgnored, verdict.AuxiliaryName, verdict.NotificationName:
		return true // the error of some step is dropped, perhaps on purpose
	case verdict.CalleeUnresolved, verdict.LibraryUnresolved, verdict.ActionUnresolved:
		return true // some step could not be read
	}
	return !fate.Pos.IsValid() // no place in the new code is to blame
}

// droppedErrors returns the calls that are reported because their failure is acknowledged.
func (c *Change) droppedErrors() (calls []token.Position) {
	for _, f := range c.Base.Findings {
		if f.Category == category.OnFailure {
			calls = append(calls, f.Pos)
		}
	}
	return calls
}
