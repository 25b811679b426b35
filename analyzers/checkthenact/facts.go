package checkthenact

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the facts that make a test of a store a duplicate check that can fail. The searches
// show that
//
//  1. the test decides whether an effect runs, and is not atomic with it.
//
// Most such tests are ordinary logic. One is a finding only if also
//
//  2. its key comes from the message (untracedKey, keyOfOtherOrigin, keyOfAttempt),
//  3. a record writes what it reads (recordOfOtherKey, unwrittenColumn),
//  4. in a job, its store has no other use (storeWithOtherUse),
//  5. if the record comes too late, a redelivery repeats the effect (harmlessForCaller, stoppedByMark,
//     checkedEffect, guardedEffect, uniqueBehindCache, unseenClaim), and
//  6. if it comes too early, it is durable by then (uncommittedMark), and changes the answer (unchangedAnswer).
//
// A claim that fails an obligation needs no such facts, since its author has stated its purpose.

// missingFact returns a reason if the check of a walk lacks one of the facts. The site is then
// a question, and never safe. The walk starts only at a check with a traced key.
func (a *assessment) missingFact(s *paths.Candidate) verdict.Reason {
	g := a.check
	why := verdict.FirstCase(g, a.keyOfAttempt)
	switch s.Category {
	case checkOutside:
		why = cmp.Or(why, verdict.FirstCase(g, a.unseenClaim))
	case recordOutside:
		why = cmp.Or(why, verdict.FirstCase(s, a.harmlessForCaller, a.stoppedByMark, a.checkedEffect, a.guardedEffect, a.uniqueBehindCache))
		why = cmp.Or(why, verdict.FirstCase(g, a.unseenClaim))
	case markBefore, stateBefore, soleGuard:
		why = cmp.Or(why, verdict.FirstCase(s, a.uncommittedMark), verdict.FirstCase(g, a.unchangedAnswer))
	}
	if why.IsValid() || a.isInbox() {
		return why
	}
	return verdict.FirstCase(storeTest{a.checker, ir.Call{Func: g.Func, Node: g.Node}}, storeWithOtherUse)
}

// unseenClaim recognizes a check behind an imported dispatcher, which may claim the message in code that was not seen.
func (a *assessment) unseenClaim(g *guard.Check) verdict.Reason {
	return a.guards.UnseenGuard([]ir.Call{{Func: g.Func, Node: g.Node}})
}

// A storeTest is a call whose result may skip an effect.
type storeTest struct {
	*checker
	ir.Call
}

// missingFact is like [assessment.missingFact] for a test that is found from the write behind it.
func (t storeTest) missingFact() verdict.Reason {
	return verdict.FirstCase(t, keyOfOtherOrigin, storeWithOtherUse)
}

// untracedKey recognizes a check whose key is not known to come from the message, such as
// isProcessed(current). It may test something other than this delivery.
func untracedKey(g *guard.Check) verdict.Reason {
	if g.Keyed {
		return verdict.Reason{}
	}
	return verdict.ValueUnresolved.With("the key of the check")
}

// keyOfOtherOrigin recognizes a test in a scheduled job, whose message names nothing, and one that is
// given only constants:
//
//	if !enabled("alerts") { return nil }
func keyOfOtherOrigin(t storeTest) verdict.Reason {
	hasOnlyConstants := len(t.Node.Origins) == 0 && !t.checks.CallUsesMessage(t.Func, t.Node) && len(t.checks.Accesses(t.Func, t.Node)) > 0
	if hasOnlyConstants || t.p.Recovery.StartsOf(t.Call) == recovery.ByTimer {
		return verdict.FailureUnproven.With("the key of " + t.Node.Text + " does not come from the message")
	}
	return verdict.Reason{}
}

// keyOfAttempt recognizes a lookup for a value that differs between deliveries:
//
//	findInvoice(e.User + time.Now().Format(layout))
//
// It does not find the row of an earlier delivery, so it skips nothing.
func (a *assessment) keyOfAttempt(g *guard.Check) verdict.Reason {
	tracer := valueflow.NewTracer(a.p.Values)
	if len(g.Lookups) != 1 || len(g.Claims) > 0 || g.Lookups[0].Effect == nil {
		return verdict.Reason{}
	}
	lookup := g.Lookups[0]
	path := slices.Compact([]ir.Call{{Func: g.Func, Node: g.Node}, {Func: lookup.Func, Node: lookup.Node}})
	if len(path) > 1 && !slices.Contains(a.guards.Callees(g.Func, g.Node), lookup.Func) {
		return verdict.Reason{}
	}
	if column := store.FilterOf(lookup.Effect).FreshKey(tracer, path); column != "" {
		return verdict.FailureUnproven.With(column + " may differ in each delivery")
	}
	return verdict.Reason{}
}

