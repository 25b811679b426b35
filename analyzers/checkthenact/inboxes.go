package checkthenact

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks stored inboxes, in which a handler keeps its message for a worker; see [recovery.StoredInbox].
// The query for waiting rows is the duplicate check, and the status of a row is its record. These are the
// obligations, with the methods that check them. That of a unique key is checked as for any claim.
//
//   - A duplicate leaves the row alone (checkIntake).
//   - The worker marks a row as done in the transaction of its work (checkMark).
//   - A mark before the work has a lease (checkEarlyMark).

// checkStoredInboxes gives a verdict to the marks of each stored inbox.
func (c *checker) checkStoredInboxes() {
	for in := range crash.Each(c.p.Recovery.StoredInboxes(), func(in *recovery.StoredInbox) string { return in.Read.Path[0].Func.Symbol }) {
		for _, intake := range in.Intakes {
			c.checkIntake(in, intake)
		}
		for _, work := range in.Works {
			if len(work.EarlyMark.Path) > 0 {
				c.checkEarlyMark(in, work)
			} else if len(work.Mark.Path) > 0 && paths.IsWrite(work.Effect) {
				c.checkMark(in, work)
			}
		}
	}
}

// callsAtFork returns the calls that lead to a and b in the innermost function that makes both.
func callsAtFork(a, b recovery.Query) (toA, toB ir.Call) {
	level := max(recovery.Fork(a, b), 0)
	return a.Path[level], b.Path[level]
}

// addInboxReport records f about the call at, unless a function on the way to the calls has a finding already.
func (c *checker) addInboxReport(f finding.Finding, at ir.Call, calls []ir.Call) {
	if r := c.reportOn(calls); r != nil {
		r.site.Calls = append(r.site.Calls, calls...)
		return
	}
	c.add(at.Func, newReport(f, at, calls))
}

// checkMark reports a mark that commits after work which must not run twice.
func (c *checker) checkMark(in *recovery.StoredInbox, work recovery.InboxWork) {
	mark, write := callsAtFork(work.Mark.Query, work.Query)
	site := check.Site{Kind: verdict.DuplicateCheck, At: mark, Calls: slices.Concat(work.Mark.Path, work.Path)}
	switch {
	case work.Sharing == paths.Together && (in.Read.Effect.Lock || c.guards.StopsDuplicate(work.Mark.Leaf().Func, work.Mark.Library, work.Mark.Effect)):
		c.atomic = append(c.atomic, site)
	case work.Sharing == paths.Together && c.isRepeatedWork(work):
		c.pass.Add(site, verdict.CheckPurpose.With("nothing shows that only one worker takes a row of "+in.Table.Name))
	case !c.repeatsUnguarded(work):
	case !work.IsMarkedLate():
		c.pass.Add(site, verdict.CallerTransaction.With(mark.Node.Text))
	default:
		f := check.NewFinding(mark, Name, recordOutside, formatMessage(recordsLast, mark, write),
			selectionStep(in),
			finding.Step{Pos: write.Node.Pos.Start(), Message: check.Work(work.Effect) + " here"},
			check.Crash(mark.Node.Pos, "its row is marked as done only afterwards"))
		f.Remedy = "mark the row as done in the transaction of its work"
		f.Check = &finding.DuplicateCheck{Effect: write.Node.Pos.Start(), StoredEffect: true, Record: finding.StoredMessage}
		c.addInboxReport(f, mark, site.Calls)
	}
}

// isRepeatedWork reports whether a second run of work changes data again.
func (c *checker) isRepeatedWork(work recovery.InboxWork) bool {
	return paths.IsWrite(work.Effect) && c.repeatsOn(c.guards.FromFrames(work.Path), work.Effect)
}

// repeatsUnguarded is like isRepeatedWork, but also requires that work has no guard of its own.
func (c *checker) repeatsUnguarded(work recovery.InboxWork) bool {
	// If the worker or its callee is known as the handler of the rows, their values count as a message.
	leaf := work.Leaf()
	chains := slices.DeleteFunc(c.guards.To(leaf.Func, leaf.Node), func(chain paths.Chain) bool { return chain.Handler.Queue == "" })
	if len(chains) == 0 {
		chains = []paths.Chain{*c.guards.FromFrames(work.Path)}
	}
	return slices.ContainsFunc(chains, func(chain paths.Chain) bool {
		effects, _ := chain.Effects(work.Effect)
		return slices.ContainsFunc(effects, func(e ir.Effect) bool { return c.lacksInbox(&e, &chain) })
	})
}

