package recovery

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A RelayedRow is a write of business state whose row a relay publishes, so that it needs no other event.
type RelayedRow struct {
	// Path starts at the innermost handwritten call that shows the row to be selected.
	Path []ir.Call
	// Reason is safe if the relay meets all obligations of a poller.
	Reason verdict.Reason
}

// RelayedRows returns the writes that the started relays publish.
func (ix *Index) RelayedRows() (rows []RelayedRow) {
	for _, r := range ix.Relays() {
		isChange := func(s Statement) bool {
			return s.Effect.Kind == catalog.Write && !s.Deletes() && !s.Table.IsOutbox && !slices.ContainsFunc(r.Marks(), s.Is)
		}
		for _, write := range ix.StatementsOn(r.Table, isChange) {
			rows = append(rows, ix.relayedBy(r, write)...)
		}
	}
	return rows
}

// relayedBy returns the ways to write after which r selects the row. If the statement alone does not
// show that, a caller may supply the state.
func (ix *Index) relayedBy(r *Relay, write Statement) (rows []RelayedRow) {
	queue := [][]ir.Call{write.Path}
	for i := 0; i < min(len(queue), limit.RetriedCallers.Max()); i++ {
		path, f := queue[i], queue[i][0].Func
		var why verdict.Reason
		for _, x := range ix.pollsFor(paths.Witness{Path: path, Effect: write.Effect}, nil) {
			if !why.IsSafe() && x.Reads[0].Is(r.Reads[0]) && x.marksRows() {
				why = cmp.Or(x.selection(), why)
			}
		}
		if why.IsValid() && !f.Synthetic && !ix.prog.IR.Generated[f.Pos.File] {
			rows = append(rows, RelayedRow{path, why})
			continue
		}
		for _, caller := range ix.Graph().Callers[f] {
			queue = append(queue, append([]ir.Call{caller}, path...))
		}
	}
	return rows
}
