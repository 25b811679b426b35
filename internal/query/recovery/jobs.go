package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file checks that a job in one of the module's tables survives a crash of its worker.
//
// A worker claims a job with an update that hides the row from other workers:
//
//	UPDATE jobs SET status = 'running' WHERE id = $1
//
// If the worker then crashes, the job is lost, unless the claim expires, is rolled back or is reset
// by other code. A relay that claims a row before it sends the row has the same problem. So the worker
// is checked as a relay, with the work of the job in the place of the send.

// A JobClaim is the update with which a worker takes a job before it runs it.
type JobClaim struct {
	Claim Statement
	// Work is the call of the job's handler.
	Work ir.Call
	// Judgment has the fault [MarksFirst] if nothing gives the job to another worker after a crash.
	Judgment
}

// JobClaims returns the claims of the workers that take jobs with SKIP LOCKED and pass them to a handler.
func (ix *Index) JobClaims() (claims []JobClaim) {
	for _, w := range ix.Workers() {
		if !ix.takesSharedJobs(w) {
			continue
		}
		for _, call := range w.Func.CallSites() {
			// The handler has no single effect, so it poses as a call of another service.
			work := Query{Path: []ir.Call{call}, Effect: &ir.Effect{Kind: catalog.SideEffect}, Library: call.Node}
			if !ix.runsJobOf(call, w.Table) || !Precedes(w.Reads[0].Query, work) {
				continue
			}
			steps := ix.stepsAround(w, work)
			for _, claim := range steps.Claims() {
				claims = append(claims, JobClaim{Claim: claim, Work: call, Judgment: steps.checkClaim(work, claim)})
			}
		}
	}
	return claims
}

// takesSharedJobs reports whether w is a started worker that gets jobs from a query with SKIP LOCKED.
func (ix *Index) takesSharedJobs(w *Relay) bool {
	read := w.Reads[0]
	hasSameTable := func(r *Relay) bool { return r.DrainsTable && r.Table.Is(w.Table) }
	switch {
	case !read.Effect.SkipLocked, !ix.IsStarted(w.Func):
		return false
	case !ix.SuppliesRows(read.Path[1:]): // the rows stay in a callee
		return false
	case slices.ContainsFunc(ix.Relays(), hasSameTable): // the table is checked with its relay
		return false
	case ix.runsJobOf(read.Path[0], w.Table): // one callee takes and runs the job, so w only drives it
		return false
	}
	return true
}

// stepsAround returns the steps that w would have as a relay whose only send is work.
func (ix *Index) stepsAround(w *Relay, work Query) *Steps {
	relay := ix.workerOf(w.Func, w.Reads[0])
	relay.Sends = func() []Query { return []Query{work} }
	return ix.StepsOf(relay)
}

// runsJobOf reports whether c leads to a handler of the jobs in t.
func (ix *Index) runsJobOf(c ir.Call, t Table) bool {
	return slices.ContainsFunc(ix.Graph().Below(ix.Graph().Callees[c.Node]...), func(below ir.Call) bool {
		h, _ := ix.prog.Handlers.Root(below.Func.Symbol)
		return h.Queue != "" && h.Queue == t.Key()
	})
}

// A StuckJob is a pair of statements of one worker. After a crash between them, the row stays claimed forever:
//
//	UPDATE jobs SET status = 'running' WHERE status = 'pending' ... RETURNING id -- Claim
//	UPDATE jobs SET status = 'done' WHERE id = $1                                -- End
type StuckJob struct{ Claim, End Statement }

// StuckJobs returns at most one StuckJob for each table that is not checked with [Index.Relays],
// [Index.JobClaims] or [Index.StoredInboxes].
func (ix *Index) StuckJobs() (stuck []StuckJob) {
	var covered []Table
	for _, r := range ix.Relays() {
		covered = append(covered, r.Table)
	}
	for _, job := range ix.JobClaims() {
		covered = append(covered, job.Claim.Table)
	}
	for _, in := range ix.StoredInboxes() {
		if slices.ContainsFunc(in.Works, func(work InboxWork) bool { return len(work.EarlyMark.Path) > 0 }) {
			covered = append(covered, in.Table)
		}
	}
	if !ix.prog.IR.Whole {
		return nil // a package that is not analyzed may reset the claims
	}
	for _, w := range ix.Workers() {
		if slices.ContainsFunc(covered, w.Table.Is) || !ix.pollsForJobs(w) {
			continue
		}
		if len(ix.StatementsOn(w.Table, isPartlyUnderstood)) > 0 {
			continue // such a statement may reset the claims
		}
		if job, ok := ix.stuckJobOf(w); ok {
			stuck = append(stuck, job)
			covered = append(covered, w.Table)
		}
	}
	return stuck
}

// pollsForJobs reports whether w is a started worker that keeps looking for waiting rows, and changes them.
func (ix *Index) pollsForJobs(w *Relay) bool {
	read := w.Reads[0]
	switch {
	case !w.HasMark, !read.IsPoll():
		return false
	case !ix.SuppliesRows(read.Path[1:]), startsService(read.Path): // the rows do not come back to w
		return false
	case !ix.IsStarted(w.Func):
		return false
	}
	return read.Effect.SkipLocked || ix.IsPeriodic(w.Func.Symbol)
}

// isPartlyUnderstood reports whether s accesses existing rows, and some of its text or filter could not be parsed.
func isPartlyUnderstood(s Statement) bool {
	if s.Inserts() {
		return false
	}
	if sql := s.Effect.Statement; sql != nil && sql.Partial {
		return true
	}
	return store.FilterOf(s.Effect).Unread > 0
}

// stuckJobOf returns the first StuckJob of w. The call that does the work is not known, so each
// statement that may end a job stands in for it.
func (ix *Index) stuckJobOf(w *Relay) (job StuckJob, ok bool) {
	for _, end := range w.Marks() {
		if cfg.OnErrorPath(end.Path) || isUpkeep(end) {
			continue // it records a failure or cleans up the table
		}
		steps := ix.stepsAround(w, end.Query)
		for _, claim := range steps.Claims() {
			if steps.isOnlyEndedBy(claim, end) {
				return StuckJob{Claim: claim, End: end}, true
			}
		}
	}
	return StuckJob{}, false
}

// isOnlyEndedBy reports whether claim puts a row into a state out of which only end takes it.
func (s *Steps) isOnlyEndedBy(claim, end Statement) bool {
	// An interim state, such as status = 'running', is one that the query tests and that end replaces.
	isInterimState := func(set valueflow.Assignment) bool {
		return filtersOn(s.Reads[0], set.Name) && (end.Deletes() || assigns(s.assignments(end), set.Name))
	}
	const claimIsLast = false // end follows it
	switch {
	case !Precedes(claim.Query, end.Query):
		return false
	case !slices.ContainsFunc(s.assignments(claim), isInterimState):
		return false
	case len(s.reclaimers(claim, claimIsLast)) > 0: // even a query may serve to reset the rows one by one
		return false
	}
	return s.checkClaim(end.Query, claim).Fault == MarksFirst
}
