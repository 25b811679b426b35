package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// private: the row was made on the way, and nobody was told of it since, so that no other
// message can be about it.
func (w *Finder) private(way *paths.Way, o *store.Overwrite) bool {
	return slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool {
		key := o.ComparedWith(c)
		return c.Op == "=" && c.Param > 0 && (makes(way, key) || isUnset(key) && inserts(way))
	}) && !slices.ContainsFunc(way.Path, w.publishesBefore)
}

// isUnset: a field of what was made here, to which no code gives anything.
func isUnset(o *ir.Lineage) bool {
	return o != nil && o.Bits&^ir.FromConst == 0 && len(o.Refs)+len(o.Fields)+len(o.Consts) == 0
}

// inserts reports whether a row is inserted before the call that makes the statement: it gets
// the key that nobody gives.
func inserts(w *paths.Way) bool {
	l := w.Path[len(w.Path)-1]
	g := cfg.NewReaching(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.Does(func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Op == catalog.Insert }) && g.Before(n, l.Node)
	})
}

// publishesBefore reports whether something is published before a call, in its function.
func (w *Finder) publishesBefore(l paths.Level) bool {
	g := cfg.NewReaching(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.Kind <= ir.NodeDefer && g.Before(n, l.Node) && summary.ReachesBy(w.prog.Summary, n, ir.Publishes)
	})
}

// makes: a key is made anew on the way, or is what an insert there handed back.
func makes(w *paths.Way, key *ir.Lineage) bool {
	from := w.From.Within(w.Calls(), key) &^ ir.FromConst
	if from == ir.FromFresh {
		return true
	}
	reads := w.Reads(key)
	return from&(ir.FromElsewhere|ir.FromMessage) == 0 && len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		s := r.Statement
		return s == nil || s.Verb != sqltext.VerbInsert || s.Conflict != sqltext.ConflictNone && s.Conflict != sqltext.ConflictNothing
	})
}
