// Package baseline is the file that lists findings a project knows of, so that a
// run reports only others.
package baseline

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// FileName is where a baseline is written unless the user names a file.
const FileName = ".deliverylint-baseline.yml"

// State says what is to become of a known finding.
type State string

// The states. What is accepted stays, and says why.
const (
	Todo     State = "todo"
	Accepted State = "accepted"
)

// WithheldReason is the reason of an entry that was added while its finding was withheld. Baselines store
// this text, and later runs compare it, so it must not change.
const WithheldReason = "withheld as doubtful"

// Entry is a known finding.
type Entry struct {
	Rule        string `yaml:"rule"`
	Package     string `yaml:"package"`
	Function    string `yaml:"function,omitempty"`
	Fingerprint string `yaml:"fingerprint"`
	Subject     `yaml:",inline"`
	// Config is the file that -config named when the finding was last recorded, relative to the baseline.
	Config string `yaml:"config,omitempty"`
	State  State  `yaml:"state"`
	Reason string `yaml:"reason,omitempty"`
	// Line is where it stands in the file.
	Line int `yaml:"-"`

	// comments is nil if the entry has none.
	comments *comments
}

// A Subject tells a finding from others of its rule in the same function, whose fingerprints differ only by their order.
// Each part may be missing, in the file too.
type Subject struct {
	// Topic and Table list, with commas, what the code of the finding publishes to and writes.
	Topic string `yaml:"topic,omitempty"`
	Table string `yaml:"table,omitempty"`
	// Call is a hash of the source of its call.
	Call string `yaml:"call,omitempty"`
}

// NewSubject returns the subject of a finding whose call has the given source, which may be nil.
func NewSubject(topics, tables []string, source []byte) Subject {
	list := func(names []string) string {
		return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), listSeparator)
	}
	s := Subject{Topic: list(topics), Table: list(tables)}
	if len(source) > 0 {
		s.Call = fmt.Sprintf("%.4x", sha256.Sum256(bytes.Join(bytes.Fields(source), nil)))
	}
	return s
}

const listSeparator = ", "

// Excludes reports whether s and other have no topic in common, or no table, although both name some.
func (s Subject) Excludes(other Subject) bool {
	areDisjoint := func(a, b string) bool {
		isInB := func(name string) bool { return slices.Contains(strings.Split(b, listSeparator), name) }
		return a != "" && b != "" && !slices.ContainsFunc(strings.Split(a, listSeparator), isInB)
	}
	return areDisjoint(s.Topic, other.Topic) || areDisjoint(s.Table, other.Table)
}

// File is a baseline.
type File struct {
	// Name is how errors and findings name the file.
	Name    string
	Entries []Entry

	// head and tail are the comments before and after the entries.
	head, tail []string
}

// Split takes the known findings out of a list, and tells of which entries there
// was one.
func (f *File) Split(list []finding.Finding) (left []finding.Finding, met map[string]bool) {
	known := map[string]bool{}
	for _, e := range f.Entries {
		known[e.Fingerprint] = true
	}
	met = map[string]bool{}
	for _, one := range list {
		if known[one.Fingerprint] {
			met[one.Fingerprint] = true
		} else if one.InHelper != nil && known[one.InHelper.Fingerprint] {
			met[one.InHelper.Fingerprint] = true
		} else {
			left = append(left, one)
		}
	}
	return left, met
}

// Stale are the entries of which nothing was met, though a run would have found
// it, as sure says.
func (f *File) Stale(met map[string]bool, sure func(Entry) bool) []Entry {
	var list []Entry
	for _, e := range f.Entries {
		if !met[e.Fingerprint] && sure(e) {
			list = append(list, e)
		}
	}
	return list
}

// Without is the file without some entries.
func (f *File) Without(gone []Entry) *File {
	isGone := map[Entry]bool{}
	for _, e := range gone {
		isGone[e] = true
	}
	out := f.Clone()
	out.Entries = slices.DeleteFunc(out.Entries, func(e Entry) bool { return isGone[e] })
	return out
}

// Clone returns a copy of f whose entries may be changed.
func (f *File) Clone() *File {
	out := *f
	out.Entries = slices.Clone(f.Entries)
	return &out
}

// With returns the file with an entry for each finding that has none. An entry for
// a helper's goroutine is replaced by one for each caller, with the same state and
// reason, so that later callers are reported.
func (f *File) With(list []finding.Finding) *File {
	known, found := map[string]Entry{}, map[string]bool{}
	for _, e := range f.Entries {
		known[e.Fingerprint] = e
	}
	var added, replaced []Entry
	for _, one := range list {
		found[one.Fingerprint] = true
		if _, ok := known[one.Fingerprint]; ok {
			continue
		}
		e := Entry{Rule: one.Name(), Package: one.Package, Function: one.Function, Fingerprint: one.Fingerprint, State: Todo}
		if finding.IsWithheld(one) {
			e.Reason = WithheldReason
		}
		if one.InHelper != nil {
			if old, ok := known[one.InHelper.Fingerprint]; ok {
				e.State, e.Reason, e.comments = old.State, old.Reason, old.comments
				replaced = append(replaced, old)
			}
		}
		added = append(added, e)
	}
	out := f.Without(slices.DeleteFunc(replaced, func(e Entry) bool { return found[e.Fingerprint] }))
	out.Entries = append(out.Entries, added...)
	return out
}

// defaultHead opens a file that has no comment there.
const defaultHead = `# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
`

// Bytes is the file as it is written: in the order of packages, functions and
// rules, whatever the order of the entries. The comments of an entry move with it.
func (f *File) Bytes() ([]byte, error) {
	entries := slices.Clone(f.Entries)
	slices.SortFunc(entries, func(a, b Entry) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Function, b.Function),
			cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Fingerprint, b.Fingerprint))
	})
	var b strings.Builder
	b.WriteString(cmp.Or(commentLines("", f.head), defaultHead) + "version: 1\nfindings:")
	if len(entries) == 0 {
		b.WriteString(" []")
	}
	b.WriteString("\n")
	for _, e := range entries {
		text, err := yaml.MarshalWithOptions([]Entry{e}, yaml.IndentSequence(false), yamlfile.ExactStrings())
		if err != nil {
			return nil, fmt.Errorf("encoding the baseline: %w", err)
		}
		b.WriteString(e.comments.addTo(string(text)))
	}
	b.WriteString(commentLines("", f.tail))
	return []byte(b.String()), nil
}
