package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// OrderingGuard describes the guard that keeps a late message from overwriting
// newer state, or returns no reason if none is found. A guard is a condition on the write,
// a branch on stored state, a call that rejects the transition, or a read filtered
// by state. Callers of the handler are searched too. One guarding implementation of
// an interface suffices.
func (fd *Finder) OrderingGuard(chain *paths.Chain, o *store.Overwrite, table string) verdict.Reason {
	if fd.updatesOwnInsert(chain, o, table) {
		return verdict.OwnRow.Reason()
	}
	columns := table
	for _, set := range o.Sets {
		columns += " " + set.Name
	}
	searches := fd.orderings.Get(columns, func(string) *orderingSearches { return new(orderingSearches) })
	q := &orderingQuery{fd, chain, o, normalizeTable(table), fd.prog.IR.Catalog.Table(table), searches}
	if why := q.writeCondition(); why.IsValid() {
		return why
	}
	if chain.Handler.Guarded {
		return verdict.DeclaredGuard.Reason()
	}
	for i := range chain.Path {
		if why := q.at(chain, i); why.IsValid() {
			return why
		}
	}
	if why := cmp.Or(q.inSetters(), q.atAssignments(), q.inMerge(), fd.precondition(chain, false, advancesWatermark)); why.IsValid() {
		return why
	}
	return fd.searchCallers(chain, func(upper *paths.Chain) verdict.Reason { return q.at(upper, 0) })
}

// ConfirmOrderingGuard returns a guard of o that is evident from the behavior of
// the code, or else the given reason.
func (fd *Finder) ConfirmOrderingGuard(chain paths.Chain, o *store.Overwrite, table string, suspected verdict.Reason) verdict.Reason {
	if suspected.IsSafe() {
		return suspected
	}
	if why := fd.OrderingGuard(&chain, o, table); why.IsSafe() {
		return why
	}
	return suspected
}

