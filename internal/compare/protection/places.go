package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file lists the places that take part in delivery, so that a pass can name the edited ones.

// Places holds the code that takes part in the effects, locks and polls of some flows.
type Places struct {
	// OfMessages and Others hold the guards of those steps, and the calls that lead to them from a handler, relay
	// or other entry point. The former send or handle a message, and the latter are the remaining writes.
	OfMessages, Others []Call
	// Makers holds the other functions that make their keys and events.
	Makers []Call
}

// PlacesIn returns those of the flows.
func PlacesIn(flows []Flow) (p Places) {
	for _, at := range find(flows, func(s *Step) bool { return s.Role.isEffect() || s.Locks || s.Poll != nil }) {
		s, list := at.step, &p.Others
		switch {
		case s.Handled, s.isEvent(), s.Role == mark, s.Poll != nil, s.relays():
			list = &p.OfMessages
		case s.Role == work: // a call of another service that no message causes
			continue
		}
		*list = append(*list, at.flow.ownCalls(s)...)
		for _, g := range s.Guards {
			*list = append(*list, g.At)
		}
		p.Makers = append(p.Makers, s.Makers...)
	}
	return p
}

// ownCalls returns the path of s without the calls that only start its consumer or relay.
func (f *Flow) ownCalls(s *Step) []Call { return f.callsOf(s)[s.Starters:] }

// startersOf computes [Step.Starters].
func (x *extractor) startersOf(path []ir.Call) int {
	level := x.unitOf(path)
	if first := path[0].Func; level == 0 && first.Name == "main" && !x.IsHandler(first) && len(x.relays[first]) == 0 {
		level = 1
	}
	return min(level, len(path)-1)
}

// makersOf computes [Step.Makers], once the keys and starters of o are set. It leaves out the functions
// that only run while the program starts, such as one that reads the name of a topic.
func (x *extractor) makersOf(o *occurrence) (makers []Call) {
	via := slices.Concat(o.Identity.Via, o.Partition.Via)
	if o.isEvent() {
		for _, arg := range last(o.path).Node.ArgLineage {
			via = x.appendPlaces(via, x.values.OriginsAt(o.path, arg).Funcs)
		}
	}
	callers := slicex.Map(o.path[o.Starters:], func(c ir.Call) *ir.Func { return c.Func })
	for i := 0; i < len(callers) && len(via) > 0; i++ { // callers grows
		for n := range callers[i].Calls() {
			for _, f := range x.IR.Lookup(x.Calls.Resolve(n).Symbols...) {
				if at := x.place(f, f.Pos); slices.Contains(via, at) && !slices.Contains(callers, f) {
					callers, makers = append(callers, f), append(makers, at)
				}
			}
		}
	}
	return makers
}