// recordOfOtherKey recognizes a write to the store of the check that may record something else. Either it
// does not use its key, as in seen[id] and then seen["last"] = true, or it cannot follow the check within
// their function. The walk then got there in another call or iteration, which has its own key.
func (a *assessment) recordOfOtherKey(s *paths.Candidate) verdict.Reason {
	record := s.First
	if s.Category == recordOutside {
		record = s.Second
	}
	g, at := a.check, callInCheckFunc(a.check, record)
	isBesideCheck := at.Func == g.Func && at.Node != g.Node && at.Node.Kind == ir.NodeCall
	inOtherCall := isBesideCheck && !cfg.GraphOf(g.Func).Precedes(g.Node, at.Node)
	return purposeIf(inOtherCall || !a.recordsKey(record), "the key that is written may not be the one that is checked")
}

// unwrittenColumn recognizes a test of a column that the handler is not known to write. One of the same
// name in another table records nothing for it:
//
//	if merchant.Status != active { return errDisabled }
func unwrittenColumn(found guard.Evidence) verdict.Reason {
	if !found.LacksRecord {
		return verdict.Reason{}
	}
	return verdict.FailureUnproven.With("the handler is not seen to write what " + found.Test.Node.Text + " reads")
}

// storeWithOtherUse recognizes a job's test of a table that is more than a record of jobs:
//
//	if rate, err := loadRate(currency); err == nil { return rate }
//	if export.Status != "queued" { return nil } // an endpoint creates and lists the exports
//
// A job library gives a job to one worker at a time, and such a test is usually part of the work.
func storeWithOtherUse(t storeTest) verdict.Reason {
	if t.p.Recovery.StartsOf(t.Call)&recovery.ByOther != 0 || !t.p.Handlers.Reaches(t.Func.Symbol) {
		return verdict.Reason{}
	}
	isOutsideJobs := func(x guard.Access) bool { // any table may be pruned
		return x.Op != ir.KeyDelete && !t.p.Handlers.Reaches(x.Func.Symbol) && !t.p.Handlers.IsDeadCode(x.Func)
	}
	for _, x := range t.lookups() {
		switch {
		case x.External, slices.ContainsFunc(x.Names, t.p.IR.Catalog.InboxTable):
		case t.returnsStoredData(x), slices.ContainsFunc(t.accessesByStore()[x.Names[0]], isOutsideJobs):
			return verdict.FailureUnproven.With("the rows of " + x.Names[0] + " may be business data, and not records of finished jobs")
		}
	}
	return verdict.Reason{}
}

// lookups returns the accesses of the test, or of the calls that have loaded what it examines.
func (t storeTest) lookups() []guard.Access {
	accesses := t.checks.Accesses(t.Func, t.Node)
	for _, o := range t.Node.DirectOrigins {
		if o.Kind == ir.OriginCall && o.Index >= 0 && len(accesses) == 0 {
			accesses = t.checks.Accesses(t.Func, t.Func.Node(o.Index))
		}
	}
	return accesses
}

// returnsStoredData reports whether the function of the test returns a value that the lookup x has read.
func (t storeTest) returnsStoredData(x guard.Access) bool {
	f, tracer := t.Func, valueflow.NewTracer(t.p.Values)
	isOwn := func(r valueflow.Read) bool { return slices.Contains(x.Names, r.Table) }
	for i, result := range f.ResultLineage {
		if i != f.ErrResult && i != f.BoolResult && slices.ContainsFunc(tracer.ReadsOf(f, result), isOwn) {
			return true
		}
	}
	return false
}

