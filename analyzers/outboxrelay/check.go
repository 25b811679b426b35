package outboxrelay

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Name is the rule's name.
const Name = "outboxrelay"

// Run gives a verdict to the query and the publishes of every relay, to every query that
// follows a cursor, and to every outbox and inbox table.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	if !pass.SkipOptional {
		for _, s := range c.index.Statements() {
			c.checkCursor(s)
		}
	}
	for _, r := range c.index.Relays() {
		c.checkRelay(r)
	}
	for _, job := range c.jobs {
		c.checkJobClaim(job)
	}
	if pass.Reports(category.NoLease) {
		for _, job := range c.index.StuckJobs() {
			c.reportStuckJob(job)
		}
	}
	for _, read := range c.index.UnfollowedPolls() {
		pass.Add(siteOf(verdict.RelayStep, read.Query), verdict.ValueUnresolved.With("the rows of "+read.Table.Name))
	}
	for _, m := range c.index.IdleQueues() {
		c.checkDraining(m)
	}
	for _, m := range c.index.Mailboxes() {
		if m.Table.IsOutbox {
			c.checkOutbox(m)
		} else if !pass.SkipOptional {
			c.checkInbox(m)
		}
	}
}

type checker struct {
	pass     *check.Pass
	index    *recovery.Index
	guards   *guard.Finder
	commits  *check.Commits
	jobs     []recovery.JobClaim
	election func() verdict.Reason
}

func newChecker(pass *check.Pass) *checker {
	c := &checker{pass: pass, index: pass.Prog.Recovery, guards: guard.NewFinder(pass.Prog.Program), commits: pass.NewCommits()}
	c.election = sync.OnceValue(c.guards.ElectionLibrary)
	c.jobs = c.index.JobClaims()
	return c
}

// siteOf returns the site of q: its call in the outermost function or in a closure of it.
func siteOf(kind verdict.Kind, q recovery.Query) check.Site {
	chain := paths.Chain{Path: q.Path}
	return check.Site{Kind: kind, At: chain.Path[chain.InnermostClosure(0)], Calls: chain.Path}
}

// tableSite returns the site of a statement, moved out of generated code.
func (c *checker) tableSite(s recovery.Statement) check.Site {
	generated := func(at ir.Call) bool { return at.Func.Synthetic || c.pass.Prog.IR.Generated[at.Func.Pos.File] }
	if generated(s.Path[0]) {
		if callers := slices.DeleteFunc(c.index.Callers(s.Path[0].Func), generated); len(callers) > 0 {
			s.Path = slices.Concat(callers[:1], s.Path)
		}
	}
	return siteOf(verdict.Mailbox, s.Query)
}

// checkJobClaim checks that a job is run again if its worker crashes.
func (c *checker) checkJobClaim(job recovery.JobClaim) {
	defer crash.Blame(&job.Claim.Path[0].Func.Symbol)
	site, work := siteOf(verdict.RelayStep, job.Claim.Query), job.Work.Node
	switch {
	case job.Fault == recovery.MarksFirst:
		c.pass.Warn(site, category.MarkBeforeConfirm,
			fmt.Sprintf("%s takes the job for good before %s (%s) runs it: a crash in between loses the job", site.At.Node.Text, work.Text, check.Place(site.At.Func, work.Pos)),
			check.Step(job.Claim.Leaf().Node, "hides the row from the workers, and no code releases it after a crash"), check.Step(work, "runs the job"))
	case job.Fault == recovery.NoFault:
		c.pass.Add(site, cmp.Or(job.Reason, verdict.RelayLocked.With("the job is taken again after a crash")))
	}
}

func (c *checker) reportStuckJob(job recovery.StuckJob) {
	fork := recovery.Fork(job.Claim.Query, job.End.Query)
	site := check.Site{Kind: verdict.RelayStep, At: job.Claim.Path[fork], Calls: job.Claim.Path}
	end := job.End.Path[fork].Node
	c.pass.Warn(site, category.NoLease,
		fmt.Sprintf("%s claims a job by a state that nothing resets: a crash before %s (%s) loses the job", site.At.Node.Text, end.Text, check.Place(site.At.Func, end.Pos)),
		check.Step(job.Claim.Leaf().Node, "hides the row from the workers, and no code releases it after a crash"), check.Step(job.End.Leaf().Node, "ends the job"))
}

