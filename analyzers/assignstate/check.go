package assignstate

import (
	"cmp"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Name is the rule's name.
const Name = "assignstate"

// The categories.
const (
	unguarded   = category.Unguarded
	arrivalTime = category.ArrivalTime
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
	// entry is the call that only this chain makes, if others reach its site guarded.
	entry *paths.Frame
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
	if s.entry != nil && !s.arrival {
		return *s.entry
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
	r := &rule{pass: pass, p: pass.Prog, guards: w, values: sync.OnceValue(w.StoredValues), compared: map[string]guard.OrderColumns{}}
	w.VisitWrites(true, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if e.Kind != catalog.OutboxWrite || e.SQLParam != nil {
			r.checkWrite(&written{e, pass.ChainsTo(w.Chains, paths.Frame{Func: f, Node: n}, e)})
		}
	})
}

type rule struct {
	pass   *check.Pass
	p      *engine.Result
	guards *guard.Finder
	// values indexes the constants stored in each column on first use.
	values   func() *store.StoredValues
	compared map[string]guard.OrderColumns // cache of ordered
}

// ordered returns the columns that some code orders by in the store of package home.
func (r *rule) ordered(home string) guard.OrderColumns {
	if r.compared[home] == nil {
		r.compared[home] = r.guards.ComparedColumns(home)
	}
	return r.compared[home]
}

// sharesStore returns a filter for the packages that use the store of package home.
func (r *rule) sharesStore(home string) func(pkg string) bool {
	return func(pkg string) bool { return r.guards.SharesStore(home, pkg) }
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

func (r *rule) checkWrite(write *written) {
	var sites groups
	var seen []columnWrite
	for _, chain := range write.ways {
		effects, level, data := chain.Statements(write.e)
		if len(effects) == 0 && paths.IsWrite(write.e) {
			r.pass.Add((&candidate{chain: chain, level: level}).site(), verdict.SQLUnresolved.Reason())
		}
		for i := range effects {
			s := &candidate{chain: chain, level: level, write: write, table: effects[i].Table}
			e := r.guards.AsReplacement(data, &effects[i])
			s.replaces = e != &effects[i]
			o, why := r.guards.Overwrite(e, data)
			if e.Op == catalog.Delete && r.guards.OtherMessageWrites(&chain, e.Table, catalog.Insert, catalog.Upsert, catalog.Save) {
				why = cmp.Or(store.AuxiliaryReason(e), verdict.RecreatedRow.With(e.Table))
			}
			if o != nil && r.guards.IgnoresPayload(&chain) {
				why = triggeredWrite(&chain, o)
			} else if o != nil {
				for _, set := range o.Sets {
					seen = append(seen, columnWrite{s, set, setsFinalState(o)})
				}
				why = r.checkOverwrite(&sites, s, o)
			} else if why.Code == verdict.AuxiliaryName { // a guard is better evidence than the name
				if o := store.AnyOverwrite(e, data); o != nil {
					why = r.guards.ConfirmOrderingGuard(chain, o, s.table, why)
				}
			}
			if why.IsValid() && effects[i].Kind == catalog.Write {
				r.pass.Add(s.site(), why)
			}
		}
	}
	arrivals := r.arrivals(seen)
	for _, g := range sites {
		for _, s := range g.unguarded {
			if len(g.guarded) > 0 {
				if s.entry = r.unguardedEntry(s.chain.Path, g.guarded); s.entry == nil {
					r.pass.Add(s.site(), verdict.PossibleGuard.With("only some call chains are guarded"))
					continue
				}
			}
			r.report(s)
		}
	}
	for _, s := range arrivals {
		r.report(s)
	}
}

// triggeredWrite assesses a write whose handler does not use its message. The choice of
// handler can still carry information, in the form of a constant.
func triggeredWrite(chain *paths.Chain, o *store.Overwrite) verdict.Reason {
	if slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool { return set.From == ir.FromConst || set.From.Has(ir.FromUnknown) }) {
		return verdict.TriggerOnly.With(chain.Path[0].Func.Name)
	}
	return verdict.NoOverwrite.Reason()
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
	why = r.guards.OrderingGuard(&s.chain, o, s.table)
	if why.IsValid() {
		g.guarded = append(g.guarded, s.chain)
	} else {
		g.unguarded = append(g.unguarded, s)
	}
	return why
}

// unguardedEntry returns the call by which path joins the guarded chains. It returns
// nil if that call has several possible callees, because one of them may be a guarding
// decorator that is always installed.
func (r *rule) unguardedEntry(path []paths.Frame, guarded []paths.Chain) *paths.Frame {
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
	if at < 0 || !r.guards.IsCertain(&paths.Chain{Path: path[at : at+2]}) {
		return nil
	}
	return &path[at]
}

func (r *rule) report(s *candidate) {
	if f := r.pass.Report(s.site(), newFinding(s)); f != nil {
		f.Overwrite = r.overwrite(s)
	}
}