// stoppedByMark recognizes the last write of a row whose earlier insert or state already stops a redelivery:
//
//	if job.Status != "queued" { return nil }
//	set(job, "running"); work(job); set(job, "done")
//
// A crash is likely to lose the work rather than repeat it, which is judged at the first write.
func (a *assessment) stoppedByMark(s *paths.Candidate) verdict.Reason {
	precedesWork := func(early *paths.Candidate) bool {
		isSameWork := early.Second.Leaf() == s.First.Leaf() || early.Second.Node() == s.First.Node()
		return isSameWork && alwaysPrecedes(early.First, early.Second)
	}
	setsBlockingState := func(early *paths.Candidate) bool {
		work := callInCheckFunc(a.check, early.Second)
		blocks := func(state valueflow.Assignment) bool { // any test on the way to the work may refuse the state
			return a.isSkipped(state) || work.Node != nil && !a.guards.RunsInState(work, state.Name, state.Consts[0])
		}
		return precedesWork(early) && slices.ContainsFunc(a.states(early.First), blocks)
	}
	hasState := a.has(soleGuard, setsBlockingState) || a.has(stateBefore, setsBlockingState)
	hasRow := !a.store.External && a.has(markBefore, func(early *paths.Candidate) bool {
		return precedesWork(early) && a.guards.SkipsAnyRow(a.check, callInCheckFunc(a.check, early.Second))
	})
	return purposeIf(hasState || hasRow, "an earlier write appears to stop a redelivery")
}

// alwaysPrecedes reports whether each path to second makes the call that leads to first.
func alwaysPrecedes(first, second paths.Witness) bool {
	i := ir.Fork(first.Path, second.Path)
	return i >= 0 && cfg.GraphOf(first.Path[i].Func).AlwaysPrecedes(first.Path[i].Node, second.Path[i].Node)
}

// guardedEffect recognizes an effect that a redelivery may skip without the record, because it has a guard
// of its own:
//
//	if moved := transition(order, "open", "paid"); moved { addPurchase(order) }
//	if _, err := findInvoice(period); err == errMissing { addInvoice(period) }
func (a *assessment) guardedEffect(s *paths.Candidate) verdict.Reason {
	if !isDatabaseEffect(s.First.Effect) {
		return verdict.Reason{}
	}
	isOfCheck := func(at ir.Call) bool {
		return slices.ContainsFunc(a.checks.Accesses(at.Func, at.Node), func(x guard.Access) bool { return a.check.Uses(&x) })
	}
	if own := a.guards.OwnGuard(s.First, isOfCheck); own != nil {
		return verdict.PossibleGuard.With(own.Text).At(own.Pos.Start())
	}
	return verdict.Reason{}
}

// uniqueBehindCache recognizes a cache in front of an insert that a unique key rejects the second time:
//
//	if cached(key) { return }; INSERT INTO users (id, email) VALUES (newID(), in.Email)
//
// The cache is then likely only to replay the answer. Without a schema, code that expects the conflict shows the key.
func (a *assessment) uniqueBehindCache(s *paths.Candidate) verdict.Reason {
	e, insert := s.First.Effect, s.First.Path[len(s.First.Path)-1]
	switch {
	case !a.store.External, e == nil, e.Op != catalog.Insert:
		return verdict.Reason{}
	case a.p.Store.TableOf(e) == nil && a.checks.TestsErrorKind(insert.Func, insert.Node):
		return verdict.PossibleGuard.With("the test of the error of " + insert.Node.Text)
	case e.Statement == nil, e.Statement.Conflict != sqltext.ConflictNone:
		return verdict.Reason{}
	}
	table, chain := a.p.Store.TableOf(e), a.guards.FromFrames(s.First.Path)
	if table == nil || !a.isRequired(s.First) {
		return verdict.Reason{}
	}
	mayDiffer := func(name string) bool {
		return !slices.ContainsFunc(e.Statement.Set, func(c sqltext.Column) bool {
			const changing = ir.FromNondeterministic | ir.FromStored | ir.FromRemote
			return c.Name == name && c.From == sqltext.FromParam && chain.Sources(e.LineageOf(c))&changing == 0
		})
	}
	for _, key := range table.Keys {
		if !slices.ContainsFunc(key, mayDiffer) {
			return verdict.PossibleGuard.With("the unique key of " + e.Table)
		}
	}
	return verdict.Reason{}
}

