package protection

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file says which protections of the edited code are still found. It reads the facts that the
// comparison uses, and decides nothing. Where they do not show a state, it leaves the protection out.

// A State says what a change has done to a protection.
type State uint8

// The states. Of several protections with one name, the greatest counts.
const (
	unstated  State = iota // the code shows none of the others
	Added                  // only the new revision shows it
	Remains                // it is still found, which does not prove that it works
	NotProven              // the old revision shows it, and it is gone or has a new fault
)

func (s State) String() string {
	return [...]string{Added: "added", Remains: "remains", NotProven: "not-proven"}[s]
}

// A Touched is a protection with a step in edited code.
type Touched struct {
	// Name is a noun phrase such as "an inbox on payments".
	Name  string
	State State
	// Missing is set if it is no longer found, and nothing explains that.
	Missing *Missing
}

// A Missing says where the old revision has a protection that the new one lacks.
type Missing struct {
	At Call
	// Runner is "" if no code has the protection. Otherwise it names what has stopped running it.
	Runner string
}

// Edits is what the rest of a comparison knows of a change.
type Edits struct {
	Old, Now Side
	Losses   []Loss
	// Repairs holds the old findings that the report shows as gone.
	Repairs []Repair
}

// A Side describes one revision.
type Side struct {
	IsEdited func(Call) bool
	Sites    []verdict.Result
}

// A Repair is the rule and the function of a finding that is gone.
type Repair struct{ Rule, Package, Function string }

// A standing is what one revision shows of a safeguard.
type standing uint8

const (
	absent    standing = iota
	resembled          // some code looks like it, or may be it
	contested          // a rule has a finding that contradicts it, or could not prove it
	shown
)

// A function identifies a declared function in both revisions.
type function struct{ pkg, name string }

func (c Call) function() function { return function{c.Package, c.Function} }

// A survey holds the safeguards and verdicts of one revision.
type survey struct {
	isEdited func(Call) bool
	flows    []Flow
	byFlow   []safeguards
	merged   safeguards
	sites    map[function][]*verdict.Result
}

func newSurvey(flows []Flow, side Side) *survey {
	s := &survey{isEdited: side.IsEdited, flows: flows, merged: safeguards{}, sites: map[function][]*verdict.Result{}}
	for i := range flows {
		s.byFlow = append(s.byFlow, safeguardsOf(&flows[i]))
		for n, g := range s.byFlow[i] {
			s.merged[n] = append(s.merged[n], g...)
		}
	}
	for i := range side.Sites {
		site := &side.Sites[i]
		f := function{site.Package, ir.DeclaredName(site.Function)}
		s.sites[f] = append(s.sites[f], site)
	}
	return s
}

// touches reports whether the change edits a function of g.
func (s *survey) touches(g safeguard) bool {
	return slices.ContainsFunc(g, func(u use) bool {
		return slices.ContainsFunc(u.own, s.isEdited) || slices.ContainsFunc(u.inputs, s.isEdited)
	})
}

func (s *survey) standingOf(k kind, g safeguard) standing {
	if len(g) == 0 {
		return absent
	}
	result := resembled
	for _, u := range g {
		isProven := !k.isOrderOfSteps() // only its rule can tell that order
		for _, site := range s.judgments(k, u) {
			switch {
			case site.Verdict == verdict.Unsafe, site.Verdict == verdict.Unknown && k.isOrderOfSteps():
				return contested
			case slices.ContainsFunc(site.Reasons, func(r verdict.Reason) bool { return proofs[r.Code] != "" }):
				isProven = true
			}
		}
		if u.isShown && isProven {
			result = shown
		}
	}
	return result
}

// judgments returns the sites at which a rule has judged u, a protection of kind k.
func (s *survey) judgments(k kind, u use) (sites []*verdict.Result) {
	for _, c := range u.path {
		for _, site := range s.sites[c.function()] {
			isAbout := k.isOrderOfSteps() || u.statement().IsOnLine(site.Site) || slices.ContainsFunc(site.Calls, u.statement().IsOnLine)
			if isAbout && slices.Contains(kinds[k].judges, site.Rule) {
				sites = append(sites, site)
			}
		}
	}
	return sites
}

