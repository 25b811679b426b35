package review

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// This file recognizes an unchanged site that a stored answer describes in other words.
//
// The stored effects depend on the analysis as well as on the code. They include the guard that
// the rule suspected, and they lack what it could not read. An answer therefore holds if it lists
// all that the site itself does now, and the code around the site still does all that it lists.

// matchReworded gives e to the site among list for which it holds, and reports whether there is one.
func (r *Run) matchReworded(e *answers.Entry, list []*subject) bool {
	alike := slices.DeleteFunc(slices.Clone(list), func(s *subject) bool { return !r.isDescribedBy(s, e) })
	for _, s := range alike[min(max(e.Index, 0), len(alike)):] {
		if s.stored == nil {
			s.stored, s.outdated = e, s.hasNewViolation(e) || r.hasNewHandler(s, e)
			return true
		}
	}
	return false
}

func (r *Run) isDescribedBy(s *subject, e *answers.Entry) bool {
	if len(s.ops) == 0 {
		return false
	}
	for _, o := range s.ops {
		if !slices.ContainsFunc(e.Effects, o.isDescribedBy) {
			return false
		}
	}
	around := slices.Concat(s.ops, r.code().operationsAround(s))
	for _, effect := range e.Effects {
		if !slices.ContainsFunc(around, func(o operation) bool { return o.isDescribedBy(effect) }) {
			return false
		}
	}
	return true
}

// operationsAround returns the operations below the declared function and the handlers of s.
func (c *code) operationsAround(s *subject) []operation {
	var calls []ir.Call
	for _, f := range c.byFile[s.Site.Filename] {
		if ir.DeclaredName(f.Name) == s.entry.Function {
			calls = append(calls, f.CallSites()...)
		}
	}
	for _, symbol := range s.Handlers {
		if f := c.IR.Funcs[symbol]; f != nil {
			calls = append(calls, f.CallSites()...)
		}
	}
	return c.operations(c.pathsFrom(calls))
}

// isDescribedBy reports whether a stored effect is o, or is what an analysis that read less made of o.
func (o operation) isDescribedBy(effect string) bool {
	switch stored := parseEffect(effect); {
	case effect == string(verbWrite): // the statement was not read
		return o.isWrite()
	case stored.Object == "": // the table or topic was not read
		o.object, o.guess = "", ""
	}
	if !strings.Contains(effect, "where ") { // the conditions were not read
		o.where = nil
	}
	return o.String() == effect
}