// uncommittedMark recognizes a mark that may be part of a transaction which was begun on the way to it:
//
//	if pool != nil { q = q.WithTx(begin(pool)) }
//	q.SetPaid(id); settle(id); commit()
//
// The walk also takes the path without the transaction, which is likely to serve only tests.
func (a *assessment) uncommittedMark(s *paths.Candidate) verdict.Reason {
	mark, txs := s.First, paths.TransactionsOf(a.p.Program)
	if mark.Effect == nil || !paths.IsWrite(mark.Effect) || txs.Place(mark.Path) != paths.Undecided {
		return verdict.Reason{}
	}
	followsBegin := func(at ir.Call) bool { // hiddenTransaction is about the transaction of a caller
		return at.Func.Any(func(n *ir.Node) bool {
			return n.Kind == ir.NodeCall && summary.CallReaches(a.p.Summary, n, ir.Transacts) && cfg.GraphOf(at.Func).Before(n, at.Node)
		})
	}
	if !slices.ContainsFunc(mark.Path, followsBegin) || !txs.MayBeOpen(mark.Path) {
		return verdict.Reason{}
	}
	return verdict.CallerTransaction.With(mark.Node().Text)
}

// unchangedAnswer recognizes a test for the presence of data that a helper loads after its claim:
//
//	func activate(id string) (*Plan, error) { ...; setActive(id); return load(id) }
//
// The first delivery then sees what a redelivery does, unless the helper may also succeed without the data.
func (c *checker) unchangedAnswer(g *guard.Check) verdict.Reason {
	helpers := c.guards.Callees(g.Func, g.Node)
	if g.Form != ir.TestsPresence || len(g.Claims) == 0 || len(helpers) != 1 {
		return verdict.Reason{}
	}
	f := helpers[0]
	does := func(n *ir.Node, kind []guard.Access) bool {
		return n.Kind == ir.NodeCall && slices.ContainsFunc(c.checks.Accesses(f, n), func(x guard.Access) bool {
			return slices.ContainsFunc(kind, func(y guard.Access) bool { return x.Node == y.Node })
		})
	}
	graph := cfg.GraphOf(f)
	reloads := func(claim *ir.Node) bool {
		return does(claim, g.Claims) && f.Any(func(n *ir.Node) bool { return graph.Before(claim, n) && does(n, g.Lookups) })
	}
	withholds := func(n *ir.Node) bool {
		if n.Kind != ir.NodeReturn || graph.OnErrorPath(n) || f.ErrResult >= 0 && cfg.ReturnedError(f, n).Const == ir.Yes {
			return false
		}
		return len(n.Results) == 0 || n.Results[0].Kind == ir.ValueNil || n.Results[0].Kind == ir.ValueConst
	}
	// A variable may be empty for a redelivery, as in: if n == 1 { p, err = load(id) }; return p, err
	leavesLoserEmpty := func(claim *ir.Node) bool {
		if !does(claim, g.Claims) {
			return false
		}
		lost := c.p.Outcomes.After([]ir.Call{{Func: f, Node: claim}}, outcome.NoRow)
		mayHaveData := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Err != ir.Yes && e.Answer != ir.No }
		return lost.IsComplete() && !slices.ContainsFunc(lost.Endings(), mayHaveData)
	}
	if !f.Any(reloads) || f.Any(withholds) || f.Any(leavesLoserEmpty) || c.selectsByToken(g) {
		return verdict.Reason{}
	}
	return verdict.FailureUnproven.With(g.Node.Text + " may return the same to a redelivery")
}

// selectsByToken reports whether a lookup of g finds the row by a value that its claim has stored, and
// that a redelivery may not have:
//
//	UPDATE jobs SET token = $2 WHERE id = $1 AND token IS NULL; SELECT ... FROM jobs WHERE token = $2
func (c *checker) selectsByToken(g *guard.Check) bool {
	var stored []string
	for _, claim := range g.Claims {
		if claim.Effect != nil {
			columns, _ := claim.Effect.Columns()
			stored = append(stored, columns...)
		}
	}
	tracer := valueflow.NewTracer(c.p.Values)
	return slices.ContainsFunc(g.Lookups, func(lookup guard.Access) bool {
		isToken := func(test store.Comparison) bool {
			isStored := slices.ContainsFunc(stored, func(column string) bool { return store.SameColumn(column, test.Name) })
			return isStored && tracer.Of(lookup.Func, test.Value)&(ir.FromNondeterministic|ir.FromUnknown) != 0
		}
		return lookup.Effect != nil && slices.ContainsFunc(store.FilterOf(lookup.Effect).Comparisons, isToken)
	})
}