// checkEarlyMark reports a mark that hides the row before its work, and that nothing takes back after a crash.
func (c *checker) checkEarlyMark(in *recovery.StoredInbox, work recovery.InboxWork) {
	if slices.ContainsFunc(c.p.Recovery.JobClaims(), func(job recovery.JobClaim) bool { return job.Claim.Is(work.EarlyMark) }) {
		return // outboxrelay reports it
	}
	mark, effect := callsAtFork(work.EarlyMark.Query, work.Query)
	steps := lossSteps(mark.Node, effect.Node, work.EarlyMark.Effect, work.Effect)
	if !work.EarlyMark.Is(in.Read) {
		steps = slices.Insert(steps, 0, selectionStep(in))
	}
	f := check.NewFinding(mark, Name, markBefore, formatMessage(hidesRowFirst, mark, effect), steps...)
	f.Remedy = "mark the row in the transaction of its work, or let the query take rows back whose lease has expired"
	f.Check = &finding.DuplicateCheck{Effect: effect.Node.Pos.Start(), StoredEffect: isDatabaseEffect(work.Effect), MarksFirst: true, Record: finding.StoredMessage}
	c.addInboxReport(f, mark, slices.Concat(work.EarlyMark.Path, work.Path))
}

func selectionStep(in *recovery.StoredInbox) finding.Step {
	return finding.Step{Pos: in.Read.Leaf().Node.Pos.Start(), Message: "the waiting messages of " + in.Table.Name + " are selected here"}
}

// checkIntake reports a handler that changes the status of a stored message when it gets a duplicate.
func (c *checker) checkIntake(in *recovery.StoredInbox, intake recovery.Statement) {
	report := func(at ir.Call, calls []ir.Call, format string) {
		f := check.NewFinding(at, Name, claimIgnored, fmt.Sprintf(format, check.CallName(at.Node), in.Table.Name),
			check.Crash(at.Node.Pos, "a duplicate changes the status of the stored message here"), selectionStep(in))
		f.Remedy = "leave the stored row alone if a message is a duplicate"
		f.Check = &finding.DuplicateCheck{Effect: at.Node.Pos.Start(), StoredEffect: true, Record: finding.StoredMessage}
		c.addInboxReport(f, at, calls)
	}
	if in.Reopens(intake) && slices.ContainsFunc(in.Works, c.isRepeatedWork) {
		report(intake.Leaf(), intake.Path, reopensRow)
	}
	for _, chain := range c.guards.To(intake.Leaf().Func, intake.Leaf().Node) {
		for _, insert := range chain.Path {
			for _, q := range c.writesForDuplicate(insert, in.Table) {
				if in.Hides(recovery.Statement{Query: q, Table: in.Table}) {
					report(q.Path[0], q.Path, hidesWaitingRow)
				}
			}
		}
	}
}

// writesForDuplicate returns the writes that the function of insert makes because the row is there already.
// It returns nothing if that branch also does other work, after which the row may well be done.
func (c *checker) writesForDuplicate(insert ir.Call, table recovery.Table) (writes []recovery.Query) {
	f, graph := insert.Func, cfg.GraphOf(insert.Func)
	looksUp := func(t ir.CallTest) bool {
		accesses := c.checks.Accesses(f, f.Nodes[t.Node])
		return t.Kind != ir.TestsSuccess && len(accesses) == 1 && accesses[0].Op == ir.KeyGet && table.IsOf(accesses[0].Effect)
	}
	for _, d := range graph.Decisions(insert.Node) {
		if !slices.ContainsFunc(d.Block.CallTests(), looksUp) {
			continue
		}
		var branch []*ir.Node
		for n := range f.Calls() {
			if graph.RequiredSide(d.Index, graph.BlockOf(n)) == 1-d.Side {
				branch = append(branch, n)
			}
		}
		for q := range c.p.Recovery.EffectsUnder(f, branch...) {
			isUnconditional := len(graph.Decisions(q.Path[0].Node)) == len(graph.Decisions(insert.Node))
			switch {
			case !isWork(q.Effect):
			case !table.IsOf(q.Effect):
				return nil
			case isUnconditional:
				writes = append(writes, q)
			}
		}
	}
	return writes
}
