package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the inserts that fail to stop a duplicate, because the handler later takes their row out
// of a partial unique index. After the update here, a second insert conflicts with nothing:
//
//	CREATE UNIQUE INDEX ON receipts (id) WHERE stage = 'open'
//	INSERT INTO receipts (id, stage) VALUES ($1, 'open') ON CONFLICT DO NOTHING
//	UPDATE receipts SET stage = 'done' WHERE id = $1

// keyOf is like [store.Model.KeyOf] for the insert e at the end of chain, but reports the key as absent
// if the handler goes on to take the row out of the index.
func (fd *claimFinder) keyOf(chain *paths.Chain, e *ir.Effect, values store.Resolver) store.KeyState {
	state := fd.prog.Store.KeyOf(e, values)
	if (state == store.KeyStable || state == store.KeyUntraced) && fd.leavesIndex(chain, e) == ir.Yes {
		return store.KeyAbsent
	}
	return state
}

// leavesIndex returns whether a successful delivery takes the row of the insert e, at the end of chain, out
// of its unique indexes. The answer is Unknown if an update would do so, but may be skipped or change other rows.
func (fd *claimFinder) leavesIndex(chain *paths.Chain, e *ir.Effect) ir.Outcome {
	if t := fd.prog.Store.TableOf(e); t == nil || len(t.Predicates) == 0 {
		return ir.No
	}
	insert, answer := step(chain.Path), ir.No
	updatesTable := func(x Access) bool {
		return x.Effect != nil && x.Effect.Op == catalog.Update && x.seemsToHaveTableOf(e)
	}
	for _, update := range fd.stepsWith(chain, fd.indexed(tableUpdateSteps.onTableOf(e), updatesTable)) {
		switch {
		case !update.mayFollow(insert):
			continue
		case cfg.OnErrorPath(update): // it releases the row so that a failed delivery can be retried
			continue
		case !fd.prog.Store.Uncovers(e, update.effect(), chain, &paths.Chain{Path: update, Tracer: fd.tracer}):
			continue
		case update.alwaysFollows(insert) && fd.selectsRowOf(update, insert):
			return ir.Yes
		default:
			answer = ir.Unknown
		}
	}
	return answer
}

// alwaysFollows reports whether only an error, or the result of the earlier step first, can skip s.
func (s step) alwaysFollows(first step) bool {
	fork := ir.Fork(first, s) // the level of the innermost function that leads to both steps
	for depth, at := range s[fork:] {
		for _, d := range cfg.GraphOf(at.Func).Decisions(at.Node) {
			concernsFirst := depth == 0 && decisionConcerns(at.Func, d, first[fork].Node)
			if !concernsFirst && !d.If.TestsError() {
				return false
			}
		}
	}
	return true
}

// decisionConcerns reports whether the decision d in f tests a result of call, or is also required to reach call.
func decisionConcerns(f *ir.Func, d cfg.Decision, call *ir.Node) bool {
	for _, test := range d.CallTests() {
		if test.Node == call.ID || f.Node(test.Node).UsesResultOf(call) {
			return true
		}
	}
	graph := cfg.GraphOf(f)
	return graph.RequiredSide(d.Index, graph.BlockOf(call)) == d.Side
}

// selectsRowOf reports whether update compares its row with nothing but values that insert has stored.
func (fd *claimFinder) selectsRowOf(update, insert step) bool {
	e, equalities := update.effect(), update.row()
	switch filter := store.FilterOf(e); {
	case filter.Unread > 0, len(filter.Comparisons) > len(equalities): // as in AND attempts > 5
		return false
	case e.Statement != nil && len(e.Statement.Consulted) > 0: // it also depends on another table
		return false
	}
	for _, test := range equalities {
		isStored := func(stored rowColumn) bool {
			return stored.Name == test.Name &&
				stored.Literal == test.Literal &&
				slices.Equal(fd.fieldsOf(stored.operand), fd.fieldsOf(test.operand))
		}
		if !slices.ContainsFunc(insert.row(), isStored) {
			return false
		}
	}
	return len(equalities) > 0
}

// onlyMovesRow reports whether c is an update whose results are ignored, and that assigns a column that a
// partial index tests. Such an update is no duplicate check of its own; leavesIndex accounts for it.
func onlyMovesRow(c claimEffect) bool {
	t := c.fd.prog.Store.TableOf(c.e)
	if t == nil || c.e.Op != catalog.Update || !c.n.ResultsIgnored {
		return false
	}
	assigned, _ := c.e.Columns()
	isAssigned := func(test sqltext.Column) bool { return slices.Contains(assigned, test.Name) }
	for _, predicates := range t.Predicates {
		if slices.ContainsFunc(slices.Concat(predicates...), isAssigned) {
			return true
		}
	}
	return false
}
