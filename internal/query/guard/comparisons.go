package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a comparison tells an older message from a newer one.

// testsNewValueIn reports whether a branch of f compares a field with the value
// about to be stored in it.
func (q *orderingQuery) testsNewValueIn(f *ir.Func, branch *ir.Predicate) bool {
	at := q.chain.UpTo(f)
	return slices.ContainsFunc(at.Reads(branch.From), func(r valueflow.Read) bool {
		set := q.assignmentTo(r.Field)
		return set != nil && q.testsNewValue(at, branch, set)
	})
}

func (q *orderingQuery) isVersion(column string) bool {
	return catalog.SameName(q.declared.Version, column) || heuristic.VersionColumn.Matches(column)
}

func (q *orderingQuery) isState(column string) bool {
	return q.declared.Column(column).HasStates() || heuristic.StateColumn.Matches(column)
}

// asColumns returns a copy of reads in which the value of a nullable column, as in seen_at.Time,
// stands for that column.
func (q *orderingQuery) asColumns(reads []valueflow.Read) []valueflow.Read {
	reads = slices.Clone(reads)
	for i, r := range reads {
		column, field, _ := strings.Cut(r.Field, ".")
		if catalog.NullableValues.Has(field) && (q.isVersion(column) || q.assignmentTo(column) != nil) {
			reads[i].Field = column
		}
	}
	return reads
}

// skipsOnlyEqual reports whether the tests of stored data behind d reject nothing but the value that the
// message stores. That filters duplicates, but an older value differs too.
func (q *orderingQuery) skipsOnlyEqual(upper *paths.Chain, d cfg.Decision) bool {
	values, found := upper.Tracer, false
	for _, t := range q.finder.TestsOf(upper.Path[len(upper.Path)-1].Func, d) {
		if t.From == nil || testsLookupError(t.Predicate) || q.finder.Delegates(t) {
			continue
		}
		path := t.PathFrom(upper.Path)
		switch reads := q.asColumns(values.ReadsAt(path, t.From)); {
		case len(reads) == 0:
		case t.Side < 0, t.Op != [2]string{"!=", "=="}[t.Side]: // it does not go on for every other value
			return false
		case len(t.Consts) > 0, countColumns(reads) > 1: // the other operand is not the message alone
			return false
		case q.assignmentTo(reads[0].Field) == nil && !q.isVersion(reads[0].Field), !values.At(path, t.From).Has(ir.FromMessage):
			return false
		default:
			found = true
		}
	}
	return found
}

// isUnrelated reports whether r reads another table whose state cannot order the writes:
// the handler never changes it, or it only records deliveries.
func (q *orderingQuery) isUnrelated(r valueflow.Read) bool {
	isMessageID := func(c sqltext.Column) bool { return c.Op == "=" && heuristic.MessageIDColumn.Matches(c.Name) }
	switch s := r.Statement; {
	case r.Table == "", r.TableID().Resembles(q.table), s != nil && len(s.Tables) > 1:
		return false
	case heuristic.DeliveryTable.Matches(r.Table), s != nil && len(s.Compared) == 1 && isMessageID(s.Compared[0]):
		return true
	}
	return !q.finder.footprintOf(q.chain.Path[0].Func).mayChange(r)
}

// testsKey reports whether branch only tests that a key exists in a key-value store,
// which filters duplicates but not late messages.
func (q *orderingQuery) testsKey(f *ir.Func, branch *ir.Predicate) bool {
	return slices.ContainsFunc(q.finder.checks.WithTentative(f), func(g Check) bool {
		if f.Blocks[g.Block].DataTest() != branch || g.Form == ir.TestsState || branch.ComparesTimes {
			return false
		}
		mayCompareVersions := func(x Access) bool {
			switch {
			case !x.External, x.Op == ir.KeyScript:
				return true
			case x.Op == ir.KeySetIfAbsent, x.Func == f:
				return false
			}
			// A helper fetches the value, and answers for this message.
			return g.Form == ir.TestsBool && q.finder.conditions.Of(f, branch.From).Has(ir.FromMessage)
		}
		return !slices.ContainsFunc(slices.Concat(g.Lookups, g.Claims), mayCompareVersions)
	})
}

func (q *orderingQuery) seemsToReadTable(r valueflow.Read) bool {
	return r.Table == "" || q.table.Guess == "" || r.TableID().IsLikely(q.table)
}

// ageReads returns the stored values by which branch f may tell a late message from a new one.
// A zero Read stands for a value whose origin is unread.
func (q *orderingQuery) ageReads(chain *paths.Chain, f *ir.Predicate, skipsIfEqual bool) []valueflow.Read {
	chain = &paths.Chain{Handler: chain.Handler, Path: chain.Path, Tracer: q.finder.conditions}
	from, reads := chain.Sources(f.From), q.asColumns(chain.Reads(f.From))
	mayBeStored := from.Has(ir.FromStored) || f.ComparesTimes && from.Has(ir.FromMessage|ir.FromUnknown)
	switch {
	case !mayBeStored, f.TestsSign:
		return nil
	case len(reads) == 0:
		return []valueflow.Read{{}}
	}
	return slices.DeleteFunc(reads, func(r valueflow.Read) bool {
		// A key-value store holds whole values, so only a field that matters to the write is told apart.
		isOpaque := r.Keyed && q.assignmentTo(r.Field) == nil && !q.isVersion(r.Field)
		if r.Field == "" || isOpaque {
			return !q.resultShowsAge(f, r, from)
		}
		if set := q.assignmentTo(r.Field); set != nil {
			isNamesake := !f.ComparesTimes && !q.isVersion(r.Field) && q.isUnrelated(r)
			return isNamesake || isOmitted(r) || q.onlyFiltersDuplicates(chain, f, set, skipsIfEqual)
		}
		return !q.otherFieldShowsAge(f, r, from)
	})
}

