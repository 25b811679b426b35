package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file recognizes a handler that skips its writes for a duplicate but still
// publishes, so that a redelivery repairs a lost message:
//
//	if seen {
//		return publish(event)
//	}
//	... write and commit ...
//	return publish(event)

// republishesDuplicates reports whether the function of s detects a duplicate and then
// sends the same message without repeating its inserts.
func (c *checker) republishesDuplicates(s *paths.Candidate) bool {
	f, site := s.Func, s.Site().Node()
	switch {
	case !c.walker.MayReturnWithout(f.Symbol, sent, inserted): // no path publishes without the insert
		return false
	case c.walker.MaySucceedWith(f.Symbol, read, sent, true): // a lookup may skip the publish
		return false
	case c.walker.MaySucceedWith(f.Symbol, triedInsert, sent, true): // so may an insert that finds its row
		return false
	}
	for n := range f.All() {
		if c.publishes(n) && !((sendsSame(n, site) || c.resendsStored(n, site)) && c.checksError(f, n)) {
			return false
		}
	}
	return c.detectsDuplicates(s)
}

// passesInserts reports whether a redelivery gets past each row that the first delivery has inserted,
// and on to the publish of s. Either a lookup skips the insert, or its conflict is tolerated:
//
//	if !exists(id) { insert(id) }; return publish(id)
func (s candidate) passesInserts() (passes bool) {
	publish := recovery.Query{Path: s.Site().Path}
	earlier := slices.DeleteFunc(slices.Collect(s.prog.Recovery.EffectsBefore(s.Candidate)), func(q recovery.Query) bool {
		return !recovery.Precedes(q, publish)
	})
	for _, insert := range earlier {
		if insert.Effect.Op != catalog.Insert || insert.Effect.Conditional || insert.Effect.IsAuxiliary() {
			continue
		}
		isSkipped := false
		for _, read := range earlier {
			isLookup := read.Effect.Kind == catalog.Read && worker.TableOf(read).Is(worker.TableOf(insert))
			if !isLookup || !recovery.Precedes(read, insert) {
				continue
			}
			found := s.prog.Outcomes.After(read.Path, outcome.OneRow)
			if found.Runs(publish.Path[:1]) != outcome.Always {
				return false
			}
			isSkipped = isSkipped || found.Runs(insert.Path) == outcome.Never
		}
		if passes = isSkipped || s.toleratesConflict(insert); !passes {
			return false
		}
	}
	return passes
}

// toleratesConflict reports whether the publish of s still runs if insert violates a unique key.
func (s candidate) toleratesConflict(insert recovery.Query) bool {
	values := &paths.Chain{Path: insert.Path, Tracer: s.tracer}
	if insert.Effect.Statement != nil && !store.MayNameMessage(insert.Effect, values) {
		return false // nothing ties the row to the message, so a redelivery announces a second row and not the first
	}
	aborts := s.Category == afterCommit && s.prog.AbortsTxOnRejection(insert.Library, insert.Effect)
	after := s.prog.Outcomes.Ask(outcome.Question{Path: insert.Path, Outcome: outcome.Conflicts, Aborts: aborts})
	runs := after.Runs(s.Site().Path[:1])
	isDiscarded := func(c ir.Call) bool { return c.Node.ErrIgnored && !c.Node.DataResult }
	return runs == outcome.Always || runs == outcome.Unknown && !aborts && slices.ContainsFunc(insert.Path, isDiscarded)
}

// checksError reports whether f waits for the call n and returns its error, if f can.
func (c *checker) checksError(f *ir.Func, n *ir.Node) bool {
	return n.Kind == ir.NodeCall && !n.ErrIgnored && (f.ErrResult < 0 || c.prog.Outcomes.PropagatesError(f, n))
}

// skipsRepeat reports whether the publish of s runs only if an earlier write has changed a
// row, which on a redelivery it has not.
func (c *checker) skipsRepeat(s *paths.Candidate) bool {
	graph := cfg.GraphOf(s.Func)
	publishesOtherwise := func(d cfg.Decision) bool { return c.publishesOtherwise(s.Func, d) }
	for q := range c.prog.Recovery.EffectsBefore(s) {
		if !guard.AppliesOnce(q.Effect) || q.Effect.IsAuxiliary() || q.Leaf().Node.ResultsIgnored {
			continue
		}
		call, fails := q.Path[0].Node, c.failsWithoutRow(q)
		decisions := slices.DeleteFunc(graph.Decisions(s.Site().Node()), func(d cfg.Decision) bool {
			if d.If.TestsError() {
				return !fails || !slices.Contains(cfg.Sources(s.Func, d.If.Key), call) && !guard.TestsResult(d.Block, call)
			}
			return !guard.TestsResult(d.Block, call)
		})
		if len(decisions) > 0 && !slices.ContainsFunc(decisions, publishesOtherwise) {
			return true
		}
		// A batch may instead collect the items whose row has changed, and publish those.
		tests := slices.DeleteFunc(cfg.Selections(s.Func, call, s.Site().Node()), func(d cfg.Decision) bool { return !guard.TestsResult(d.Block, call) })
		if len(tests) == 1 {
			return true
		}
	}
	return false
}

