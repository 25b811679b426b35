package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the jobs that must not be enqueued twice.
//
// A second job is harmless if its handler is idempotent, and a handler without any guard is
// reported itself. That leaves a handler that recognizes duplicates by the ID of its job:
//
//	INSERT INTO files (job_id, part) VALUES ($1, $2) ON CONFLICT (job_id) DO NOTHING
//
// This stops its own retries, but each job that a retried parent enqueues has a new ID.

// A jobKind identifies the jobs that go to one handler.
type jobKind struct{ broker, name string }

// checkJobs checks the enqueues of such jobs. Those in a transaction are checked as outbox writes.
func (c *checker) checkJobs() {
	for at := range c.pass.Nodes() {
		if at.Node.NewJob() == "" || !c.pass.Prog.Handlers.Handles(at.Func, at.Node) {
			continue
		}
		for i := range at.Node.Effects {
			if e := &at.Node.Effects[i]; !paths.IsWrite(e) && c.keyedJobWrite(at.Node) != nil {
				c.checkWrite(at.Func, at.Node, e)
			}
		}
	}
}

// keyedJobWrite returns a write that runs twice if n enqueues its job twice, or nil.
func (c *checker) keyedJobWrite(n *ir.Node) *paths.Chain {
	if n.NewJob() == "" {
		return nil
	}
	return c.keyedJobWrites()[jobKind{n.Entry.Broker, n.NewJob()}]
}

// A jobHandler holds the writes of one handler that depend on the ID of its job.
type jobHandler struct {
	// keyed is an insert whose only unique key holds the ID.
	keyed *paths.Chain
	// repeating lists the writes that are not idempotent, and claims the calls that lead to a claim of the ID.
	repeating []*paths.Chain
	claims    []ir.Call
}

// findKeyedJobWrites returns, for each kind of job, a write that only the job's ID protects.
func (c *checker) findKeyedJobWrites() map[jobKind]*paths.Chain {
	var order []*ir.Func
	handlers := map[*ir.Func]*jobHandler{}
	c.guards.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		chains, _ := c.guards.Search(f, n)
		for i := range chains {
			root := chains[i].Path[0].Func
			if handlers[root] == nil {
				order, handlers[root] = append(order, root), new(jobHandler)
			}
			effects, _, data := chains[i].Statements(e)
			for j := range effects {
				c.addJobWrite(handlers[root], &chains[i], data, &effects[j])
			}
		}
	})
	writes := map[jobKind]*paths.Chain{}
	for _, f := range order {
		if write := c.writeBehindID(handlers[f]); write != nil {
			for _, name := range c.kindsOf(f) {
				writes[jobKind{write.Handler.Broker, name}] = write
			}
		}
	}
	return writes
}

// addJobWrite adds the effect e at the end of chain to h. Its values are traced on data.
func (c *checker) addJobWrite(h *jobHandler, chain, data *paths.Chain, e *ir.Effect) {
	inRetry, why := c.pass.Prog.Store.RepeatOf(e, data)
	inCopy, whyInCopy := c.pass.Prog.Store.RepeatOf(e, jobCopy{data})
	keyHoldsID := why.Code == verdict.UniqueKey && whyInCopy.Code != verdict.UniqueKey
	switch {
	case guard.AuditLogName(chain.Path).OK():
	case inRetry != nil:
		h.repeating = append(h.repeating, chain)
	case !keyHoldsID:
	case guard.InsertsOnlyKeys(e):
		h.claims = append(h.claims, chain.Path...)
	case inCopy != nil && !c.guards.DuplicateGuard(chain).IsValid():
		h.keyed = chain
	}
}

// writeBehindID returns a write of h that nothing but the job's ID keeps from running twice, or nil.
func (c *checker) writeBehindID(h *jobHandler) *paths.Chain {
	isOtherGuard := func(found guard.Evidence) bool {
		return !slices.ContainsFunc(h.claims, func(at ir.Call) bool { return at.Node.Pos.Start() == found.Pos })
	}
	if h.keyed != nil || len(h.claims) == 0 {
		return h.keyed
	}
	for _, write := range h.repeating {
		if guards := slices.Collect(c.guards.DuplicateGuards(write)); len(guards) > 0 && !slices.ContainsFunc(guards, isOtherGuard) {
			return write
		}
	}
	return nil
}

// kindsOf returns the kinds of job that the handler f is known to receive.
func (c *checker) kindsOf(f *ir.Func) (names []string) {
	if f.JobKind != "" {
		return []string{f.JobKind}
	}
	for _, topic := range c.pass.Prog.Handlers.Topics(f.Symbol) {
		if name, ok := topic.Const(); ok {
			names = append(names, name)
		}
	}
	return names
}

// A jobCopy traces the values of a second job with the same arguments, whose ID is new.
type jobCopy struct{ *paths.Chain }

// Sources implements [store.Resolver].
func (j jobCopy) Sources(o *ir.Lineage) ir.Sources {
	sources := j.Chain.Sources(o)
	if sources.Has(ir.FromJobID) {
		return sources&^(ir.FromMessage|ir.FromJobID) | ir.FromNondeterministic
	}
	return sources
}
