package engine

import (
	"go/types"
	"sync"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// FixFacts are what the program tells of itself to who makes fixes for it.
func (p *Result) FixFacts() fix.Facts {
	q := newFixQueries(p)
	return fix.Facts{Program: q, Calls: newFixCalls(q), Outbox: sync.OnceValue(p.Recovery.Outbox), Quiet: p.Recovery.IsPure, Locks: func(fn *types.Func) bool { return guard.LocksRows(p.Program, fn) }}
}
