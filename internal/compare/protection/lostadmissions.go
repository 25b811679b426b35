package protection

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the guards that admit a state or version which they have rejected; see admissions.go.

// compareAdmissions reports a step that now takes effect for a stored value for which it did not.
func (c *comparison) compareAdmissions(was, is *Step) {
	for _, before := range was.Admissions {
		i := slices.IndexFunc(is.Admissions, before.isAbout)
		if i < 0 {
			continue
		}
		l, ok := widening(before, is.Admissions[i], is)
		switch {
		case !ok:
			continue
		case c.now.Unread > c.old.Unread, c.gainsClaim(): // other code may guard it now
			continue
		case testsMore(was, is, before.Column): // the new test may imply the old one, or admit only a rare row, such as one whose lease has expired
			l.IsNote = true
		case l.Harm == harmRepeated: // an inbox stops the duplicate anyway
			l.IsNote = l.IsNote || c.remaining((*Step).isClaim) != nil
		}
		l.Clue, l.Related, l.Former = before.Column, is.testsOf(before.Column), was.testsOf(before.Column)
		if l.NewState != "" {
			l.Clue = l.NewState
		}
		c.report(is, l)
	}
}

// widening describes the first value that the step s has come to admit.
func widening(before, after Admission, s *Step) (_ Loss, ok bool) {
	opens := func(was, is sqltext.Match) bool { return was == sqltext.Fails && is == sqltext.MayPass }
	l := Loss{Rule: rulename.AssignState, After: "it does not", Harm: harmOverwrites}
	if !sameTable(s.Target, before.Table) { // it overwrites nothing
		l.Rule, l.Harm = rulename.CheckThenAct, harmRepeated
	}
	switch {
	case !before.IsVersion:
	case opens(before.Older, after.Older):
		l.Before = fmt.Sprintf("%s skipped a message older than the stored %s", s, before.Column)
		return l, true
	case opens(before.Same, after.Same) && s.addsUp():
		l.Rule, l.Harm = rulename.CheckThenAct, harmRepeated
		l.Before = fmt.Sprintf("%s skipped a message with the stored %s", s, before.Column)
		return l, true
	default:
		return l, false
	}
	for _, named := range slices.Concat(after.States, before.States) {
		was, is := before.answerFor(named.State), after.answerFor(named.State)
		if opens(was.Match, is.Match) && !is.IsTarget && occursInBoth(named.State, before, after) {
			l.Before = fmt.Sprintf("%s skipped a row whose %s is %q", s, before.Column, named.State)
			if l.Harm == harmOverwrites {
				l.After, l.Harm, l.IsTransition = "it allows "+transition(named.State, after), harmLateStep, true
			}
			if !before.names(named.State) {
				l.NewState = named.State
			}
			l.IsNote = hasNewTarget(before, after, named.State)
			return l, true
		}
	}
	return l, false
}

// transition names the step from a state to the one that the write of a stores.
func transition(from string, a Admission) string {
	if i := slices.IndexFunc(a.States, func(s StateAnswer) bool { return s.IsTarget }); i >= 0 {
		return fmt.Sprintf("%q to %q", from, a.States[i].State)
	}
	if a.IsOpen {
		return fmt.Sprintf("%q to the message's %s", from, a.Column)
	}
	return fmt.Sprintf("a change in the state %q", from)
}

// hasNewTarget reports whether the change may add a state that follows the given one, as delivered follows shipped.
func hasNewTarget(before, after Admission, state string) bool {
	isNew := func(name string) bool {
		return name != state && isNumber(name) == isNumber(state) && !before.names(name) && !slices.Contains(before.Others, name)
	}
	isNewTarget := func(s StateAnswer) bool {
		return isNew(s.State) && (s.Match == sqltext.Fails || before.Other != sqltext.Fails)
	}
	return slices.ContainsFunc(after.States, isNewTarget) || after.IsOpen && slices.ContainsFunc(after.Others, isNew)
}

func isNumber(state string) bool {
	_, err := strconv.Atoi(state)
	return err == nil
}

// answerFor returns the answer of a for any state.
func (a Admission) answerFor(state string) StateAnswer {
	if i := slices.IndexFunc(a.States, func(s StateAnswer) bool { return s.State == state }); i >= 0 {
		return a.States[i]
	}
	return StateAnswer{Match: a.Other}
}

func (a Admission) names(state string) bool { return a.answerFor(state).State != "" }

// namesMore reports whether a names a state that other does not.
func (a Admission) namesMore(other Admission) bool {
	return slices.ContainsFunc(a.States, func(s StateAnswer) bool { return !other.names(s.State) })
}

// occursInBoth reports whether a row may have the state in both revisions, so that the change neither
// introduces, retires nor renames it.
func occursInBoth(state string, before, after Admission) bool {
	was, is := before.answerFor(state), after.answerFor(state)
	switch isRenamed := before.namesMore(after) && after.namesMore(before); {
	case isNumber(state) && isRenamed: // a new constant may have renumbered the others
		return false
	case before.names(state) && after.names(state):
		return true
	case isRenamed:
		return false
	case !before.names(state) && len(before.Others) > 0 && !slices.Contains(before.Others, state) && slices.Contains(after.Others, state):
		return false // the guard lists the states that a message may set, and this is the first change to list it
	case before.names(state): // only the guard named it, and messages still supply it
		return !was.IsStored && after.IsOpen
	}
	return !is.IsStored && before.IsOpen
}

// testsMore reports whether the step now depends on stored data, besides the column, on which it did not.
func testsMore(was, is *Step, column string) bool {
	known := slices.Concat(was.DependsOn, was.Compared, []string{normalize(column)})
	return slices.ContainsFunc(slices.Concat(is.DependsOn, is.Compared), func(name string) bool { return !slices.Contains(known, name) })
}

// testsOf returns the places at which the code tests a column before s.
func (s *Step) testsOf(column string) (places []Call) {
	for _, g := range s.Guards {
		if g.Column == normalize(column) {
			places = append(places, g.At)
		}
	}
	return places
}