// resultShowsAge reports whether branch f may learn the row's age from the whole result of a query.
func (q *orderingQuery) resultShowsAge(f *ir.Predicate, r valueflow.Read, from ir.Sources) bool {
	boundsMessage := f.Op != "" && isBound(f) && from.Has(ir.FromMessage)
	if boundsMessage && q.finder.footprintOf(q.chain.Path[0].Func).written.Has(r.KnownTable()) {
		return true // an aggregate, such as the greatest sequence number that was applied
	}
	return f.ComparesTimes || q.seemsToReadTable(r) && !testsExistence(f, &r)
}

// onlyFiltersDuplicates reports whether branch f compares a field with the value about to be stored in it.
// If unequal values skip the write, the stored state has selected the value, as in next[stored] != wanted.
func (q *orderingQuery) onlyFiltersDuplicates(chain *paths.Chain, f *ir.Predicate, set *valueflow.Assignment, skipsIfEqual bool) bool {
	requiresEqual := (f.Op == "==" || f.Op == "!=") && len(f.Consts) == 0 && !skipsIfEqual
	return !requiresEqual && q.testsNewValue(chain, f, set)
}

// otherFieldShowsAge reports whether branch f may learn the row's age from a field that the write leaves alone.
func (q *orderingQuery) otherFieldShowsAge(f *ir.Predicate, r valueflow.Read, from ir.Sources) bool {
	switch {
	case q.isVersion(r.Field):
		return true
	case f.ComparesTimes:
		return from&(ir.FromMessage|ir.FromUnknown) != 0 // a comparison with the clock tests a deadline
	}
	return q.isState(r.Field) && !q.isUnrelated(r) && !q.isOtherState(r)
}

// isOtherState reports whether r is a state that the handler leaves alone, while the write stores another
// one that the message reports, or its version. Old and new messages then pass a test of r alike.
func (q *orderingQuery) isOtherState(r valueflow.Read) bool {
	isReported := func(set valueflow.Assignment) bool {
		isAlias := r.Statement == nil && store.SameColumn(r.Field, set.Name) // the field Status for the column order_status
		return q.isState(set.Name) && set.From.Has(ir.FromMessage) && !isAlias
	}
	isThisRow := r.TableID().Resembles(q.table)
	isSuperseded := slices.ContainsFunc(q.o.Sets, isReported) || q.storesVersion()
	return isThisRow && isSuperseded && !q.finder.footprintOf(q.chain.Path[0].Func).mayChange(r)
}

// isOmitted reports whether the query of r names all the columns that it returns, and the
// field of r is not among them.
func isOmitted(r valueflow.Read) bool {
	if r.Statement == nil || r.Statement.Partial || len(r.Statement.Selected) == 0 {
		return false
	}
	names := slices.Concat(r.Statement.Selected, r.Statement.Origins)
	return !slices.ContainsFunc(names, func(c string) bool {
		return c == "" || c == "*" || store.SameColumn(r.Field, c)
	})
}

// testsExistence reports whether branch f only tests that a row exists, which
// implies nothing about its age.
func testsExistence(f *ir.Predicate, r *valueflow.Read) bool {
	if f.Op == "" && f.Found != ir.SideEither {
		return true
	}
	s := r.Statement
	if s == nil || s.Verb != sqltext.VerbSelect {
		return false
	}
	returnsColumn := slices.ContainsFunc(s.Selected, func(c string) bool { return c != "" })
	filtersByAge := slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
		return heuristic.StateColumn.Matches(c.Name) || heuristic.VersionColumn.Matches(c.Name) || c.Op == "<" || c.Op == ">"
	})
	computesFromAge := heuristic.StateColumn.Find(s.Operands...).OK() || heuristic.VersionColumn.Find(s.Operands...).OK()
	return !returnsColumn && !filtersByAge && !computesFromAge
}

func (q *orderingQuery) assignmentTo(field string) *valueflow.Assignment {
	return memo.Get(&q.assignments, field, func(string) *valueflow.Assignment {
		for i := range q.o.Sets {
			if field != "" && !q.o.Sets[i].Unchanged && sameField(q.o.Sets[i].Name, field) {
				return &q.o.Sets[i]
			}
		}
		return nil
	})
}

