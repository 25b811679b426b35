package heuristic

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// A Rule infers a property from a name. It is one row of the table.
type Rule struct {
	// ID is the unique name of the rule, such as "auxiliary-table".
	ID string

	// fold normalizes a name before it is compared; nil leaves it unchanged.
	fold func(string) string
	// A name matches if it matches one pattern of match, every pattern of
	// require and no pattern of except.
	match, require, except patterns
	// examples and counterexamples are space-separated names that the tests
	// check against the rule.
	examples, counterexamples string

	words *memo.Map[string, string] // results of word
}

// table holds every rule, for the tests of their examples. It is complete once the package is initialized.
var table []*Rule

// define adds r to the table. Inlining it and the constructors of patterns would make the
// initializer of this package one huge function, which is slow to compile.
//
//go:noinline
func define(id string, r Rule) *Rule {
	r.ID, r.words = id, new(memo.Map[string, string])
	table = append(table, &r)
	return &r
}

// A Match records why a rule applies to a name. The zero value is no match.
type Match struct {
	Rule string // the ID of the rule
	Name string // the name as it was passed to the rule
	Word string // the word of the rule that was found in the name
}

// OK reports whether m is a match rather than the zero value.
func (m Match) OK() bool { return m.Rule != "" }

// String describes m for the detail of a verdict, or returns "" for no match.
func (m Match) String() string {
	if !m.OK() {
		return ""
	}
	if strings.EqualFold(m.Name, m.Word) {
		return fmt.Sprintf("%q", m.Name)
	}
	return fmt.Sprintf("%q matches %q", m.Name, m.Word)
}

// Find returns the match for the first of the names that r applies to, or the
// zero Match. Use [cmp.Or] to combine the results of several rules.
func (r *Rule) Find(names ...string) Match {
	for _, name := range names {
		if word := memo.Get(r.words, name, r.word); word != "" {
			return Match{Rule: r.ID, Name: name, Word: word}
		}
	}
	return Match{}
}

// word returns the word by which r applies to name, or "".
func (r *Rule) word(name string) string {
	folded := name
	if r.fold != nil {
		folded = r.fold(name)
	}
	word := r.match.find(name, folded)
	missing := func(p pattern) bool { return p(name, folded) == "" }
	if word == "" || slices.ContainsFunc(r.require, missing) || r.except.find(name, folded) != "" {
		return ""
	}
	return word
}

// Matches reports whether r applies to name.
func (r *Rule) Matches(name string) bool { return r.Find(name).OK() }