// counterparts returns the uses of n, in any flow, that may be g in the other revision: they are in
// the same function, or in edited code to which g has moved. isGone reports whether g's own code was edited.
func (s *survey) counterparts(n name, g safeguard, isGone bool) safeguard {
	return slices.DeleteFunc(slices.Clone(s.merged[n]), func(u use) bool {
		isSame := func(other use) bool { return other.statement().sharesFunc(u.statement()) }
		return !slices.ContainsFunc(g, isSame) && !(isGone && s.isEdited(u.statement()))
	})
}

// editsStatementOf reports whether the change edits the function that has a statement of g.
func (s *survey) editsStatementOf(g safeguard) bool {
	return slices.ContainsFunc(g, func(u use) bool { return s.isEdited(u.statement()) })
}

// A tally collects the touched protections of a change.
type tally struct {
	Edits
	old, now *survey
	pairs    matching
	touched  map[name]Touched
}

// Touched returns the protections with a step in edited code, sorted by kind and name.
func (ch *Change) Touched(e Edits) []Touched {
	t := &tally{e, newSurvey(ch.old, e.Old), newSurvey(ch.now, e.Now), ch.flows(), map[name]Touched{}}
	for i, j := range t.pairs.forward {
		t.addFlows(i, j)
	}
	for j, i := range t.pairs.backward {
		if i < 0 {
			t.addFlows(i, j)
		}
	}
	t.addOptions(optionsOf(ch.old), optionsOf(ch.now))
	return slicex.Map(slices.SortedFunc(maps.Keys(t.touched), compareNames), func(n name) Touched { return t.touched[n] })
}

// editedNames returns the names of the safeguards that have a step in edited code.
func (t *tally) editedNames(old, now safeguards) []name {
	names := slices.Concat(slices.Collect(maps.Keys(old)), slices.Collect(maps.Keys(now)))
	slices.SortFunc(names, compareNames)
	return slices.DeleteFunc(slices.Compact(names), func(n name) bool { return !t.old.touches(old[n]) && !t.now.touches(now[n]) })
}

func (t *tally) addOptions(old, now safeguards) {
	for _, n := range t.editedNames(old, now) {
		state := t.stateOf(n, old[n], now[n])
		t.record(n, state, nil)
		if state == NotProven && len(now[n]) == 0 && !isReplaced(n, old, now) {
			t.record(n, state, &Missing{At: t.placeOf(old[n])})
		}
	}
}

// addFlows compares the old flow i with the new flow j. Either is -1 if the other has no partner.
func (t *tally) addFlows(i, j int) {
	var old, now safeguards
	if i >= 0 {
		old = t.old.byFlow[i]
	}
	if j >= 0 {
		now = t.now.byFlow[j]
	}
	// A flow without a partner, or one that leaves shared code to another, has its steps anywhere.
	isOldPartial, isNowPartial := i < 0 || len(t.old.flows[i].Omitted) > 0, j < 0 || len(t.now.flows[j].Omitted) > 0
	for _, n := range t.editedNames(old, now) {
		was, is := old[n], now[n]
		switch {
		case len(was) == 0 && isOldPartial:
			was = t.old.counterparts(n, is, t.now.editsStatementOf(is))
		case len(is) == 0 && (isNowPartial || t.isGainedElsewhere(n)):
			if is = t.now.counterparts(n, was, t.old.editsStatementOf(was)); len(is) == 0 && j < 0 && len(t.now.merged[n]) > 0 {
				continue // an entry point was deleted with its own statement, and other code has the same protection
			}
		}
		state := t.stateOf(n, was, is)
		t.record(n, state, nil)
		if state == NotProven && !isReplaced(n, old, now) && !t.mayHide(i, j) {
			t.record(n, state, t.missing(n, was, is))
		}
	}
}

func (t *tally) record(n name, state State, missing *Missing) {
	if known := t.touched[n]; state != unstated {
		t.touched[n] = Touched{n.String(), max(known.State, state), cmp.Or(known.Missing, missing)}
	}
}

