package facts

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// An eventName is what the name of a message or its handler says has happened.
type eventName struct {
	// nouns are order and item in OrderItemShippedEvent. The last is the subject.
	nouns []string
	// verb may be "".
	verb string
}

func parseEventName(name string) (e eventName) {
	for _, word := range heuristic.Words(name) {
		switch {
		case heuristic.EnvelopeWord.Matches(word):
		case heuristic.PastTenseWord.Matches(word), heuristic.OnceVerb.Matches(word), heuristic.EnrollmentVerb.Matches(word):
			e.verb = word
		default:
			e.nouns = append(e.nouns, word)
		}
	}
	return e
}

// subjectOf returns "order" for the field OrderID, and "" for ID.
func subjectOf(field *types.Var) string {
	return strings.TrimSuffix(heuristic.Normalize(field.Name()), "id")
}

// isAbout reports whether subject is that of e. OrderItemShipped is about an item, not an order.
func (e eventName) isAbout(subject string) bool {
	for i := range e.nouns {
		if strings.Join(e.nouns[i:], "") == subject {
			return true
		}
	}
	return false
}

// leavesOpen reports whether e does not say what happened, and names no other subject.
func (e eventName) leavesOpen(subject string) bool {
	return e.verb == "" && (len(e.nouns) == 0 || e.isAbout(subject))
}

// occursOnceFor reports whether a subject has one such message. The subject "" is that of e.
func (e eventName) occursOnceFor(subject string, fields []*types.Var) bool {
	if len(e.nouns) == 0 || subject != "" && !e.isAbout(subject) {
		return false
	}
	switch {
	case heuristic.EnrollmentVerb.Matches(e.verb): // a user registers once, but also for each course
		return !slices.ContainsFunc(fields, func(v *types.Var) bool {
			return heuristic.ReferenceColumn.Matches(v.Name()) && subjectOf(v) != subject
		})
	case e.verb != "":
		return heuristic.OnceVerb.Matches(e.verb)
	}
	// A payment is one occurrence, unless each of its stages is reported.
	hasStages := slices.ContainsFunc(fields, func(v *types.Var) bool { return heuristic.StageField.Matches(v.Name()) })
	return heuristic.OccurrenceNoun.Matches(e.nouns[len(e.nouns)-1]) && !hasStages
}

// ownsPlainID reports whether the field ID of the type with that name cannot be the ID of a subject.
func (e eventName) ownsPlainID(name string, fields []*types.Var) bool {
	if e.verb == "" && !heuristic.MessageSource.Matches(name) {
		return false // it may be an entity
	}
	return len(e.nouns) == 0 || slices.ContainsFunc(fields, func(v *types.Var) bool {
		return heuristic.ReferenceColumn.Matches(v.Name()) && e.isAbout(subjectOf(v))
	})
}
