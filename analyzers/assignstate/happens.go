package assignstate

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// frequency is how often what a handler handles happens in the life of an entity.
type frequency byte

const (
	unsaid frequency = iota
	// made: it is the entity's beginning.
	made
	onlyOnce
	// reached: it comes to a state that it has once in most lives. What it tells beside the
	// state is told once.
	reached
	moreThanOnce
)

// happens tells by the kinds of event that a branch on the way is for, or else by the names of the
// functions on it, those next to the write first. That a
// store's method updates something says only what it does with the row, so what it is called by
// comes first.
func (r *rule) happens(s *story) frequency {
	for i := len(s.way.Path) - 1; i >= 0; i-- {
		if said := kindOf(r.w.EventTypes(&s.way, i)); said != unsaid {
			return said
		}
	}
	generic := unsaid
	for i := len(s.way.Path) - 1; i >= 0; i-- {
		f := s.way.Path[i].Func
		switch said := frequencyOf(f.Name); {
		case said == moreThanOnce && f.IsStoreMethod():
			generic = said
		case said != unsaid:
			return said
		}
	}
	return generic
}

// kindOf is the same of the kinds of event that a branch is for; of several, one that happens
// again counts.
func kindOf(kinds []string) frequency {
	out := unsaid
	for _, k := range kinds {
		out = max(out, frequencyOf(k))
	}
	return out
}

func frequencyOf(name string) frequency {
	switch {
	case namesAny(name, repeats()):
		return moreThanOnce
	case namesAny(name, begins()):
		return made
	case namesAny(name, once()):
		return onlyOnce
	case namesAny(name, []string{"paid", "submitted", "completed", "delivered", "shipped", "cancel"}):
		return reached
	}
	return unsaid
}

func repeats() []string {
	return []string{"update", "change", "rename", "rebrand", "modif", "edit", "sync", "moved", "replace", "adjust", "refresh", "status", "enable", "disable", "connect"}
}

func begins() []string {
	return []string{"create", "register", "insert", "add", "placed", "opened", "signup", "signedup", "new"}
}

func once() []string {
	return []string{"issued", "delete", "remove", "booked", "confirmed", "refunded", "printed", "closed", "finalized"}
}

// namesAny: a name has one of the words, itself or in another form: added, updating.
func namesAny(name string, words []string) bool {
	for _, x := range heuristic.Words(name) {
		for _, w := range words {
			rest, ok := strings.CutPrefix(x, strings.TrimSuffix(w, "e"))
			if ok && (len(w) > 4 || slices.Contains([]string{"", "e", "s", "es", "d", "ed", "ing", "w", "t"}, rest)) {
				return true
			}
		}
	}
	return false
}