// sameField reports whether x and y name the same field, or one is nested in the
// other.
func sameField(x, y string) bool {
	x, y = strings.TrimSuffix(heuristic.Normalize(x), "s"), strings.TrimSuffix(heuristic.Normalize(y), "s")
	endsAlike := strings.HasSuffix("."+x, "."+y) || strings.HasSuffix("."+y, "."+x) // order.status and status
	isNested := strings.HasPrefix(x, y+".") || strings.HasPrefix(y, x+".")          // data.status and data
	return endsAlike || isNested
}

// testsNewValue reports whether branch f compares a field with the value that set
// stores in it.
func (q *orderingQuery) testsNewValue(chain *paths.Chain, f *ir.Predicate, set *valueflow.Assignment) bool {
	if slices.Equal(set.Consts, []string{"true"}) && heuristic.FinalState.Matches(set.Name) {
		return false // testing a final flag also rejects every other outcome
	}
	tested := func() []string {
		return memo.Get(&q.tested, conditionOn{chain, f}, func(conditionOn) []string { return chain.Consts(f.From) })
	}
	consts := f.Consts
	if f.Op == "" { // the comparison is inside a predicate function
		consts = tested()
	}
	if len(consts) > 0 {
		return len(set.Consts) == 1 && slices.Equal(set.Consts, consts)
	}
	if f.Op != "==" && f.Op != "!=" {
		return false
	}
	if len(set.Consts) > 0 && slices.Equal(set.Consts, tested()) { // a parameter holds the constant
		return true
	}
	return set.From.Has(ir.FromMessage) && chain.Sources(f.From).Has(ir.FromMessage) && !heuristic.VersionColumn.Matches(set.Name)
}

// readsByState reports whether n or its callees read rows filtered by their state.
func (q *orderingQuery) readsByState(f *ir.Func, n *ir.Node) bool {
	return !callsParameter(n) && q.finder.checks.callAccesses(f, n).has(func(x Access) bool {
		readsTable := isLookup(x) && x.Effect != nil && q.seemsToReadTable(valueflow.Read{Table: x.Effect.Table, Named: x.Effect.TableName()})
		return readsTable && slices.ContainsFunc(store.ConditionColumns(x.Effect), func(column string) bool {
			state := valueflow.ReadOf(x.Effect.TableID(), column)
			return heuristic.StateColumn.Matches(column) && !(q.storesVersion() && q.isOtherState(state))
		})
	})
}

// rejectsTransition reports whether a callee of n creates an error depending on the
// stored state.
func (q *orderingQuery) rejectsTransition(f *ir.Func, n *ir.Node) bool {
	if catalog.StateMachines.Has(n.Static) {
		return true
	}
	if n.Entry != nil || callsParameter(n) {
		return false
	}
	return slices.ContainsFunc(q.finder.Callees(f, n), func(g *ir.Func) bool {
		return memo.Visit(q.rejecting, g, func() bool { return q.rejectsTransitionIn(g) })
	})
}

func (q *orderingQuery) rejectsTransitionIn(g *ir.Func) bool {
	if failsOnBranch(q.finder.prog, g, func(f *ir.Predicate) bool { return !testsLookupError(f) && q.testsStateIn(g, f) }) {
		return true
	}
	return g.Any(func(n *ir.Node) bool {
		return catalog.StateMachines.Has(n.Static) || n.ErrResult && q.rejectsTransition(g, n) && q.finder.passesError(g, n)
	})
}

// callsParameter reports whether n calls a function parameter. The argument is
// inspected at the call that passes it instead.
func callsParameter(n *ir.Node) bool {
	return n.Dynamic != nil && n.Dynamic.Kind == ir.ValueParam && n.Static == ""
}

// testsStateIn reports whether branch f of g tests stored state for any caller.
func (q *orderingQuery) testsStateIn(g *ir.Func, f *ir.Predicate) bool {
	if f.OfEntity { // the row exists, whatever its age
		return false
	}
	from := q.finder.conditions.Of(g, f.From)
	if !from.Has(ir.FromStored) {
		// Times that all come from the message or the clock only validate it.
		return f.ComparesTimes && from.Has(ir.FromMessage|ir.FromUnknown)
	}
	var reads []valueflow.Read
	for _, r := range q.finder.conditions.ReadsOf(g, f.From) {
		if reads = append(reads, r); r.Field != "" {
			continue
		}
		for _, field := range selectedFields(f) { // the row is scanned apart from its query, so only the test names the column
			r.Field = field
			reads = append(reads, r)
		}
	}
	return slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		switch set := q.assignmentTo(r.Field); {
		case set == nil:
			return q.otherFieldShowsAge(f, r, from)
		case q.isVersion(r.Field):
			return true
		case q.isUnrelated(r):
			return false
		default: // a comparison of the old and new value of another column, such as an owner, shows no age
			comparesOldAndNew := !isBound(f) && len(f.Consts) == 0 && set.From.Has(ir.FromMessage)
			return q.isState(r.Field) || !comparesOldAndNew
		}
	})
}

// selectedFields returns the distinct fields from which the subject of test is computed.
func selectedFields(test *ir.Predicate) (fields []string) {
	for _, r := range test.From.Refs {
		if r.Field != "" && !slices.Contains(fields, r.Field) {
			fields = append(fields, r.Field)
		}
	}
	return fields
}