// inSetters searches the functions off the chain that assign a written field, such
// as entity methods and update callbacks.
func (q *orderingQuery) inSetters() verdict.Reason {
	for i := range q.o.Sets {
		f := q.o.Sets[i].Func
		if f == nil || slices.ContainsFunc(q.chain.Path, func(l paths.Frame) bool { return l.Func == f }) {
			continue
		}
		for c := range f.Blocks {
			b := &f.Blocks[c]
			if b.DataTest() != nil && len(b.Succs) == 2 && cfg.ErrorSide(f, c) < 0 && q.testsStateIn(f, b.DataTest()) && !q.testsNewValueIn(f, b.DataTest()) {
				return verdict.PossibleGuard.With("in " + f.Name).At(b.If.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// atAssignments searches for branches on the chain that skip the assignments to an entity,
// but not the write that saves it. They must cover all states and values from the message.
func (q *orderingQuery) atAssignments() (why verdict.Reason) {
	for _, set := range q.o.Sets {
		var branch *ir.Predicate
		if set.At != nil && paths.OnPath(q.chain.Path, set.Func) {
			upper := q.chain.UpTo(set.Func)
			branch = q.finder.graph(set.Func).SkippingBranch(set.At.Block, func(f *ir.Predicate) bool { return q.testsState(upper, f) })
		}
		if branch != nil {
			why = verdict.PossibleGuard.With("in " + set.Func.Name).At(branch.Pos.Start())
		} else if !set.Unchanged && (q.isState(set.Name) || set.From.Has(ir.FromMessage) && set.At != nil) {
			return verdict.Reason{}
		}
	}
	return why
}

// inMerge searches for code that chooses between the old and the new value of a column by
// examining the old one, as in max(old, new).
func (q *orderingQuery) inMerge() verdict.Reason {
	isOld := func(f *ir.Func, value *ir.Lineage) bool {
		return slices.ContainsFunc(q.finder.conditions.ReadsOf(f, value), func(r valueflow.Read) bool {
			set := q.assignmentTo(r.Field)
			return set != nil && set.MayKeep
		})
	}
	examines := func(f *ir.Func) bool {
		return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			return b.DataTest() != nil && !b.If.TestsError() && isOld(f, b.If.From) && !q.testsNewValueIn(f, b.If)
		})
	}
	if !slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool { return set.MayKeep }) {
		return verdict.Reason{}
	}
	for _, at := range q.chain.Path {
		found := examines(at.Func)
		for n := range at.Func.Calls() {
			found = found || slices.ContainsFunc(n.ArgLineage, func(arg *ir.Lineage) bool { return isOld(at.Func, arg) }) &&
				(n.Text == "max" || n.Text == "min" || slices.ContainsFunc(q.finder.Callees(at.Func, n), examines))
		}
		if found {
			return verdict.PossibleGuard.With("in " + at.Func.Name)
		}
	}
	return verdict.Reason{}
}

// testsNewValueIn reports whether a branch of f compares a field with the value
// about to be stored in it.
func (q *orderingQuery) testsNewValueIn(f *ir.Func, branch *ir.Predicate) bool {
	at := q.chain.UpTo(f)
	return slices.ContainsFunc(at.Reads(branch.From), func(r valueflow.Read) bool {
		set := q.assignmentTo(r.Field)
		return set != nil && q.testsNewValue(at, branch, set)
	})
}

// writeCondition describes the write's own condition on the row's version or state,
// or returns no reason.
func (q *orderingQuery) writeCondition() verdict.Reason {
	o := q.o
	for _, c := range o.Compared {
		if q.rejectsStale(c) {
			if q.assignmentTo(c.Name) != nil || catalog.SameName(q.declared.Version, c.Name) {
				return verdict.ConditionalWrite.With(c.Name)
			}
			return store.ConditionReason(o.Set, o.Compared)
		}
	}
	for _, k := range o.Keys {
		if !heuristic.ReferenceColumn.Matches(k) && slices.ContainsFunc(o.Sets, func(s valueflow.Assignment) bool {
			// A filter on a field that is copied from the message is the key of the document.
			return s.Name != "" && heuristic.NormalizeColumn(s.Name) == heuristic.NormalizeColumn(k) &&
				(!s.From.Has(ir.FromMessage) || slices.Contains(o.Fixed, k) || q.isState(k) || q.isVersion(k))
		}) {
			return verdict.ConditionalWrite.With(k)
		}
		if m := cmp.Or(heuristic.StateColumn.Find(k), heuristic.VersionColumn.Find(k)); m.OK() {
			return m.Reason(verdict.GuardName)
		}
		if k == "condition" || strings.HasPrefix(k, "$lt") || strings.HasPrefix(k, "$gt") || k == "$nin" || k == "$ne" {
			return verdict.ConditionalWrite.With(k)
		}
	}
	if o.OrdersBySubquery {
		return verdict.PossibleGuard.With("a subquery")
	}
	return verdict.Reason{}
}

// rejectsStale reports whether comparing column c distinguishes an older message
// from a newer one. An optimistic lock does not, because a late message also loads
// the current version. Neither does a comparison with the value being set.
func (q *orderingQuery) rejectsStale(c sqltext.Column) bool {
	chain, o := q.chain, q.o
	from := chain.Sources(o.ComparedWith(c))
	at := columnIndex(o.Set, c.Name)
	switch {
	case c.Name == "", o.IsKey(c, chain), c.Op == "is not" && c.From == sqltext.FromNull:
		return false
	case q.isVersion(c.Name) && (c.Op == "<>" || c.From == sqltext.FromLiteral && strings.HasPrefix(c.Op, ">")):
		return false // an older message passes too
	case c.From == sqltext.FromDelta || c.From == sqltext.FromExpr && c.Param == 0:
		return heuristic.StateColumn.Matches(c.Name) || q.isVersion(c.Name) || at >= 0
	case q.isVersion(c.Name):
		return c.From != sqltext.FromParam || from&ir.FromMessage != 0 || from&ir.FromStored == 0
	case at >= 0:
		return !sameValue(chain, o, c, o.Set[at])
	case q.isState(c.Name):
		return true
	}
	return c.Op == "<" || c.Op == ">" || c.Op == "<=" || c.Op == ">="
}

// sameValue reports whether c only requires the column to differ from the value
// that set assigns.
func sameValue(chain *paths.Chain, o *store.Overwrite, c, set sqltext.Column) bool {
	if c.From != set.From || c.Op != "<>" && c.Op != "is not" {
		return false
	}
	if c.From == sqltext.FromLiteral {
		return c.Literal == set.Literal
	}
	x, y := chain.Consts(o.ComparedWith(c)), chain.Consts(o.ComparedWith(set))
	return c.Param > 0 && c.Param == set.Param || len(x) == 1 && slices.Equal(x, y) || len(x)+len(y) == 0
}

// orderingQuery is the search for an ordering guard of one write on one chain.
type orderingQuery struct {
	finder   *Finder
	chain    *paths.Chain
	o        *store.Overwrite
	table    string
	declared catalog.Table
	*orderingSearches
}

// orderingSearches are shared by the writes of the same columns of a table.
type orderingSearches struct{ filtering, rejecting memo.Search[*ir.Func, bool] }

func (q *orderingQuery) isVersion(column string) bool {
	return catalog.SameName(q.declared.Version, column) || heuristic.VersionColumn.Matches(column)
}

func (q *orderingQuery) isState(column string) bool {
	return q.declared.Column(column).HasStates() || heuristic.StateColumn.Matches(column)
}

// at searches frame i of the chain.
func (q *orderingQuery) at(chain *paths.Chain, i int) verdict.Reason {
	l := chain.Path[i]
	g := q.finder.graph(l.Func)
	at := g.BlockOf(l.Node)
	upper := paths.Chain{Handler: chain.Handler, Path: chain.Path[:i+1], Tracer: chain.Tracer}
	isGuard := func(f *ir.Predicate) bool {
		return q.testsState(&upper, f) && !q.testsKey(l.Func, f) && !q.skipsOnlyEqualVersion(&upper, g, at, f)
	}
	if branch := g.SkippingBranch(at, isGuard); branch != nil {
		code := verdict.PossibleGuard // the state of another table may or may not order this one
		if slices.ContainsFunc(q.finder.conditions.ReadsAt(upper.Calls(), branch.From), q.mayReadTable) {
			code = verdict.UnlockedGuard
			if q.isSerialized() {
				code = verdict.StoredStateCheck
			}
		}
		return code.With("in " + l.Func.Name).At(branch.Pos.Start())
	}
	for _, n := range l.Func.Nodes {
		if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.Before(n, l.Node) {
			continue
		}
		if q.readsByState(l.Func, n) || q.rejectsTransition(l.Func, n) {
			return atCall(verdict.PossibleGuard, n)
		}
	}
	return verdict.Reason{}
}

// skipsOnlyEqualVersion reports whether branch skips block at if the stored version equals
// that of the message. It filters duplicates, but an older version differs too.
func (q *orderingQuery) skipsOnlyEqualVersion(chain *paths.Chain, g *cfg.Graph, at int, branch *ir.Predicate) bool {
	if branch.Op != "==" && branch.Op != "!=" || len(branch.Consts) > 0 || !chain.Sources(branch.From).Has(ir.FromMessage) {
		return false
	}
	reads := chain.Reads(branch.From)
	return g.SkipsIfEqual(branch, at) && len(reads) == 1 && q.isVersion(reads[0].Field) && q.assignmentTo(reads[0].Field) != nil
}

// isSerialized reports whether no other message can change the row between a check and
// the write, because of a lock, an optimistic lock or the order of a partition.
func (q *orderingQuery) isSerialized() bool {
	return q.finder.holdsLock(q.chain) || q.finder.DeliveryOrder(q.chain).IsSafe() || slices.ContainsFunc(q.o.Compared, func(c sqltext.Column) bool {
		return columnIndex(q.o.Set, c.Name) >= 0
	})
}

// isUnrelated reports whether r reads another table whose state cannot order the writes:
// the handler never changes it, or it only records deliveries.
func (q *orderingQuery) isUnrelated(r valueflow.Read) bool {
	return !maySameTable(r.Table, q.table) && (r.Statement == nil || len(r.Statement.Tables) < 2) &&
		(heuristic.DeliveryTable.Matches(r.Table) || !q.finder.footprintOf(q.chain.Path[0].Func).mayChange(r))
}

// testsKey reports whether branch only tests that a key exists in a key-value store,
// which filters duplicates but not late messages.
func (q *orderingQuery) testsKey(f *ir.Func, branch *ir.Predicate) bool {
	return slices.ContainsFunc(q.finder.checks.WithTentative(f), func(g Check) bool {
		return f.Blocks[g.Block].DataTest() == branch && g.Form != ir.TestsState && !branch.ComparesTimes && !slices.ContainsFunc(slices.Concat(g.Lookups, g.Claims), func(x Access) bool {
			// A helper that fetches the value may compare versions.
			return !x.External || x.Op == ir.KeyScript || x.Op != ir.KeySetIfAbsent && x.Func != f && g.Form == ir.TestsBool && q.finder.conditions.Of(f, branch.From).Has(ir.FromMessage)
		})
	})
}

func (q *orderingQuery) mayReadTable(r valueflow.Read) bool {
	return normalizeTable(r.Table) == q.table || r.Table == "" || q.table == ""
}

// testsState reports whether branch f tests the stored state or version. A
// comparison with the value about to be stored does not count.
func (q *orderingQuery) testsState(chain *paths.Chain, f *ir.Predicate) bool {
	chain = &paths.Chain{Handler: chain.Handler, Path: chain.Path, Tracer: q.finder.conditions}
	from := chain.Sources(f.From)
	if !from.Has(ir.FromStored) {
		return f.ComparesTimes && from.Has(ir.FromMessage|ir.FromUnknown)
	}
	for _, r := range chain.Reads(f.From) {
		set := q.assignmentTo(r.Field)
		switch {
		case r.Field == "" && f.Op != "" && isBound(f) && from.Has(ir.FromMessage) && q.finder.footprintOf(q.chain.Path[0].Func).written[normalizeTable(r.Table)]:
			return true // an aggregate, such as the greatest sequence number that was applied
		case set != nil && q.testsNewValue(chain, f, set), !f.ComparesTimes && !q.isVersion(r.Field) && q.isUnrelated(r):
		case q.isState(r.Field), q.isVersion(r.Field), f.ComparesTimes:
			return true
		case set != nil, r.Field == "" && q.mayReadTable(r) && !testsExistence(f, &r):
			return true
		}
	}
	return len(chain.Reads(f.From)) == 0
}

// testsExistence reports whether branch f only tests that a row exists, which
// implies nothing about its age.
func testsExistence(f *ir.Predicate, r *valueflow.Read) bool {
	if f.Op == "" && f.Found != ir.SideEither {
		return true
	}
	s := r.Statement
	return s != nil && s.Verb == sqltext.VerbSelect && !slices.ContainsFunc(s.Selected, func(c string) bool { return c != "" }) &&
		!slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
			return heuristic.StateColumn.Matches(c.Name) || heuristic.VersionColumn.Matches(c.Name) || c.Op == "<" || c.Op == ">"
		})
}