// publishesOtherwise reports whether the other side of d leads to a publish.
func (c *checker) publishesOtherwise(f *ir.Func, d cfg.Decision) bool {
	graph := cfg.GraphOf(f)
	return f.Any(func(n *ir.Node) bool { return c.publishes(n) && graph.LeadsTo(d.Index, 1-d.Side, graph.BlockOf(n)) })
}

// failsWithoutRow reports whether the first call of q returns an error if its write changes no row.
func (c *checker) failsWithoutRow(q recovery.Query) bool {
	propagate := func(calls []ir.Call) bool {
		return !slices.ContainsFunc(calls, func(at ir.Call) bool { return !c.prog.Outcomes.PropagatesError(at.Func, at.Node) })
	}
	if s := q.Effect.Statement; s != nil && s.Returning && q.Library.Entry != nil && heuristic.SingleRowRead.Matches(q.Library.Entry.Symbol.Name) {
		return propagate(q.Path[1:])
	}
	return len(q.Path) > 1 && guard.FailsOnResult(q.Leaf().Func, q.Leaf().Node) && propagate(q.Path[1:len(q.Path)-1])
}

func (c *checker) publishes(n *ir.Node) bool {
	return n != nil && n.IsCall() && summary.CallReaches(c.prog.Summary, n, ir.Publishes)
}

// sendsSame reports whether two calls agree in callee, topic, argument types and strings.
func sendsSame(a, b *ir.Node) bool {
	sameTexts := func(x, y []ir.Text) bool { return slices.EqualFunc(x, y, slices.Equal) }
	return a.Text == b.Text && sameTexts(a.Topics(), b.Topics()) && slices.Equal(a.ArgTypes(), b.ArgTypes()) && slices.EqualFunc(a.ArgTexts(), b.ArgTexts(), sameTexts)
}

// resendsStored reports whether n calls a helper that only loads what the first delivery has
// stored, and passes it to the publisher of site.
func (c *checker) resendsStored(n, site *ir.Node) bool {
	helper := c.prog.IR.Funcs[n.Static]
	if helper == nil || c.prog.Summary.Reach(n.Static)&(ir.Reads|ir.Writes) != ir.Reads {
		return false
	}
	agree := func(stored, sent []ir.Text) bool {
		isConst := func(t ir.Text) bool { text, ok := t.Const(); return ok && text != "" } // a scanned variable starts empty
		return !slices.ContainsFunc(stored, isConst) || slices.EqualFunc(stored, sent, slices.Equal)
	}
	return helper.Any(func(m *ir.Node) bool {
		sameCallee := m.IsCall() && m.Static == site.Static && m.Iface == site.Iface && m.Method == site.Method
		sameTexts := len(m.ArgTexts()) == 0 || slices.EqualFunc(m.ArgTexts(), site.ArgTexts(), agree)
		sameMessage := sameTexts && agree(m.Topics(), site.Topics()) && slices.Equal(m.ArgTypes(), site.ArgTypes())
		return sameCallee && sameMessage && c.checksError(helper, m) && cfg.MustCall(helper, m)
	})
}

// detectsDuplicates reports whether an insert before the publish of s reveals an
// existing row: its table is read first, its result is examined, or its failure
// does not end the function.
func (c *checker) detectsDuplicates(s *paths.Candidate) bool {
	var lookups []recovery.Query
	for q := range c.prog.Recovery.EffectsBefore(s) {
		findsRow := q.SeemsToShareTable
		rejectsRow := func(read recovery.Query) bool { // if exists(id) { return errDuplicate }
			return findsRow(read) && s.Func.ErrResult >= 0 &&
				c.prog.Outcomes.After(read.Path, outcome.OneRow).Succeeds() == outcome.Never
		}
		switch e := q.Effect; {
		case e.Kind == catalog.Read:
			lookups = append(lookups, q)
		case e.Op != catalog.Insert && e.Op != catalog.Upsert:
		case slices.ContainsFunc(lookups, rejectsRow):
			return false
		case testsInsert(q.Path[len(q.Path)-1].Node, e), // its result is examined
			slices.ContainsFunc(lookups, findsRow),       // its table is read first
			slices.ContainsFunc(q.Path, c.survivesError): // its failure does not end the function
			return true
		}
	}
	return false
}

// survivesError reports whether the function may succeed or publish after the call fails.
func (c *checker) survivesError(at ir.Call) bool {
	after := c.prog.Outcomes.FailureOf(at.Func, at.Node)
	if at.Func.ErrResult < 0 {
		return after.LeadsTo(c.publishes)
	}
	return at.Node.ErrResult && after.Succeeds()
}

// testsInsert reports whether n inserts a row only if it is absent, and uses the result.
func testsInsert(n *ir.Node, e *ir.Effect) bool {
	return classify.IgnoresDuplicates(e) && !n.ResultsIgnored
}

// isDuplicateBranch reports whether the publish of s follows an insert that ignores
// duplicates, on a branch that abandons the transaction.
func isDuplicateBranch(s *paths.Candidate) bool {
	if write := s.Other(); s.AtFirst || write.Effect == nil || !testsInsert(write.Leaf(), write.Effect) {
		return false
	}
	graph, commits := cfg.GraphOf(s.Func), false
	for n := range s.Func.All() {
		if n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit }) {
			if graph.OnSamePath(s.Site().Node(), n) {
				return false
			}
			commits = true
		}
	}
	return commits
}
