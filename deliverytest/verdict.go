package deliverytest

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file judges the outcome of a trial, and words its failure.

// An acceptance is a call of [Service.Accept].
type acceptance struct {
	what, reason string
	// at is the position of the call.
	at string
}

// ignoredErrors names one bug that shows at each step: the handler, or its loop, acknowledges after an error.
const ignoredErrors = "ignored errors"

// earlyAck names the doubt about a program that gives no sign of having handled a message.
const earlyAck = "early acknowledgement"

// placeholder stands for the reason in a suggested acceptance.
const placeholder = "REASON"

func callerOfCaller() string {
	_, file, line, _ := runtime.Caller(2)
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

// verdicts holds what the trials so far have shown.
type verdicts struct {
	// needed holds the acceptances that a trial has used, and told the failures whose story was printed.
	needed, told []string
	// failed holds the trials that were reported.
	failed []*trial
	// isMisused reports whether the test itself is at fault, so that further trials would fail alike.
	isMisused bool
}

// A harm is one thing that is wrong with an outcome, and the name under which it can be accepted.
type harm struct{ name, text string }

func (u *suite) judge(t *testing.T, tr *trial) {
	t.Helper()
	o := tr.outcome()
	if o == nil {
		return
	}
	harms, err := u.harmsOf(tr, o)
	if err != nil {
		u.isMisused = true
		t.Error(err)
		return
	}
	var left []harm
	for _, h := range harms {
		if !u.accepts(t, h.name) {
			left = append(left, h)
		}
	}
	switch {
	case len(left) == 0:
	case tr.fault.kind != noFault && u.accepts(t, tr.label()):
	case o.isSwallowed && u.accepts(t, ignoredErrors):
	case tr.check == raceCheck && u.accepts(t, raceCheck):
	default:
		t.Error(u.report(t, tr, o, left))
	}
}

// harmsOf returns an error if the outcome says nothing about the service.
func (u *suite) harmsOf(tr *trial, o *outcome) (harms []harm, err error) {
	if p := new(problem); errors.As(o.err, &p) && p.kind != misuse {
		return []harm{{tr.check + ": " + string(p.kind), p.text}}, nil
	} else if o.err != nil {
		return nil, fmt.Errorf("cannot tell what happens if %s: %w.\nWhat happened:\n%s", tr.when, o.err, o.story)
	}
	differences := o.allowance.harms(u.masks, o.want, o.got)
	if len(differences) > 0 && tr.alternative != nil {
		o.want = append(o.want, tr.alternative()...)
		differences = o.allowance.harms(u.masks, o.want, o.got)
	}
	// A value from a coarse clock can be equal in two runs, and differ in a later one. A still later run then shows it.
	if len(differences) > 0 && u.learned.Before(o.ended) {
		if err := u.learn(u.template); err != nil {
			return nil, err
		}
		differences = o.allowance.harms(u.masks, o.want, o.got)
	}
	// After a fault, the right result shows that the work is done. Otherwise it may be what a pending duplicate will spoil.
	if len(differences) == 0 && u.acksEarly && tr.fault.kind == noFault {
		return []harm{{earlyAck, "the program acknowledges before its work, so that nothing shows when that is done"}}, nil
	}
	for _, d := range differences {
		if d.Kind == result.Copy { // whether copies do harm depends on their receiver, and not on the fault
			harms = append(harms, harm{d.Name, d.Text})
		} else {
			harms = append(harms, harm{tr.check + ": " + d.Name, d.Text})
		}
	}
	return harms, nil
}

// anyFault returns a name with the word "fault" in place of a crash, a failure or an outage, which often show the same bug.
func anyFault(name string) string { return faultCheck.ReplaceAllString(name, "fault") }

var faultCheck = regexp.MustCompile(`^(?:crash|failure|outage)\b`)

// accepts reports whether the test accepts what has the given name.
func (u *suite) accepts(t *testing.T, name string) bool {
	t.Helper()
	i := slices.IndexFunc(u.accepted, func(a acceptance) bool { return a.what == name || a.what == anyFault(name) })
	if i >= 0 {
		u.needed = append(u.needed, u.accepted[i].what)
		t.Logf("accepted %s: %s", name, u.accepted[i].reason)
	}
	return i >= 0
}

func (u *suite) reportUnneeded(t *testing.T) {
	t.Helper()
	for _, a := range u.accepted {
		if !slices.Contains(u.needed, a.what) {
			t.Errorf("no run of %s needs Accept(%q) at %s; remove it", u.question, a.what, a.at)
		}
	}
}

// report returns the text of a failure. Only the first with the same harms gets a story.
func (u *suite) report(t *testing.T, tr *trial, o *outcome, harms []harm) string {
	const maxHarms = 10
	var lines, names, general []string
	for i, h := range harms {
		switch {
		case i > maxHarms:
		case i == maxHarms:
			lines = append(lines, fmt.Sprintf("and %d more differences", len(harms)-maxHarms))
		case i > 0:
			lines = append(lines, "and "+h.text)
		case o.isInconclusive(), h.name == earlyAck:
			lines = append(lines, "cannot tell what happens if "+tr.when+": "+h.text)
		default:
			lines = append(lines, "if "+tr.when+", "+h.text)
		}
		if !slices.Contains(names, h.name) {
			names, general = append(names, h.name), append(general, anyFault(h.name))
		}
	}
	key := strings.Join(general, "\n")
	isNew := !slices.Contains(u.told, key)
	if isNew {
		u.told = append(u.told, key)
		if len(o.want) > 1 && u.question == wholeRequests {
			lines = append(lines, "The request has neither all of its effects nor none.")
		}
		if o.isStranded {
			lines = append(lines, "The relay has left a row unfinished. If a slower loop frees it, raise Timeout.")
		}
		lines = append(lines, "What happened (each letter is a process):", strings.TrimSuffix(o.story.String(), "\n"))
	}
	lines = append(lines, fmt.Sprintf("To repeat this run: go test -run '%s'", pattern(t)))
	calls := ""
	for _, name := range u.suggest(tr, o, names) {
		calls += fmt.Sprintf(".Accept(%q, %q)", name, placeholder)
	}
	lines, u.failed = append(lines, "If this is intended: "+calls), append(u.failed, tr)
	if isNew && tr.fault.kind != noFault && strings.Contains(key, ": extra ") {
		lines = append(lines, "If what is extra is a dead letter or a log, list it in DeadLetters or Ignore.")
	}
	return strings.Join(lines, "\n")
}

func (o *outcome) isInconclusive() bool {
	p := new(problem)
	return errors.As(o.err, &p) && (p.kind == timedOut || p.kind == unreached)
}

// suggest returns what to accept for a failure whose harms have the given names. An acceptance also
// hides later bugs, so it is the narrowest one, until earlier failures show that a wider one is needed.
func (u *suite) suggest(tr *trial, o *outcome, names []string) []string {
	hasFailed := func(isLike func(*trial) bool) bool { return slices.ContainsFunc(u.failed, isLike) }
	isCopy := func(name string) bool { return strings.HasPrefix(name, "copies of ") }
	atOtherStep := func(other *trial) bool { return other.fault.step != tr.fault.step }
	switch {
	case tr.fault.kind == noFault: // there is no step to name
		return names
	case o.isInconclusive(), names[0] == earlyAck: // accepting a doubt should not hide a harm at the same step
		return names
	case len(names) == 1 && isCopy(names[0]): // whether copies do harm does not depend on the step
		return names
	case len(names) == 1 && tr.fault.isRace(): // a race shows the same difference at many steps
		return names
	case tr.check == raceCheck && hasFailed(func(other *trial) bool { return other.check == raceCheck && atOtherStep(other) }):
		return []string{raceCheck}
	case o.isSwallowed && hasFailed(func(other *trial) bool { return other.outcome().isSwallowed && atOtherStep(other) }):
		return []string{ignoredErrors}
	case hasFailed(func(other *trial) bool {
		return other.check != tr.check && anyFault(other.label()) == anyFault(tr.label())
	}):
		return []string{anyFault(tr.label())}
	}
	return []string{tr.label()}
}

// pattern returns the value of -run that selects t, for use between single quotes.
func pattern(t *testing.T) string {
	parts := strings.Split(t.Name(), "/")
	for i, part := range parts {
		parts[i] = "^" + strings.ReplaceAll(regexp.QuoteMeta(part), "'", ".") + "$"
	}
	return strings.Join(parts, "/")
}
