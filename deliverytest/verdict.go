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
	// swallowed holds the steps whose error has been ignored, with harm.
	swallowed []string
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
	harms = slices.DeleteFunc(harms, func(h harm) bool { return u.accepts(t, h.name) })
	switch {
	case len(harms) == 0:
	case tr.fault.kind != noFault && u.accepts(t, tr.label()):
	case o.isSwallowed && u.accepts(t, ignoredErrors):
	default:
		t.Error(u.report(t, tr, o, harms))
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
	var b strings.Builder
	var names []string
	if p := new(problem); errors.As(o.err, &p) && (p.kind == timedOut || p.kind == unreached) {
		fmt.Fprintf(&b, "cannot tell what happens if %s: ", tr.when)
	} else {
		fmt.Fprintf(&b, "if %s, ", tr.when)
	}
	for i, h := range harms {
		switch {
		case i == 0:
			b.WriteString(h.text + "\n")
		case i < maxHarms:
			b.WriteString("and " + h.text + "\n")
		case i == maxHarms:
			fmt.Fprintf(&b, "and %d more differences\n", len(harms)-maxHarms)
		}
		if !slices.Contains(names, h.name) {
			names = append(names, h.name)
		}
	}
	key := anyFault(names[0])
	for _, name := range names[1:] {
		key += "\n" + anyFault(name)
	}
	isNew := !slices.Contains(u.told, key)
	if isNew {
		u.told = append(u.told, key)
		if len(o.want) > 1 && u.question == wholeRequests {
			b.WriteString("The request has neither all of its effects nor none.\n")
		}
		fmt.Fprintf(&b, "What happened (each letter is a process):\n%s", o.story)
	}
	fmt.Fprintf(&b, "To repeat this run: go test -run '%s'\n", pattern(t))
	if tr.fault.kind != noFault && !strings.HasPrefix(key, "copies of ") && (len(names) > 1 || !tr.fault.isRace()) {
		names = []string{anyFault(tr.label())} // it hides no other step
	} else if !isNew {
		return strings.TrimSuffix(b.String(), "\n")
	}
	b.WriteString("If this is intended: ")
	for _, name := range names {
		fmt.Fprintf(&b, ".Accept(%q, %q)", name, placeholder)
	}
	if o.isSwallowed && !slices.Contains(u.swallowed, tr.fault.step) {
		if u.swallowed = append(u.swallowed, tr.fault.step); len(u.swallowed) == 2 {
			fmt.Fprintf(&b, "\nThe handler also returns nil after an error of %s. If it does so for each: .Accept(%q, %q)", u.swallowed[0], ignoredErrors, placeholder)
		}
	}
	if isNew && tr.fault.kind != noFault && slices.ContainsFunc(harms, func(h harm) bool { return strings.Contains(h.name, ": extra ") }) {
		b.WriteString("\nIf what is extra is a dead letter or a log, list it in DeadLetters or Ignore.")
	}
	return b.String()
}

// pattern returns the value of -run that selects t, for use between single quotes.
func pattern(t *testing.T) string {
	parts := strings.Split(t.Name(), "/")
	for i, part := range parts {
		parts[i] = "^" + strings.ReplaceAll(regexp.QuoteMeta(part), "'", ".") + "$"
	}
	return strings.Join(parts, "/")
}
