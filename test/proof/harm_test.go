package proof_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// This file runs the library in a child process, since it fails its test for a wrong form, and only a flag selects among its runs.

// A harm is how the library fails a wrong form.
type harm struct {
	// run selects the run that shows it, as the part of -run after the name of the test.
	run string
	// text is a pattern for the failure.
	text string
}

const subjectVariable = "PROOF_SUBJECT"

// TestChild is the test that [subject.askChild] runs.
func TestChild(t *testing.T) {
	text := os.Getenv(subjectVariable)
	if text == "" {
		return
	}
	var s subject
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	s.ask(t)
}

var runResult = regexp.MustCompile(`--- (PASS|FAIL): TestChild/(?:message|request|backlog|relay)`)

// showHarm checks that the first question about s fails with the harm h. It returns the numbers
// of disturbed runs and of those that have failed. Without -count-wrong, it makes only the run of h.
func (s subject) showHarm(t *testing.T, h harm) (runs, failures int) {
	t.Helper()
	only := h.run
	if *countAll {
		only = ""
	}
	s.Accepted = nil
	out, err := s.askChild(t, only)
	if err == nil || !regexp.MustCompile(h.text).MatchString(out) {
		t.Errorf("want a failure with %q, got %v", h.text, err)
	}
	for _, m := range runResult.FindAllStringSubmatch(out, -1) {
		if runs++; m[1] == "FAIL" {
			failures++
		}
	}
	return runs, failures
}

// showRepair checks that s passes the run in which its wrong form has the harm h. With isLong, it must pass all runs.
func (s subject) showRepair(t *testing.T, h harm) {
	t.Helper()
	if isLong {
		s.ask(t)
	} else {
		s.pass(t, h.run)
	}
}

// pass checks that s passes the selected runs of its first question.
func (s subject) pass(t *testing.T, only string) {
	t.Helper()
	if out, err := s.askChild(t, only); err != nil || !runResult.MatchString(out) {
		t.Errorf("want a pass of the run %s, got %v", only, err)
	}
}

// askChild asks the first question about s in a child process, and logs and returns its output.
// only selects runs, as the part of -run after the name of the test. If it is empty, all are made.
func (s subject) askChild(t *testing.T, only string) (string, error) {
	t.Helper()
	s.Questions = s.Questions[:1]
	text, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "-test.v", "-test.timeout=10m", "-test.run="+strings.TrimSuffix("^TestChild$/"+only, "/"))
	cmd.Dir = t.TempDir() // for its recorded file, which nothing reads
	cmd.Env = append(os.Environ(), subjectVariable+"="+string(text), "DELIVERYTEST_RECORD=1")
	out, err := cmd.CombinedOutput()
	// With the prefix, go test -json does not take the lines of the child for results of its own.
	t.Log("| " + strings.ReplaceAll(string(out), "\n", "\n| "))
	return string(out), err
}
