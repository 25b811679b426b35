package deliverytest

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has all calls that print or that name a subtest. TestLayers allows them nowhere else, so
// that no text gets around the filter.

// A console writes the output of one test or subtest. Each text passes [state.Secrets.Printable].
type console struct {
	// t is the test or subtest that gets the output.
	t *testing.T
	// secrets holds the texts that the output must not show.
	secrets *state.Secrets
}

// run runs f as a subtest with the given name.
func (c console) run(name string, f func(console)) {
	c.t.Helper()
	c.t.Run(c.secrets.Printable(name), func(t *testing.T) {
		t.Helper()
		f(console{t, c.secrets})
	})
}

// log writes each note that is not empty to the log of the test.
func (c console) log(notes ...string) {
	c.t.Helper()
	for _, note := range notes {
		if note != "" {
			c.t.Log(c.secrets.Printable(note))
		}
	}
}

// announce shows a note to the user even if the test passes, unless the note is empty. go test shows
// the log of a passing test only with -v, so the note then goes to standard output.
func (c console) announce(note string) {
	c.t.Helper()
	switch {
	case note == "":
	case testing.Verbose(), c.t.Failed():
		c.log(note)
	default:
		c.print(c.t.Name() + ": " + note)
	}
}

// print writes a line to standard output.
func (c console) print(line string) { fmt.Println(c.secrets.Printable(line)) }

// fail logs text, and marks the test as failed.
func (c console) fail(text string) {
	c.t.Helper()
	c.t.Error(c.secrets.Printable(text))
}

// check fails the test with err, unless err is nil.
func (c console) check(err error) {
	c.t.Helper()
	if err != nil {
		c.fail(err.Error())
	}
}

// require fails the test with err and ends it, unless err is nil.
func (c console) require(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(c.secrets.Printable(err.Error()))
	}
}

// skip logs the reason, and ends the test as skipped.
func (c console) skip(reason string) {
	c.t.Helper()
	c.t.Skip(c.secrets.Printable(reason))
}