func (q *orderingQuery) assignmentTo(field string) *valueflow.Assignment {
	for i := range q.o.Sets {
		if field != "" && !q.o.Sets[i].Unchanged && sameField(q.o.Sets[i].Name, field) {
			return &q.o.Sets[i]
		}
	}
	return nil
}

// sameField reports whether x and y name the same field, or one is nested in the
// other.
func sameField(x, y string) bool {
	x, y = normalizeTable(x), normalizeTable(y)
	return strings.HasSuffix("."+x, "."+y) || strings.HasSuffix("."+y, "."+x) || strings.HasPrefix(x, y+".") || strings.HasPrefix(y, x+".")
}

// testsNewValue reports whether branch f compares a field with the value that set
// stores in it.
func (q *orderingQuery) testsNewValue(chain *paths.Chain, f *ir.Predicate, set *valueflow.Assignment) bool {
	if slices.Equal(set.Consts, []string{"true"}) && heuristic.FinalState.Matches(set.Name) {
		return false // testing a final flag also rejects every other outcome
	}
	consts := f.Consts
	if f.Op == "" { // the comparison is inside a predicate function
		consts = chain.Consts(f.From)
	}
	if len(consts) > 0 {
		return len(set.Consts) == 1 && slices.Equal(set.Consts, consts)
	}
	if f.Op != "==" && f.Op != "!=" {
		return false
	}
	return set.From.Has(ir.FromMessage) && chain.Sources(f.From).Has(ir.FromMessage) && !heuristic.VersionColumn.Matches(set.Name)
}