func (t *tally) stateOf(n name, was, is safeguard) State {
	before, after := t.old.standingOf(n.kind, was), t.now.standingOf(n.kind, is)
	isLost := len(is) == 0 || is.protectsLessThan(was) || was.isLive() && !is.isLive()
	switch {
	case before == contested: // the fault or doubt is not the work of this change
		return unstated
	case before != shown && after == shown:
		return Added
	case before != shown:
		return unstated
	case isLost && t.isRepaired(n.kind, was): // as when an outbox takes over a publish with its key
		return unstated
	case isLost, after == contested, t.isWeakened(n.kind, is):
		return NotProven
	case after == shown:
		return Remains
	}
	return unstated
}

// missing returns where was is, if it is no longer found. is holds what has taken its place.
func (t *tally) missing(n name, was, is safeguard) *Missing {
	m := &Missing{At: t.placeOf(was)}
	switch {
	case n.kind == aLateAck: // it is absent only if the handler is, which the report says in other ways
		return nil
	case len(is) > 0 && was.isLive() && !is.isLive():
		m.Runner = "a program"
	case len(is) > 0:
		return nil
	case len(t.now.merged[n]) > 0:
		m.Runner = was[0].own[0].Function
	}
	return m
}

// placeOf returns the place of g, a shown safeguard of the old revision, that tells a reader most.
func (t *tally) placeOf(g safeguard) Call {
	u := g[slices.IndexFunc(g, func(u use) bool { return u.isShown })]
	if u.test.Pos.Line > 0 {
		return u.test
	}
	for _, c := range slices.Backward(u.own) {
		if t.old.isEdited(c) {
			return c
		}
	}
	return u.statement()
}

// isGainedElsewhere reports whether a flow has n although its old partner lacked it, as when work moves to another entry point.
func (t *tally) isGainedElsewhere(n name) bool {
	for j, i := range t.pairs.backward {
		if len(t.now.byFlow[j][n]) > 0 && (i < 0 || len(t.old.byFlow[i][n]) == 0) {
			return true
		}
	}
	return false
}

// isReplaced reports whether now has gained a protection with the purpose of n, as when a table is renamed.
func isReplaced(n name, old, now safeguards) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(now)), func(other name) bool { return len(old[other]) == 0 && other.mayReplace(n.kind) })
}

// mayHide reports whether less of the new flow j was read than of the old flow i.
func (t *tally) mayHide(i, j int) bool {
	unread := func(f *Flow) int {
		count := f.Unread
		for k := range f.Steps {
			count += f.Steps[k].Opaque + f.Steps[k].Deepest
		}
		return count
	}
	if j < 0 { // the entry point may have become too large
		abandoned := func(flows []Flow) int { return slicex.Count(flows, func(f Flow) bool { return f.Abandoned.Line > 0 }) }
		return abandoned(t.now.flows) > abandoned(t.old.flows)
	}
	return i >= 0 && unread(&t.now.flows[j]) > unread(&t.old.flows[i])
}

// isRepaired reports whether a finding that is gone explains the absence of g, an old protection of kind k.
func (t *tally) isRepaired(k kind, g safeguard) bool {
	return slices.ContainsFunc(t.Repairs, func(r Repair) bool {
		isInFunction := func(c Call) bool { return c.function() == function{r.Package, ir.DeclaredName(r.Function)} }
		isOnPath := func(u use) bool { return slices.ContainsFunc(u.path, isInFunction) }
		return slices.Contains(kinds[k].concerns, r.Rule) && (k == anOption || slices.ContainsFunc(g, isOnPath))
	})
}

// isWeakened reports whether the comparison has found a loss at a statement of g, a protection of kind k.
func (t *tally) isWeakened(k kind, g safeguard) bool {
	return slices.ContainsFunc(t.Losses, func(l Loss) bool {
		at := l.Path[len(l.Path)-1].Pos.Start()
		return slices.Contains(kinds[k].concerns, l.Rule) && slices.ContainsFunc(g, func(u use) bool { return u.statement().IsOnLine(at) })
	})
}

func (g safeguard) isLive() bool { return slices.ContainsFunc(g, func(u use) bool { return u.isLive }) }

// protectsLessThan reports whether g has fewer steps than old, and fewer statements. A refactoring may
// merge statements into a helper, or calls of a helper into one, but seldom does both.
func (g safeguard) protectsLessThan(old safeguard) bool {
	distinct := func(g safeguard) int { return len(slicex.AppendNew(nil, slicex.Map(g, use.statement)...)) }
	return len(g) < len(old) && distinct(g) < distinct(old)
}
