package assignstate

import (
	"cmp"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// Name is the rule's name.
const Name = "assignstate"

// The categories.
const (
	unguarded   = "unguarded"
	arrivalTime = "arrival-time"
)

// candidate is a write on one call chain that a late message may apply over newer
// state.
type candidate struct {
	chain paths.Chain
	set   valueflow.Assignment
	table string
	// level is the index in the chain of the function that provides the statement.
	level int
	// write is the effect with all chains that lead to it.
	write *written
	// optimistic reports whether the write has an optimistic lock.
	optimistic bool
	// field reports whether the value is assigned to a loaded entity that is saved
	// later.
	field bool
	// arrival reports whether the value is the current time. clock is then the index in
	// the chain of the function that reads it, or -1.
	arrival bool
	clock   int
	// mixedClocks reports whether the only evidence is another chain that stores the
	// message's time.
	mixedClocks bool
}

// atField reports whether the finding points at a field assignment.
func (s *candidate) atField() bool { return s.field && !s.arrival }

// call returns the call that the finding points at, unless atField holds.
func (s *candidate) call() paths.Frame {
	if s.arrival && s.clock >= 0 {
		return s.chain.Path[s.clock]
	}
	return s.chain.Site(s.level)
}

// home returns the package of the statement.
func (s *candidate) home() string { return s.chain.Path[s.level].Func.Package }

// site returns the call or field assignment at which s is reported.
func (s *candidate) site() check.Site {
	site := check.Site{Kind: verdict.Write, At: s.call(), Calls: s.chain.Path}
	if field := s.set.At; s.atField() {
		site.At = paths.Frame{Func: s.set.Func, Node: &ir.Node{Pos: field.Pos, Text: field.Owner + "." + field.Field}}
	}
	return site
}

// Run gives a verdict to every write that a handler reaches, except outbox writes.
func Run(pass *check.Pass) {
	w := guard.NewFinder(pass.Prog.Program)
	r := &rule{pass: pass, p: pass.Prog, guards: w, values: sync.OnceValue(w.StoredValues), ordered: sync.OnceValue(w.ComparedColumns)}
	w.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if e.Kind != catalog.OutboxWrite || e.SQLParam != nil {
			r.checkWrite(&written{e, pass.ChainsTo(w.Chains, paths.Frame{Func: f, Node: n}, e)})
		}
	})
}

type rule struct {
	pass   *check.Pass
	p      *engine.Result
	guards *guard.Finder
	// values and ordered index the whole program on first use: the constants stored
	// in each column, and the columns that some code orders by.
	values  func() *store.StoredValues
	ordered func() guard.OrderColumns
}

// A group holds the outcome of the call chains to a write that share a site. One
// guarded chain prevents a finding, because it may be the only feasible one.
type group struct {
	call      *ir.Node // the site, unless field is set
	field     *ir.Assign
	unguarded *candidate
	guarded   bool
	final     bool // further chains do not change whether there is a finding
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

func (r *rule) checkWrite(write *written) {
	var sites groups
	var seen []columnWrite
	for _, chain := range write.ways {
		effects, level, data := chain.Statements(write.e)
		why := r.chainExemption(&sites, chain)
		if len(effects) == 0 {
			why = cmp.Or(why, verdict.SQLUnresolved.Reason())
		}
		if why.IsValid() {
			if check.MayWrite(write.e, effects) {
				r.pass.Add((&candidate{chain: chain, level: level}).site(), why)
			}
			continue
		}
		for i := range effects {
			s := &candidate{chain: chain, level: level, write: write, table: effects[i].Table}
			o, why := store.StateOverwrite(&effects[i], data)
			if o != nil {
				for _, set := range o.Sets {
					seen = append(seen, columnWrite{s, set, setsFinalState(o)})
				}
				why = r.checkOverwrite(&sites, s, o)
			}
			if why.IsValid() && effects[i].Kind == catalog.Write {
				r.pass.Add(s.site(), why)
			}
		}
	}
	arrivals := r.arrivals(seen)
	for _, g := range sites {
		switch {
		case g.unguarded == nil:
		case g.guarded:
			r.pass.Add(g.unguarded.site(), verdict.PossibleGuard.With("only some call chains are guarded"))
		default:
			r.report(g.unguarded)
		}
	}
	for _, s := range arrivals {
		r.report(s)
	}
}

// chainExemption returns a reason if message order appears not to matter on the chain.
func (r *rule) chainExemption(sites *groups, chain paths.Chain) verdict.Reason {
	if r.guards.IgnoresPayload(&chain) {
		return verdict.TriggerOnly.With(chain.Path[0].Func.Name)
	}
	m := r.guards.EventLogReader(&chain)
	if m.OK() {
		// This exempts the chains that follow, but not an earlier violation.
		g := sites.of(&candidate{chain: chain, level: len(chain.Path) - 1})
		g.guarded, g.final = g.guarded || g.unguarded == nil, true
	}
	return m.Reason(verdict.EventLogName)
}

// checkOverwrite adds one chain to its group and returns the reason why it is no
// violation, if any.
func (r *rule) checkOverwrite(sites *groups, s *candidate, o *store.Overwrite) verdict.Reason {
	set, why := r.pickColumn(s, o)
	if set == nil {
		return r.guards.ConfirmOrderingGuard(s.chain, o, s.table, why)
	}
	s.set, s.field = *set, set.At != nil && !set.At.Initializes
	s.optimistic = slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool { return c.Op == "=" && heuristic.VersionColumn.Matches(c.Name) })
	g := sites.of(s)
	if g.final {
		return r.guards.ConfirmOrderingGuard(s.chain, o, s.table, verdict.PossibleGuard.With("another call chain is guarded"))
	}
	why = r.guards.OrderingGuard(&s.chain, o, s.table)
	if why.IsValid() {
		g.guarded, g.final = true, true
	} else if g.unguarded == nil {
		g.unguarded = s
	}
	return why
}

func (r *rule) report(s *candidate) {
	if f := r.pass.Report(s.site(), newFinding(s)); f != nil {
		f.Overwrite = r.overwrite(s)
	}
}
