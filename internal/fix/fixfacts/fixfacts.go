// Package fixfacts answers the questions that fixes ask about an analyzed program.
package fixfacts

import (
	"go/types"
	"sync"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// Of returns the facts about p that fixes need.
func Of(p *engine.Result) fix.Facts {
	q := newFixQueries(p)
	return fix.Facts{
		Program: q, Calls: newFixCalls(q), Outbox: sync.OnceValue(p.Recovery.Outbox), Quiet: p.Recovery.IsPure,
		Locks:  func(fn *types.Func) bool { return guard.LocksRows(p.Program, fn) },
		Relays: sync.OnceValue(q.relays),
	}
}

func (q *fixQueries) relays() (list []fix.Relay) {
	seen := map[string]bool{}
	for _, r := range q.prog.Recovery.OutboxRelays() {
		if !seen[r.Table.Name] {
			seen[r.Table.Name] = true
			list = append(list, fix.Relay{Table: r.Table.Name, Package: r.Func.Package, Pos: r.Func.Pos.Start()})
		}
	}
	return list
}
