package recovery

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// Steps orders the writes of a relay relative to its sends. It is read-only, and its lists must not be modified.
//
// They are found on first use. A function that runs a whole program is a worker of hundreds of
// queries, each with thousands of sends, and most questions about it need neither.
type Steps struct {
	*Relay
	// Deliveries caches the method of the relay.
	Deliveries func() []Query
	// FinalMarks returns the updates that may complete a row, as opposed to recording a failure or
	// pruning other rows.
	FinalMarks func() []Statement

	index        *Index
	outcomes     *outcome.Evaluator
	writes       func() orderedWrites
	commitStates memo.Map[commitQuestion, commitState]
	markFaults   memo.Map[sendAndMark, FaultSet]
	completed    memo.Map[int, Completion]
}

type orderedWrites struct{ claims, updates []Statement }

// StepsOf returns the steps of r.
func (ix *Index) StepsOf(r *Relay) *Steps {
	return memo.Get(&ix.steps, r, func(r *Relay) *Steps {
		s := &Steps{Relay: r, Deliveries: sync.OnceValue(r.Deliveries), index: ix, outcomes: ix.prog.Outcomes}
		if r.DrainsTable && r.SendsMessages() {
			s.outcomes = ix.thorough
		}
		s.writes, s.FinalMarks = sync.OnceValue(s.orderWrites), sync.OnceValue(s.findFinalMarks)
		return s
	})
}

// Claims returns the writes that hide rows from the query before they are sent.
func (s *Steps) Claims() []Statement { return s.writes().claims }

// Updates returns the writes that follow a send.
func (s *Steps) Updates() []Statement { return s.writes().updates }

// hasTooManyPairs reports whether the sends cannot each be checked against each write.
func (s *Steps) hasTooManyPairs() bool {
	return len(s.Deliveries())*(len(s.Claims())+len(s.Updates())) > limit.RelayPairs.Max()
}

func (s *Steps) orderWrites() orderedWrites {
	var claims, updates []Statement
	read, sends := s.Reads[0], s.Deliveries()
	tree := &callTree{queries: sends}
	for _, m := range s.Marks() {
		follows := tree.anyBeside(m.Query, func(send Query) bool { return Precedes(send, m.Query) })
		leads := tree.anyBeside(m.Query, func(send Query) bool { return leadsTo(m.Query, send) })
		switch {
		case slices.ContainsFunc(s.Reads, m.Is):
			claims = append(claims, m)
		case Precedes(m.Query, read.Query):
			// The update takes the rows, and the query finds them by their new owner.
			if read.ComparesKey() || s.selectsByOwner(read, m) {
				claims = append(claims, m)
			}
		case follows, len(sends) == 0 && m.Path[0] != read.Path[0]:
			updates = append(updates, m)
		case (leads || len(sends) == 0) && !cfg.OnErrorPath(m.Path) && s.Transition(read, m) != StillSelected:
			claims = append(claims, m)
		}
	}
	return orderedWrites{slices.Clip(claims), slices.Clip(updates)}
}

func (s *Steps) findFinalMarks() []Statement {
	return slices.Clip(slices.DeleteFunc(slices.Clone(s.Updates()), func(m Statement) bool {
		return s.Transition(s.Reads[0], m) == StillSelected || isUpkeep(m) || s.answersFailure(m)
	}))
}

// isUpkeep reports whether the write m picks its rows by age or state, and not by their key.
func isUpkeep(m Statement) bool {
	columns, _ := store.Conditions(m.Effect)
	mayBeKey := func(c sqltext.Column) bool {
		return heuristic.IdentifierColumn.Matches(c.Name) || !worker.IsConstant(c) && !IsUpperBound(c)
	}
	return len(columns) > 0 && !slices.ContainsFunc(columns, mayBeKey)
}

// selectsByOwner reports whether read compares a column that claim sets to a variable.
func (s *Steps) selectsByOwner(read, claim Statement) bool {
	columns, _ := store.Conditions(read.Effect)
	return slices.ContainsFunc(s.assignments(claim), func(set valueflow.Assignment) bool {
		return len(set.Consts) == 0 && slices.ContainsFunc(columns, func(col sqltext.Column) bool { return col.Op == "=" && store.SameColumn(set.Name, col.Name) })
	})
}

// leadsTo reports whether b can run after a for the same row.
func leadsTo(a, b Query) bool {
	if !Precedes(a, b) {
		return false
	}
	i := Fork(a, b)
	f, x, y := a.Path[i].Func, a.Path[i].Node, b.Path[i].Node
	return cfg.GraphOf(f).Before(x, y) || x.InLoop && !cfg.InLoop(f, f.BlockOf(y), cfg.InnermostLoop(f, f.BlockOf(x)))
}
