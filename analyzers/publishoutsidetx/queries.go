package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// changes are the bits that say that state was changed.
const changes = wrote | committed | inserted | surely | txWrote

// Keeps: what a function writes now and then while by its name it answers a
// question (a default row that is made on first sight, a cache in the database)
// is no change that its caller's event tells of; nor is what it counts to say
// yes or no. Nor is what a function has written and told of itself, or what those have
// stored whom it has handed events to.
func (rule) Keeps(f *ir.Func, local paths.Bits, always bool) paths.Bits {
	if local&announced != 0 && local&(wrote|committed) != 0 || asks(f, decisions()) || !always && asks(f, questions()) || spreads(f) {
		return changes
	}
	return 0
}

// Answered: a write failed, and that is told of.
func (rule) Answered(local paths.Bits) paths.Bits {
	if local&unsaved != 0 {
		return retorted
	}
	return 0
}

// asks tells by its name whether a function asks one of some questions and does
// nothing else.
func asks(f *ir.Func, openings []string) bool {
	if f.Parent != "" {
		return false
	}
	w := heuristic.Words(f.Name[strings.LastIndexByte(f.Name, '.')+1:])
	for i, x := range w {
		again := i+1 < len(w) && (x == "or" || x == "and") && slices.Contains([]string{"refresh", "renew", "load", "fetch", "find", "get", "default"}, w[i+1])
		if slices.Contains(verbs(), x) && !again {
			return false
		}
	}
	return len(w) > 0 && slices.Contains(openings, w[0])
}

func questions() []string {
	return []string{"get", "find", "fetch", "load", "list", "lookup", "query", "search", "select", "count"}
}

// decisions are answered with yes or no.
func decisions() []string {
	return []string{"is", "has", "can", "allow", "allowed", "exists", "validate"}
}

// verbs: a function that does one of these too (FindOrCreate, FetchAndUpdate) is
// asked for it.
func verbs() []string {
	return []string{"create", "update", "save", "insert", "delete", "set", "add", "upsert", "store", "mark", "remove", "register", "modify", "make", "and", "or"}
}
