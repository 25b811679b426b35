package facts

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// This file tells a table that feeds a worker from an inbox. Both may have a row for each message,
// but a row that a claim adds to the first would collide with the stored message, or be taken as new work.

// FeedMarks returns the updates and deletes by which a worker finishes the row that the flow handles.
// It returns nothing if the flow's message does not come from a table.
func (fl *Flow) FeedMarks() (marks Operations) {
	for _, w := range fl.feeders() {
		isMark := func(op *Operation) bool { return w.Table.IsOf(op.effect) && !op.Inserts() && !op.Upserts() }
		if marks = fl.Operations.Of(TableWrite | OutboxWrite).Where(isMark); len(marks) > 0 {
			return marks
		}
		for _, mark := range w.Marks() { // the worker marks the row after the handler has returned
			if op := fl.operation(step{Call: mark.Leaf(), path: mark.Path, phase: afterCall}); op != nil {
				op.At = op.Statement
				marks = append(marks, op)
			}
		}
		if len(marks) > 0 {
			return marks
		}
	}
	return nil
}

// feeders returns the workers whose rows the flow may handle.
func (fl *Flow) feeders() []*worker.Worker {
	h := fl.handler
	if h.Symbol != "" && h.Discovery != handlers.ByJobTable { // a broker or a request brings the message
		return nil
	}
	return slices.DeleteFunc(Of(fl.pkg).pollers(), func(w *worker.Worker) bool {
		isOnPath := slices.ContainsFunc(fl.path, func(c ir.Call) bool { return c.Func == w.Func })
		return !isOnPath && !ir.TableLike(h.Queue).Is(ir.TableLike(w.Table.Name))
	})
}

// pollers returns the workers that look for waiting rows, and mark them.
func (p *Program) pollers() []*worker.Worker {
	return slices.DeleteFunc(slices.Clone(p.prog.Handlers.TableWorkers().Workers()), func(w *worker.Worker) bool {
		return !w.HasMark || !slices.ContainsFunc(w.Reads, worker.Statement.IsPoll)
	})
}

// OwnInbox returns an inbox of the service in which the flow can record its message, or nil.
func (fl *Flow) OwnInbox() *Inbox {
	for _, in := range OwnInboxes(fl.pkg) {
		feeds := func(w *worker.Worker) bool { return ir.TableLike(in.Table).Is(ir.TableLike(w.Table.Name)) }
		isOwnRow := func(op *Operation) bool { return ir.TableLike(in.Table).Is(op.effect.TableID()) } // a second insert would collide with it
		needsOnlyID := in.ID != "" && !in.IsForeign
		if needsOnlyID && !slices.ContainsFunc(Of(fl.pkg).pollers(), feeds) && !slices.ContainsFunc(fl.Operations.Of(TableWrite), isOwnRow) {
			return in
		}
	}
	return nil
}
