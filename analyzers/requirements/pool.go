package requirements

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// checkPool requires each write to be part of the transaction that is open when it runs. It
// points at the last call that had the transaction at hand.
func (c *checker) checkPool() (places []place) {
	for _, w := range c.writes {
		if why := c.checkJoin(w); why.IsValid() {
			places = append(places, w.at(w.Path[w.Holder], why))
		}
	}
	return places
}

// checkJoin requires w to be part of the open transaction. It returns no reason if w can join none.
func (c *checker) checkJoin(w *write) verdict.Reason {
	switch {
	case w.Holder < 0, !w.canJoinTx():
		return verdict.Reason{}
	case w.Joins == paths.Inside:
		return met
	case c.isOtherStore(w):
		return verdict.Reason{}
	case w.Joins == paths.Undecided:
		return verdict.HandleUnresolved.Reason()
	}
	opener := c.IR.Outermost(w.Path[w.Opener].Func)
	return violation(fmt.Sprintf("%s bypasses the transaction that is open in %s: a rollback does not undo it", w, opener.Name))
}

// isOtherStore reports whether the writes of the open transaction go to another kind of database than w.
func (c *checker) isOtherStore(w *write) bool {
	kinds := map[bool]bool{}
	for _, other := range c.byEntry[w.entry()] {
		if other.Joins == paths.Inside && other.Opener == w.Opener && forkOf(w, other) >= w.Opener {
			kinds[other.usesDocuments()] = true
		}
	}
	return len(kinds) > 0 && !kinds[w.usesDocuments()]
}