// readsByState reports whether n or its callees read rows filtered by their state.
func (q *orderingQuery) readsByState(f *ir.Func, n *ir.Node) bool {
	filters := func(e *ir.Effect) bool {
		return e.Kind == catalog.Read && q.mayReadTable(valueflow.Read{Table: e.Table}) && filtersByState(e)
	}
	if n.HasEffect(filters) {
		return true
	}
	if n.Entry != nil || callsParameter(n) {
		return false
	}
	return slices.ContainsFunc(q.finder.Callees(f, n), func(g *ir.Func) bool {
		return q.filtering.Visit(g, func() bool {
			return slices.ContainsFunc(g.Nodes, func(m *ir.Node) bool { return m != nil && m.Kind <= ir.NodeDefer && q.readsByState(g, m) })
		})
	})
}

// filtersByState reports whether the condition of e names a state column.
func filtersByState(e *ir.Effect) bool {
	if e.Statement != nil {
		return slices.ContainsFunc(e.Statement.Compared, func(c sqltext.Column) bool {
			return heuristic.StateColumn.Matches(c.Name)
		})
	}
	for _, c := range e.Data.Clauses {
		if c.Kind == "where" && (slices.ContainsFunc(strings.FieldsFunc(c.Text, isSeparator), heuristic.StateColumn.Matches) || slices.ContainsFunc(c.Keys, heuristic.StateColumn.Matches)) {
			return true
		}
	}
	return false
}

