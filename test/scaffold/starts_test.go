package scaffold_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file crosses the outboxes that deliverylint generates with the ways in which a program may start
// their relay and publish. The programs are in testdata/starts.

var (
	allStarts  = flag.Bool("all-starts", false, "run each case of TestStarts with all of its forms, rather than a sample")
	keepStarts = flag.String("keep-starts", "", "copy each program that fails TestStarts into this directory")
)

// An outboxForm is one way to get an outbox. Its name is that of its file of macros.
type outboxForm struct {
	name string
	// commands generate it. A form without any is copied from a fixture.
	commands []string
	// entry matches the call that starts its relay.
	entry *regexp.Regexp
}

const fixCommand = "-fix -unsafe-fixes ./..."

var (
	fixForm      = outboxForm{"fix", []string{fixCommand}, regexp.MustCompile(`StartOutbox`)}
	scaffoldForm = outboxForm{"scaffold", []string{"scaffold outbox -db postgres -driver sql -broker custom"}, regexp.MustCompile(`NewRelay|\.Run\b`)}
	wiredForm    = outboxForm{"wired", nil, regexp.MustCompile(`outbox\.Start\b`)}
	mongoForm    = outboxForm{"mongo", []string{"scaffold outbox -db mongodb"}, regexp.MustCompile(`Drain|\bRelay\b`)}

	outboxForms = []outboxForm{fixForm, wiredForm, scaffoldForm, mongoForm}
)

// A startVerdict is what a comparison with the service before its repair must say.
type startVerdict string

const (
	// The repair is confirmed, and nothing is reported.
	rightStart startVerdict = "right"
	// The repair is not confirmed.
	wrongStart startVerdict = "wrong"
	// In addition, outboxrelay/no-relay names the missing call.
	missingStart startVerdict = "no-relay"
	// The repair is not confirmed, and the report leads to the publisher, which may return nil without its message.
	skippedSend startVerdict = "skips"
	// No relay runs, but none is missing.
	quietStart startVerdict = "quiet"
)

type startCase struct {
	form, name string
	verdict    startVerdict
	edits      string
	// isSampled is set for one form of each case in turn, and for all where the finding names the form's own call.
	isSampled bool
}

// cases returns those that apply to f.
func (f outboxForm) cases(t *testing.T) (cases []startCase) {
	for i, s := range readSections(t, "cases") {
		name, verdicts, _ := strings.Cut(s.heading, ": ")
		var row []startCase
		for _, form := range outboxForms {
			if verdict := form.verdictIn(verdicts); verdict != "" {
				row = append(row, startCase{form: form.name, name: name, verdict: verdict, edits: s.body})
			}
		}
		if len(row) == 0 {
			t.Fatalf("%s applies to no form", name)
		}
		for j, c := range row {
			if c.form == f.name {
				c.isSampled = j == i%len(row) || c.verdict == missingStart
				cases = append(cases, c)
			}
		}
	}
	return cases
}

// verdictIn returns the first verdict for f in a list such as "right fix wired, wrong", or "".
func (f outboxForm) verdictIn(list string) startVerdict {
	for verdict := range strings.SplitSeq(list, ", ") {
		if words := strings.Fields(verdict); len(words) == 1 || slices.Contains(words[1:], f.name) {
			return startVerdict(words[0])
		}
	}
	return ""
}

// A repairedService is a repository whose HEAD has a dual write, and whose index has the repair.
// All cases of a form share one, since the linter caches its result for HEAD by directory.
type repairedService struct {
	outboxForm
	macros
	tool, dir string
}

func (f outboxForm) repaired(t *testing.T) repairedService {
	s := repairedService{f, readMacros(t, "service", f.name), build(t), moduleWithDefaults(t)}
	s.apply(t, s.dir, "$BEFORE")
	commit(t, s.dir)
	for _, command := range f.commands {
		run(t, s.dir, nil, s.tool, strings.Fields(command)...)
	}
	if f.commands == nil {
		copyWiredOutbox(t, s.dir)
	}
	s.apply(t, s.dir, "$BY_HAND")
	run(t, s.dir, nil, "git", "add", "-A")
	return s
}

// switchTo replaces the edits of the previous case by those of c.
func (s repairedService) switchTo(t *testing.T, c startCase) {
	run(t, s.dir, nil, "git", "checkout", "-q", ".")
	run(t, s.dir, nil, "git", "clean", "-qfd")
	s.apply(t, s.dir, c.edits)
}

type (
	reportedPlace   struct{ File, Message, Text string }
	reportedFinding struct {
		Rule, File, Message string
		Flow                []reportedPlace
		Plan                struct{ Steps []reportedPlace }
	}
	goneFinding struct {
		Status, Reason string
		Site           reportedPlace
	}
	comparisonReport struct {
		Findings, Remaining []reportedFinding
		Gone                []goneFinding
		Groups              []struct {
			Accept struct{ Places []reportedPlace }
		}
		exitCode int
	}
)

func (s repairedService) compare(t *testing.T, flags ...string) (r comparisonReport) {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command(s.tool, append(flags, "-compare", "HEAD", "-f", "json", "./...")...)
	cmd.Dir, cmd.Stderr = s.dir, &stderr
	out, err := cmd.Output()
	if r.exitCode = cmd.ProcessState.ExitCode(); r.exitCode != 0 && r.exitCode != 1 {
		t.Fatalf("%v\n%s%s", err, out, &stderr)
	}
	must(t, json.Unmarshal(out, &r))
	return r
}

