package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Refilled reports whether what goes into a channel of this process is stored before, and some
// code reads the stored rows and sends them on the same channel: a row that was never sent
// is found again.
func (p *Index) Refilled(w *paths.Walker, write, send paths.Witness) bool {
	if write.Effect == nil || send.Deep().Kind != ir.NodeSend {
		return false
	}
	var sets []valueflow.Assignment
	for _, channel := range Channels(send.Deep()) {
		for _, p := range p.Refills(channel) {
			if sets == nil {
				sets = store.Stored(write.Effect, way(w, write.Path))
			}
			if slices.ContainsFunc(p.Reads, func(r Reading) bool { return readsBack(r, write) && found(w, r, sets) }) {
				return true
			}
		}
	}
	return false
}

func found(w *paths.Walker, r Reading, sets []valueflow.Assignment) bool {
	found, _ := finds(w, r, sets)
	return found
}

// readsBack: a read asks for rows of the table that was written, or goes through the
// same store where the table is not known.
func readsBack(r Reading, write paths.Witness) bool {
	tables := write.Effect.Names()
	if len(tables) > 0 && len(r.Effect.Names()) > 0 {
		return slices.ContainsFunc(r.Effect.Names(), func(t string) bool { return slices.Contains(tables, t) })
	}
	return slices.ContainsFunc(r.Path, func(c ir.Call) bool {
		return slices.ContainsFunc(write.Path, func(l paths.Level) bool { return SameStore(l.Node, c.Node) })
	})
}
