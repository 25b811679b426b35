package finding

import (
	"go/token"
	"slices"
)

// An EntryPoint is a handler, an endpoint or an uncalled function that depends on the code of a finding.
type EntryPoint struct {
	// Name identifies it in another revision, and Title in a message.
	Name, Title string
	Pos         token.Position
	// IsBelow reports whether the faulty code calls it, as a receive loop calls a handler.
	IsBelow bool
	// Calls connect it with that code, outermost first. There are none unless the fault is known to affect it.
	Calls []token.Position
	// IsAccepted reports whether one of the calls has an ignore comment for the finding.
	IsAccepted bool
}

// JoinEntryPoints returns the union of two lists of one revision.
func JoinEntryPoints(a, b []EntryPoint) []EntryPoint {
	all := slices.Clip(a)
	for _, e := range b {
		if !slices.ContainsFunc(a, func(other EntryPoint) bool { return other.Pos == e.Pos }) {
			all = append(all, e)
		}
	}
	return all
}

// CallsOf returns the calls by which a service enters the shared code of f, nearest first.
func (f *Finding) CallsOf(service string) (calls []token.Position) {
	for _, c := range f.ServiceCalls {
		if c.Service == service {
			calls = append(calls, c.Pos)
		}
	}
	return calls
}
