package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file defines a candidate and the site at which it is reported. The call chains to one write
// are grouped by site, so that a chain without a guard can be told from those with one.

// candidate is a write on one call chain that a late message may apply over newer
// state.
type candidate struct {
	chain paths.Chain
	set   valueflow.Assignment
	table string
	// tableID identifies the table, which reports call table.
	tableID ir.TableID
	// effect is the statement on this chain, or nil if its text is not known.
	effect *ir.Effect
	// overwrite is the statement that set is part of.
	overwrite *store.Overwrite
	// level is the index in the chain of the function that provides the statement.
	level int
	// write is the effect with all chains that lead to it.
	write *written
	// entry is the call that only this chain makes, if others reach its site guarded.
	entry *ir.Call
	// fault is the obligation that the guard of the write fails, if it has one.
	fault *guard.OrderFault
	// evidence is what has overruled an exemption of the write, or nil.
	evidence *evidence
	// bare is the statement if the search for its guard has found nothing, not even a doubtful one.
	bare *store.Overwrite
	// replaces reports whether the write is an insert that follows a delete of its key.
	replaces bool
	// optimistic reports whether the write has an optimistic lock.
	optimistic bool
	// field reports whether the value is assigned to a loaded entity that is saved
	// later.
	field bool
	// arrival reports whether the value is the current time. clock is then the index in
	// the chain of the function that reads it, or -1.
	arrival bool
	clock   int
}

// atField reports whether the finding points at a field assignment.
func (s *candidate) atField() bool { return s.field && !s.arrival }

// lacksGuard reports whether a further guard would repair the write.
func (s *candidate) lacksGuard() bool { return s.arrival || s.fault == nil }

// call returns the call that the finding points at, unless atField holds.
func (s *candidate) call() ir.Call {
	if s.arrival && s.clock >= 0 {
		return s.chain.Path[s.clock]
	}
	if s.entry != nil && !s.arrival {
		return *s.entry
	}
	return s.chain.Site(s.level)
}

// shownTable returns the name of the table in a report, or "".
func (s *candidate) shownTable() string { return s.effect.Shown(s.table) }

// home returns the package of the statement.
func (s *candidate) home() string { return s.chain.Path[s.level].Func.Package }

// site returns the call or field assignment at which s is reported.
func (s *candidate) site() check.Site {
	site := check.Site{Kind: verdict.Write, At: s.call(), Calls: s.chain.Path}
	if field := s.set.At; s.atField() {
		site.At = ir.Call{Func: s.set.Func, Node: &ir.Node{Pos: field.Pos, Text: field.Owner + "." + field.Field}}
	}
	return site
}

// A group holds the call chains to a write that share a site.
type group struct {
	call      *ir.Node // the site, unless field is set
	field     *ir.Assign
	unguarded []*candidate
	guarded   []paths.Chain
}

type groups []*group

// of returns the group of the site of s, adding it if necessary.
func (gs *groups) of(s *candidate) *group {
	key := &group{call: s.call().Node}
	if s.atField() {
		key = &group{field: s.set.At}
	}
	for _, g := range *gs {
		if g.call == key.call && g.field == key.field {
			return g
		}
	}
	*gs = append(*gs, key)
	return key
}

// unguardedEntry returns the call by which path joins the guarded chains, or nil.
func (r *rule) unguardedEntry(path []ir.Call, guarded []paths.Chain) *ir.Call {
	at := len(path) - 2
	for _, g := range guarded {
		i, j := len(path)-1, len(g.Path)-1
		for i >= 0 && j >= 0 && path[i] == g.Path[j] {
			i, j = i-1, j-1
		}
		at = min(at, i)
	}
	for at >= 0 && path[at].Func.Synthetic {
		at--
	}
	if at < 0 {
		return nil
	}
	return &path[at]
}

// setColumn makes set, one of the assignments of o, the subject of the finding.
func (s *candidate) setColumn(set *valueflow.Assignment, o *store.Overwrite) {
	s.overwrite, s.set, s.field = o, *set, set.At != nil && !set.At.Initializes
	s.optimistic = slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool { return c.Op == "=" && heuristic.VersionColumn.Matches(c.Name) })
}

// overwrites collects the results of all call chains to one write.
type overwrites struct {
	sites   groups
	columns []columnWrite
}

func (w *overwrites) addColumns(s *candidate, o *store.Overwrite) {
	for _, set := range o.Sets {
		w.columns = append(w.columns, columnWrite{s, set, setsFinalState(o)})
	}
}
