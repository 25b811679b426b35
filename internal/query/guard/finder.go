package guard

import (
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Finder finds the checks on a call chain that make a duplicate or late
// delivery harmless. It memoizes its answers and is not safe for concurrent use.
//
// Each embedded part answers one kind of question and owns the memory for it. The
// methods of Finder itself are the searches that combine several parts.
type Finder struct {
	*code
	*branchFinder
	*claimFinder
	*footprintFinder
	*lockFinder
	*partitionFinder
	*stateFinder
	*writeFinder

	orderings        memo.Map[string, *funcSearch] // by table and columns
	orderingWork     memo.Map[*ir.Node, *int]      // by write; see orderingQuery.spend
	guardedWrites    memo.Map[*indexedWrite, bool]
	middlewareGuards memo.Map[middlewareQuery, []Evidence]
}

// NewFinder returns a Finder for p.
func NewFinder(p *model.Program) *Finder {
	chains := paths.NewChains(p)
	c := &code{
		Chains:     chains,
		prog:       p,
		tracer:     chains.From,
		conditions: valueflow.NewConditionTracer(p.Values),
		checks:     NewChecks(p),
	}

	partitions := &partitionFinder{code: c}
	partitions.kafkaPublishes = sync.OnceValue(partitions.findKafkaPublishes)
	partitions.watermillCalls = sync.OnceValue(partitions.findWatermillCalls)

	writes := &writeFinder{code: c, partitions: partitions}
	writes.writes = sync.OnceValue(writes.indexWrites)
	writes.storeUsers = sync.OnceValue(writes.findStoreUsers)

	claims := &claimFinder{code: c}
	claims.claimIndex = sync.OnceValue(claims.indexClaims)

	return &Finder{
		code:            c,
		branchFinder:    &branchFinder{code: c},
		claimFinder:     claims,
		footprintFinder: &footprintFinder{code: c},
		lockFinder:      &lockFinder{code: c},
		partitionFinder: partitions,
		stateFinder:     &stateFinder{code: c},
		writeFinder:     writes,
	}
}
