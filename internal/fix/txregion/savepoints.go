package txregion

import "go/ast"

// This file decides whether a unit can go on after a failed statement, as the code did before:
//
//	outbox.Do(ctx, func(ctx context.Context) error {
//		dbtx.UseSavepoints(ctx)

const (
	useSavepoints = "UseSavepoints"
	rollsBack     = "was not shown to be rolled back only after a failed statement, and a rollback would undo the whole transaction"
	goesOn        = "may fail without ending the transaction, and a transaction cannot go on after a failed statement"
)

// A tolerance records the failures that a region survives, and what rules out savepoints.
type tolerance struct {
	// obstacles holds one for each call that needs a savepoint, and writes is set if one of them writes.
	obstacles Obstacles
	writes    bool
	// These describe all statements of the region. One with a deadline has a context of its own, or
	// code that expects its context to end.
	reads, hasDeadline, writesInLoop bool
}

// tolerate notes that the unit must survive the failure or rollback of n. Without savepoints, n has the problem.
func (f *frame) tolerate(n ast.Node, problem string, onlyReads bool) {
	if !f.ownsUnit {
		f.fail(n, problem)
		return
	}
	f.needs = append(f.needs, useSavepoints)
	f.tolerance.obstacles = f.tolerance.obstacles.with(f.label(n), problem)
	f.tolerance.writes = f.tolerance.writes || !onlyReads
}

func (w *walker) needsSavepoints() bool { return len(w.tolerance.obstacles) > 0 }

// savepointsSuffice reports whether the tolerated failures of a finished walk would have the
// same consequences in a unit with savepoints.
func (w *walker) savepointsSuffice() bool {
	switch t := w.tolerance; {
	case t.hasDeadline:
		return false // a driver closes the connection of a statement that times out
	case t.writesInLoop:
		return false // many subtransactions slow down all of PostgreSQL
	case t.writes && t.reads && w.dbtx.DB == "mysql":
		return false // the unit's snapshot may lack the row with which a write has conflicted
	}
	return true
}
