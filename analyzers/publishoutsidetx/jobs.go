package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// enqueue: a row in a table of jobs. In the transaction of the change it is as safe as an
// event in an outbox; in another it is a message like others.
func enqueue(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Tx != paths.InPool && ev.Tx < 0:
		return
	case ev.Tx >= 0 && p.Txs[ev.Tx].Has(txWrote|txTried):
		return
	}
	if i := slices.IndexFunc(p.Txs, func(t paths.Tx) bool { return t.Has(txWrote) }); i >= 0 {
		p.Pair(insideTx, i, txWrote, false)
		return
	}
	switch {
	case p.Has(committed):
		p.Pair(afterCommit, -1, committed, false)
	case p.Has(wrote):
		p.Pair(dualWrite, -1, wrote, false)
	}
}

// isJob: what the story ends with is a row in a table of jobs.
func isJob(s *paths.Candidate) bool {
	e := s.Site().Effect
	return e != nil && e.Broker == summary.JobTableBroker
}
