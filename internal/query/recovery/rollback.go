package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a failed publish rolls back a mark that precedes it.

// A commitState says whether a write is durable when a relay sends.
type commitState uint8

const (
	unknownCommit commitState = iota
	uncommitted
	committed
)

// written is set on the transaction of the write, and on the path once the write is durable.
const written paths.Bits = 1

// A commitRule is a path rule that observes the state of one write at one send.
type commitRule struct {
	write Statement
	send  Query
	// pending and durable report the states that some path has at the send.
	pending, durable bool
	// mayJoin reports whether the handle of the write may be a transaction that the walk did not see.
	mayJoin bool
	// inTx and alone report whether some path runs the write in a transaction, and without one.
	inTx, alone bool
	// guessed reports whether that transaction is not proven.
	guessed bool
}

func (*commitRule) Options() paths.Options { return paths.Options{} }

func (r *commitRule) Handle(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Kind == paths.Committed && p.Txs[ev.Tx].Has(written):
		p.Set(written)
	case ev.Kind != paths.Applied:
	case RunsAt(r.write, ev) && ev.Tx >= 0:
		p.SetTx(ev.Tx, written)
		r.inTx, r.guessed = true, r.guessed || ev.Place != paths.Inside
	case RunsAt(r.write, ev):
		p.Set(written)
		r.alone, r.mayJoin = true, r.mayJoin || ev.Place != paths.Outside
	case ev.Node == r.send.Library:
		r.pending = r.pending || slices.ContainsFunc(p.Txs, func(tx paths.Tx) bool { return tx.Has(written) })
		r.durable = r.durable || p.Has(written)
	}
}

// RunsAt reports whether ev, an event with an effect, is the statement s.
func RunsAt(s Statement, ev paths.Event) bool {
	a, b := s.Effect.Statement, ev.Effect.Statement
	mayBeSame := a == nil || b == nil || a.Verb == b.Verb && a.Table == b.Table
	return s.Library == ev.Node && mayBeSame
}

// A commitQuestion holds all that a [commitState] depends on. Many paths may lead to the same two calls.
type commitQuestion struct {
	write, send *ir.Node
	statement   *sqltext.Statement
}

func (s *Steps) commitState(write Statement, send Query) commitState {
	question := commitQuestion{write.Library, send.Library, write.Effect.Statement}
	return memo.Get(&s.commitStates, question, func(commitQuestion) commitState { return s.walkCommitState(write, send) })
}

func (s *Steps) walkCommitState(write Statement, send Query) commitState {
	rule := &commitRule{write: write, send: send}
	for _, f := range []*ir.Func{s.index.prog.IR.Outermost(s.Func), s.Func} {
		if !rule.pending && !rule.durable {
			paths.NewWalker(s.index.prog, rule).WalkFunc(f.Symbol)
		}
	}
	switch durable := rule.durable || rule.alone && !rule.inTx; { // the walk may not see the send
	case durable && !rule.alone:
		return committed
	case rule.pending == durable, rule.guessed:
		return unknownCommit
	case rule.pending:
		return uncommitted
	case rule.mayJoin && slices.ContainsFunc(s.index.Callers(s.Func), MayBeginTransaction):
		return unknownCommit
	}
	return committed
}

// commitAfterFailure returns whether the transaction around send commits although send fails.
func (s *Steps) commitAfterFailure(send Query) outcome.Answer {
	for depth, at := range slices.Backward(send.Path) {
		if depth > 0 && at.Func.Parent != "" && MayBeginTransaction(send.Path[depth-1]) {
			return s.outcomes.After(send.Path[depth:], outcome.Fails).Succeeds()
		}
	}
	switch usually, _ := s.outcomes.Commits(send.Path, outcome.Succeeds, false); {
	case usually != outcome.Never:
		answer, _ := s.outcomes.Commits(send.Path, outcome.Fails, false)
		return answer
	case s.Func.ErrResult < 0:
		return outcome.Unknown
	}
	return s.after(send, outcome.Fails).Succeeds() // a caller commits unless there is an error
}

// MayBeginTransaction reports whether c may run in a transaction of its function, or passes
// a callback to a helper that may begin one.
func MayBeginTransaction(c ir.Call) bool {
	return heuristic.TxHelperFunc.Matches(c.Node.Text[strings.LastIndexByte(c.Node.Text, '.')+1:]) || c.Func.Any(func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Begin || e.Kind == catalog.Commit || e.Kind == catalog.RunInTx
		})
	})
}