func isSeparator(r rune) bool { return r != '_' && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') }

// rejectsTransition reports whether a callee of n creates an error depending on the
// stored state.
func (q *orderingQuery) rejectsTransition(f *ir.Func, n *ir.Node) bool {
	if catalog.IsStateMachine(n.Static) {
		return true
	}
	if n.Entry != nil || callsParameter(n) {
		return false
	}
	return slices.ContainsFunc(q.finder.Callees(f, n), func(g *ir.Func) bool {
		return q.rejecting.Visit(g, func() bool { return q.rejectsTransitionIn(g) })
	})
}

func (q *orderingQuery) rejectsTransitionIn(g *ir.Func) bool {
	if failsOnBranch(g, func(f *ir.Predicate) bool { return q.testsStateIn(g, f) }) {
		return true
	}
	return slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && (n.ErrResult || catalog.IsStateMachine(n.Static)) && q.rejectsTransition(g, n)
	})
}

// callsParameter reports whether n calls a function parameter. The argument is
// inspected at the call that passes it instead.
func callsParameter(n *ir.Node) bool {
	return n.Dynamic != nil && n.Dynamic.Kind == ir.ValueParam && n.Static == ""
}

// testsStateIn reports whether branch f of g tests stored state for any caller.
func (q *orderingQuery) testsStateIn(g *ir.Func, f *ir.Predicate) bool {
	from := q.finder.conditions.Of(g, f.From)
	if !from.Has(ir.FromStored) {
		return f.ComparesTimes && from.Has(ir.FromMessage)
	}
	for _, r := range q.finder.conditions.ReadsOf(g, f.From) {
		if q.isState(r.Field) || q.isVersion(r.Field) || q.assignmentTo(r.Field) != nil {
			return true
		}
	}
	return false
}

// updatesOwnInsert reports whether o updates a row that this delivery created and
// has not yet published, so that no other message can refer to it.
func (fd *Finder) updatesOwnInsert(chain *paths.Chain, o *store.Overwrite, table string) bool {
	generated := slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool {
		key := o.ComparedWith(c)
		return c.Op == "=" && c.Param > 0 && (generatesKey(chain, key) || isUnset(key) && fd.followsInsert(chain))
	})
	return (generated || fd.followsOwnInsert(chain, o, table)) && !slices.ContainsFunc(chain.Path, fd.publishesBefore)
}

// isUnset reports whether o is a field of a local value that no code assigns.
func isUnset(o *ir.Lineage) bool {
	return o != nil && o.Sources&^ir.FromConst == 0 && len(o.Refs)+len(o.Fields)+len(o.Consts) == 0
}

// followsInsert reports whether an insert, which may generate the key, precedes the
// last call of the chain.
func (fd *Finder) followsInsert(chain *paths.Chain) bool {
	l := chain.Path[len(chain.Path)-1]
	g := fd.graph(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Op == catalog.Insert }) && g.Before(n, l.Node)
	})
}

// publishesBefore reports whether a publish may precede the call l in its function.
func (fd *Finder) publishesBefore(l paths.Frame) bool {
	g := fd.graph(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.Kind <= ir.NodeDefer && g.Before(n, l.Node) && summary.CallReaches(fd.prog.Summary, n, ir.Publishes)
	})
}

// generatesKey reports whether key is generated on the chain or returned by an
// insert on it.
func generatesKey(w *paths.Chain, key *ir.Lineage) bool {
	from := w.Tracer.SourcesWithin(w.Calls(), key) &^ ir.FromConst
	if from == ir.FromNondeterministic {
		return true
	}
	reads := w.Reads(key)
	return from&(ir.FromUnknown|ir.FromMessage) == 0 && len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		s := r.Statement
		return s == nil || s.Verb != sqltext.VerbInsert || s.Conflict != sqltext.ConflictNone && s.Conflict != sqltext.ConflictNothing
	})
}