// checkDraining gives each insert into m the reason why its row is sent, and returns that reason.
func (c *checker) checkDraining(m recovery.Mailbox) verdict.Reason {
	if c.reportUnstarted(m) {
		return verdict.Reason{}
	}
	draining := c.index.Draining(m)
	for _, s := range m.Inserts {
		switch site := c.tableSite(s); {
		case draining.IsValid():
			c.pass.Add(site, cmp.Or(c.index.Unsent(s.Path), draining))
		case !c.index.IsLinked(site.At.Func): // the programs that lack the relay do not run this insert
			c.pass.Add(site, verdict.RelayUnresolved.With("another program may read the table"))
		case c.pass.Prog.IsInGeneratedOutbox(s.Leaf().Func) && len(c.index.StartedRelays(m)) == 0: // reportUnstarted has found no event that waits
			c.pass.Add(site, verdict.RelayUnresolved.With("no program is shown both to store events and to send them"))
		default:
			c.reportNoRelay(site, m)
		}
		if len(m.Relays) == 0 && !draining.IsSafe() {
			c.pass.NoteUnseenRelay(c.tableSite(s), m.Table.Name)
		}
	}
	return draining
}

func (c *checker) checkOutbox(m recovery.Mailbox) {
	if !c.checkDraining(m).IsValid() || c.pass.SkipOptional {
		return
	}
	var marks []recovery.Statement
	for _, r := range m.Relays {
		for _, mark := range c.index.StepsOf(r).FinalMarks() {
			if sends := r.Sends(); len(sends) > 0 { // a call that also sends is a site of its own
				mark.Path = mark.Path[max(recovery.Fork(sends[0], mark.Query), 0):]
			}
			marks = append(marks, mark)
		}
	}
	site := slices.Concat(marks, m.Inserts)
	marks = append(marks, c.index.StatementsOn(m.Table, recovery.Statement.Changes)...)
	// A program that only inserts leaves the rows, and their removal, to another.
	if len(marks) > 0 && len(site) > 0 {
		c.checkPruning(c.tableSite(site[0]), m, marks)
	}
}

func (c *checker) reportNoRelay(site check.Site, m recovery.Mailbox) {
	why := "no code reads that table"
	if started := c.index.StartedRelays(m); len(started) > 0 {
		why = "its relay " + c.pass.Prog.IR.Outermost(started[0].Func).Name + " selects rows in another state"
	} else if len(m.Relays) > 0 {
		why = "no program runs its relay " + c.pass.Prog.IR.Outermost(m.Relays[0].Func).Name
	}
	n := site.At.Node
	f := c.pass.Warn(site, category.NoRelay, fmt.Sprintf("%s stores an event in %s, but %s: the event is never published", n.Text, m.Table.Name, why),
		check.Step(n, "stores the event"))
	if f != nil {
		f.OnRequest = len(m.Relays) == 0 // another repository may have the relay
	}
}

func (c *checker) checkInbox(m recovery.Mailbox) {
	c.checkPruning(c.tableSite(m.Inserts[0]), m, c.index.StatementsOn(m.Table, recovery.Statement.Changes))
	for _, s := range c.index.StatementsOn(m.Table, recovery.Statement.Deletes) {
		if kept := c.index.Retention(s); kept > 0 {
			c.checkRetention(c.tableSite(s), m, kept)
		}
	}
}

func (c *checker) checkPruning(site check.Site, m recovery.Mailbox, marks []recovery.Statement) {
	why := c.index.Pruning(m)
	if !why.IsValid() && !m.Table.IsOutbox && !c.index.IsLinked(site.At.Func) {
		why = verdict.PruneUncertain.With("the program that imports the package may do so")
	}
	if why.IsValid() {
		c.pass.Add(site, why)
		return
	}
	var steps []finding.Step
	if len(m.Inserts) > 0 {
		steps = append(steps, check.Step(m.Inserts[0].Leaf().Node, "adds a row for each message"))
	}
	if len(marks) > 0 {
		steps = append(steps, check.Step(marks[0].Path[0].Node, "completes the row"), check.Step(marks[0].Leaf().Node, "updates the row and keeps it"))
	}
	c.pass.Warn(site, category.NoPrune, fmt.Sprintf("%s leaves a row in %s for each message, and no code deletes old rows: the table grows without bound",
		site.At.Node.Text, m.Table.Name), steps...)
}

// checkRetention compares the age at which an inbox is pruned with the time for which the
// brokers of its handlers keep a message.
func (c *checker) checkRetention(site check.Site, m recovery.Mailbox, kept time.Duration) {
	for _, s := range m.Inserts {
		switch policy := c.index.RetryPolicy(s.Path[0].Func); {
		case policy.Window == 0:
			c.pass.Add(site, verdict.BrokerSettings.With("how long a message is kept"))
		case kept >= policy.Window:
			c.pass.Add(site, verdict.RetentionCovers.With(policy.Window.String()).At(policy.WindowPos.Start()))
		default:
			c.pass.Warn(site, category.ShortRetention, fmt.Sprintf("%s prunes %s after %v, but the broker keeps messages for %v (%s): a late redelivery is applied again",
				site.At.Node.Text, m.Table.Name, kept, policy.Window, check.Place(site.At.Func, policy.WindowPos)),
				finding.Step{Pos: policy.WindowPos.Start(), Message: "the broker keeps the message for " + policy.Window.String()},
				check.Step(site.At.Node, "deletes its record"))
		}
	}
}
