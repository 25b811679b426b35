package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Polled reports whether a poller finds the row that a write has left. One that asks for a
// state which the write doesn't give it passes it over; one that marks nothing has to ask for
// just the state that the write gives it, in which a row waits for something.
func (p *Index) Polled(w *paths.Walker, write paths.Witness) bool {
	var sets []valueflow.Assignment
	asked := false
	finds := func(r Reading, waiting bool) bool {
		if !asked {
			sets, asked = store.Stored(write.Effect, way(w, write.Path)), true
		}
		found, in := finds(w, r, sets)
		return found && (!waiting || slices.ContainsFunc(in, heuristic.IsWaiting))
	}
	return slices.ContainsFunc(write.Effect.Names(), func(t string) bool {
		return anyReading(p.polled[t], func(r Reading) bool { return finds(r, false) }) ||
			anyReading(p.resent[t], func(r Reading) bool { return finds(r, true) })
	})
}

func anyReading(pollers []Poller, is func(Reading) bool) bool {
	return slices.ContainsFunc(pollers, func(p Poller) bool { return slices.ContainsFunc(p.Reads, is) })
}

// WorksOff reports whether a poller that a function calls makes a write: it marks, or deletes,
// what it has published itself.
func (p *Index) WorksOff(w *paths.Walker, write paths.Witness) bool {
	return slices.ContainsFunc(write.Effect.Names(), func(t string) bool {
		return slices.ContainsFunc(p.polled[t], func(p Poller) bool {
			return slices.ContainsFunc(write.Path[1:], func(l paths.Level) bool { return l.Func == p.Func })
		})
	})
}

// way is what values at the end of some calls are asked with.
func way(w *paths.Walker, path []paths.Level) *paths.Way {
	if w.Provenance == nil {
		w.Provenance = valueflow.NewProvenance(w.Prog.Values)
	}
	return &paths.Way{Path: path, From: w.Provenance}
}

// finds reports whether a read may hand back a row in which some columns were set, and which
// of their values it asks for.
func finds(w *paths.Walker, r Reading, sets []valueflow.Assignment) (found bool, in []string) {
	path := make([]paths.Level, len(r.Path))
	for i, c := range r.Path {
		path[i] = paths.Level(c)
	}
	way := way(w, path)
	columns, of := store.Conditions(r.Effect)
	for _, s := range sets {
		var asked []string
		known := true
		for _, c := range columns {
			if !store.SameColumn(s.Name, c.Name) {
				continue
			}
			values := valuesOf(way, c, of)
			switch {
			case c.Op == "is" && c.From == sqltext.FromNull && s.From.Has(ir.FromFresh):
				return false, nil
			case c.Op != "=" && c.Op != "in" || len(values) == 0:
				known = false
			}
			asked = append(asked, values...)
		}
		if !known || len(asked) == 0 || s.From != ir.FromConst || len(s.Consts) == 0 {
			continue
		}
		same := slices.DeleteFunc(slices.Clone(s.Consts), func(v string) bool { return !hasFold(asked, v) })
		if len(same) == 0 {
			return false, nil
		}
		in = append(in, same...)
	}
	return true, in
}

// valuesOf are the constants that a column is compared with, nil where these aren't known.
func valuesOf(way *paths.Way, c sqltext.Column, of func(sqltext.Column) *ir.Lineage) []string {
	if c.From == sqltext.FromLiteral {
		return []string{c.Literal}
	}
	if o := of(c); c.From == sqltext.FromParam && way.Sources(o) == ir.FromConst {
		return way.Consts(o)
	}
	return nil
}

func hasFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}
