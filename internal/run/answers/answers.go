// Package answers reads and edits the file that stores the answers of a review.
//
// The file has one entry for each site. An entry names its site without line numbers,
// and records what the site did when it was answered. Package review decides from that
// record whether the answer still holds.
package answers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// FileName is the name of the file.
const FileName = ".deliverylint-answers.yml"

// Version is the version of the format.
const Version = 1

// An Answer is the user's judgment of a site.
type Answer string

// The answers.
const (
	Bug    Answer = "bug"    // the failure can happen, and is to be repaired
	Fine   Answer = "fine"   // it cannot happen, or does no harm
	Accept Answer = "accept" // it can happen, and the team lives with it
)

// Check returns an error if a is no answer, or lacks the reason that it needs.
func (a Answer) Check(reason string) error {
	switch {
	case a != Bug && a != Fine && a != Accept:
		return fmt.Errorf("answer must be bug, fine or accept, not %q", a)
	case a != Bug && !IsReason(reason):
		return fmt.Errorf("the answer %s needs a reason", a)
	}
	return nil
}

// An Override is the result of a rule that an answer contradicts. It is "" for the answer to a question.
type Override string

// The overrides.
const (
	NoSite   Override = "no-site"
	SafeSite Override = "safe"
)

// An Entry is the answer for one site.
type Entry struct {
	// Rule is rule/category if the rule found a violation, and otherwise the rule alone.
	Rule    string `yaml:"rule"`
	Package string `yaml:"package"`
	// Function is the declared function that contains the call, also inside a closure.
	Function string `yaml:"function"`
	Call     string `yaml:"call"`
	// Effects are the operations of the site and of its suspected guards, sorted.
	Effects []string `yaml:"effects"`
	// Handlers are the handlers that reach the site, sorted.
	Handlers []string `yaml:"handlers"`
	// Index counts the earlier sites that have the same key and effects.
	Index     int      `yaml:"index"`
	Overrides Override `yaml:"overrides"`
	Answer    Answer   `yaml:"answer"`
	Reason    string   `yaml:"reason"`
	// Config is the file that -config named when the answer was given, relative to the answers.
	Config string `yaml:"config"`
}

// A Key identifies the sites of one rule at equally spelled calls in a function.
type Key struct{ Package, Function, Rule, Call string }

// Key returns the key of e's site.
func (e *Entry) Key() Key {
	rule, _, _ := strings.Cut(e.Rule, "/")
	return Key{e.Package, e.Function, rule, e.Call}
}

// SameSite reports whether e and other are about the same site with the same effects.
func (e *Entry) SameSite(other *Entry) bool { return compare(e, other) == 0 }

// compare defines the order in which entries are inserted.
func compare(a, b *Entry) int {
	x, y := a.Key(), b.Key()
	return cmp.Or(cmp.Compare(x.Package, y.Package), cmp.Compare(x.Function, y.Function), cmp.Compare(x.Rule, y.Rule),
		cmp.Compare(x.Call, y.Call), slices.Compare(a.Effects, b.Effects), cmp.Compare(a.Index, b.Index))
}

// IsReason reports whether text can serve as a reason: it is neither blank nor a
// placeholder such as <why>.
func IsReason(text string) bool {
	text = strings.TrimSpace(text)
	return text != "" && !(strings.HasPrefix(text, "<") && strings.HasSuffix(text, ">"))
}

// A File holds the entries of a file, and its text for editing.
type File struct {
	// Name is how errors name the file.
	Name    string
	Entries []Entry
	// Data is the content of the file, or nil if it does not exist yet.
	Data []byte

	// listLine is the line of the key answers, and starts holds the first line of each entry.
	listLine int
	starts   []int
	// lastLine is the last line that may belong to an entry, or 0 for the end of the file.
	lastLine int
	// inline reports whether the entries are written in brackets or braces.
	inline bool
}

// Line returns the line at which entry i starts.
func (f *File) Line(i int) int { return f.starts[i] }
