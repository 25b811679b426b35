package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file lists the places that take part in delivery, so that a pass can name the edited ones.

// Places holds the code that takes part in the effects, locks and polls of some flows.
type Places struct {
	// OfMessages and Others hold the guards of those steps, and the calls that lead to them from a handler, relay
	// or other entry point. The former send or handle a message.
	OfMessages, Others []Call
	// Makers holds the other functions that make their keys and events.
	Makers []Call
}

// PlacesIn returns those of the flows.
func PlacesIn(flows []Flow) (p Places) {
	for _, at := range find(flows, func(s *Step) bool { return s.Role.isEffect() || s.Locks || s.Poll != nil }) {
		s, list := at.step, &p.Others
		if s.Handled || s.isEvent() || s.Role == mark || s.Poll != nil {
			list = &p.OfMessages
		}
		*list = append(*list, at.flow.ownCalls(s)...)
		for _, g := range s.Guards {
			*list = append(*list, g.At)
		}
		for _, maker := range slices.Concat(s.Identity.Via, s.Partition.Via, s.Makers) {
			if !slices.ContainsFunc(at.calls(), maker.sharesFunc) {
				p.Makers = append(p.Makers, maker)
			}
		}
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

// makersOf computes [Step.Makers].
func (x *extractor) makersOf(o *occurrence) []Call {
	if !o.isEvent() {
		return nil
	}
	return x.keyAt(o.path, last(o.path).Node.ArgLineage...).Via
}
