package paths

import "github.com/deliverylint/deliverylint/internal/ir"

// A funcRecord holds all that one walker knows about a function, so that a call needs one lookup.
type funcRecord struct {
	// isRelevant is the result of [Walker.relevant], and tree the internalTree of the package.
	isRelevant bool
	tree       string
	// body is set for the body of a range over a function.
	body bodyID
	// code is nil until the function is walked.
	code *funcSlice

	// summaries is keyed by the abstract arguments, and accounts by their specialization.
	summaries map[digest]*summaryList
	accounts  map[digest]*account
	// enteredBy is the number of the latest root whose budget has the share of the function.
	enteredBy int
	// callers holds the functions whose calls of it were walked, if the rule observes effects.
	callers map[*ir.Func]bool

	isVisited bool
	// isAbandoned reports whether no more summaries are computed for it.
	isAbandoned bool
	// buildsTrees reports whether it has exceeded [limit.ResultShapes].
	buildsTrees bool
}

func (w *Walker) recordOf(f *ir.Func) *funcRecord {
	r := w.records[f]
	if r == nil {
		r = &funcRecord{isRelevant: w.hasEvents(f) && (w.opts.Ignore == nil || !w.opts.Ignore(f)), tree: internalTree(f.Package)}
		if f.LoopBody {
			w.lastBody++
			r.body = w.lastBody
		}
		w.records[f] = r
	}
	return r
}

// isVisited reports whether a walk has entered f.
func (w *Walker) isVisited(f *ir.Func) bool { return w.records[f] != nil && w.records[f].isVisited }

// entryIn returns the element of *m for key, which it adds if there is none.
func entryIn[T summaryList | account](m *map[digest]*T, key digest) *T {
	entry := (*m)[key]
	if entry == nil {
		if *m == nil {
			*m = map[digest]*T{}
		}
		entry = new(T)
		(*m)[key] = entry
	}
	return entry
}