func (r comparisonReport) isRepaired() bool {
	return slices.ContainsFunc(r.Gone, func(g goneFinding) bool { return g.Status == "repaired" })
}

// places returns those to which the report leads its reader first.
func (r comparisonReport) places() (places []reportedPlace) {
	for _, f := range r.Findings {
		places = append(places, reportedPlace{File: f.File, Message: f.Message})
	}
	for _, g := range r.Groups {
		for _, place := range g.Accept.Places {
			places = append(places, reportedPlace{File: place.File, Message: "the place for an ignore comment"})
		}
	}
	for _, g := range r.Gone {
		places = append(places, reportedPlace{File: g.Site.File, Message: g.Reason})
	}
	return places
}

// TestStarts checks that a repair is confirmed only if its events are stored and a program keeps sending them.
func TestStarts(t *testing.T) {
	t.Parallel()
	for _, form := range outboxForms {
		t.Run(form.name, func(t *testing.T) {
			t.Parallel()
			s := form.repaired(t)
			for _, c := range form.cases(t) {
				if !c.isSampled && !*allStarts {
					continue
				}
				t.Run(c.name, func(t *testing.T) {
					s.switchTo(t, c)
					defer s.keepIfFailed(t)
					s.check(t, c.verdict, s.compare(t))
				})
			}
		})
	}
}

func (s repairedService) keepIfFailed(t *testing.T) {
	if t.Failed() && *keepStarts != "" {
		kept := filepath.Join(*keepStarts, t.Name())
		must(t, os.RemoveAll(kept))
		must(t, os.CopyFS(kept, os.DirFS(s.dir)))
	}
}

func (s repairedService) check(t *testing.T, want startVerdict, r comparisonReport) {
	switch want {
	case rightStart:
		if r.exitCode != 0 || len(r.Remaining) > 0 || !r.isRepaired() {
			t.Errorf("a right repair is not accepted: exit code %d, %+v, %+v", r.exitCode, r.Gone, r.places())
		}
	case quietStart:
		for _, f := range r.Findings {
			if strings.HasPrefix(f.Rule, "outboxrelay/") {
				t.Errorf("false finding: %s: %s", f.Rule, f.Message)
			}
		}
	case wrongStart:
		checkRejected(t, r)
	case missingStart:
		checkRejected(t, r)
		checkNoRelay(t, r, s.entry)
	case skippedSend:
		checkRejected(t, r)
		checkLeadsTo(t, r, "bus.go")
	default:
		t.Fatalf("no verdict is called %s", want)
	}
}

// checkRejected checks that the repair is not confirmed, and that the report points at the user's code.
func checkRejected(t *testing.T, r comparisonReport) {
	if r.isRepaired() {
		t.Fatal("a wrong repair is confirmed")
	}
	if len(r.Gone)+len(r.Remaining) == 0 {
		t.Error("the report does not say what became of the finding")
	}
	for _, place := range r.places() {
		if strings.HasPrefix(place.File, "outbox/") || strings.HasPrefix(place.File, "dbtx/") {
			t.Errorf("the report points at generated code, in %s: %s", place.File, place.Message)
		}
	}
}

func checkNoRelay(t *testing.T, r comparisonReport, entry *regexp.Regexp) {
	i := slices.IndexFunc(r.Findings, func(f reportedFinding) bool { return f.Rule == "outboxrelay/no-relay" })
	if i < 0 {
		t.Fatalf("no-relay is not reported: %+v", r.places())
	}
	f := r.Findings[i]
	namesCall := func(step reportedPlace) bool {
		text := step.Message + step.Text
		return entry.MatchString(text) || strings.Contains(text, "setup") // the user's function around that call
	}
	if !slices.ContainsFunc(slices.Concat([]reportedPlace{{Message: f.Message}}, f.Flow, f.Plan.Steps), namesCall) {
		t.Errorf("the finding does not name the call %s: %s", entry, f.Message)
	}
}

// checkLeadsTo checks that a message or a step is in the named file, or mentions it.
func checkLeadsTo(t *testing.T, r comparisonReport, file string) {
	places := r.places()
	for _, f := range r.Findings {
		places = append(places, f.Flow...)
	}
	if !slices.ContainsFunc(places, func(p reportedPlace) bool { return strings.Contains(p.File+p.Message, file) }) {
		t.Errorf("the report does not lead to %s: %+v", file, places)
	}
}

// TestSkippingPublisher checks that a wired outbox does not hide a publisher that is changed to return nil without its message.
func TestSkippingPublisher(t *testing.T) {
	t.Parallel()
	wired := wiredForm.repaired(t)
	commit(t, wired.dir)
	if r := wired.compare(t, "-strict"); r.exitCode != 0 {
		t.Errorf("-strict fails without a change: %+v", r.places())
	}
	for _, c := range wiredForm.cases(t) {
		if c.verdict != skippedSend || !c.isSampled && !*allStarts {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			wired.switchTo(t, c)
			defer wired.keepIfFailed(t)
			if wired.compare(t, "-strict").exitCode == 0 {
				t.Error("-compare -strict passes the change")
			}
		})
	}
}
