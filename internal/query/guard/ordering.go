package guard

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the guards that keep a late message from overwriting newer state. They
// compare in the write, or in a branch before it:
//
//	UPDATE orders SET status = $2, version = $3 WHERE id = $1 AND version < $3
//
//	if e.Version <= order.Version { return nil }
//
// The search takes these steps:
//
//  1. Excuse a write to a row that this delivery has inserted, or in a handler that is
//     declared to be guarded.
//  2. Collect the comparisons that can be read, such as those in the write (orderconditions.go),
//     in branches (orderbranches.go) and in an earlier update (ordersteps.go). Check each against
//     the obligations of an [Ordering], and let decisive choose among the results.
//  3. If there is no result, look for code that resembles a guard but whose comparison cannot
//     be read, such as a subquery or a method of a state machine.
//
// All comparisons are collected before one is chosen, because a sound guard does not make up
// for a reversed one: that still rejects the newer message.

// An Ordering is what keeps a late message from overwriting newer state. A guard has these obligations:
//
//   - It compares the message's version or time, or the legal previous states, with this row.
//   - It rejects the older one, whatever else the message holds.
//   - The version that it compares is the one that is stored.
//   - It is in the write, or uses a value read under the row's lock or by the key's only consumer.
//
// The reason is safe if all of them are shown, and unknown if one is unread. If one is shown to
// fail, there is a fault instead. The zero value means that there is no guard.
type Ordering struct {
	verdict.Reason
	Fault *OrderFault
	// Gap names the late messages that a sound guard still lets in, if there are any.
	Gap verdict.Reason
}

// Verdict returns the reason for the guarded write. A guard with a gap is a guard, but does not make its write safe.
func (o Ordering) Verdict() verdict.Reason { return cmp.Or(o.Gap, o.Reason) }

// An OrderFault is an obligation that an ordering guard fails.
type OrderFault struct {
	Kind OrderFaultKind
	// Column is the compared column, and State the value of it that AdmitsLaterState refers to.
	Column, State string
	// Pos is the position of the comparison, unless it is part of the write.
	Pos token.Position
}

// An OrderFaultKind says how an ordering guard fails.
type OrderFaultKind uint8

// The ways to fail.
const (
	RejectsNewer       OrderFaultKind = iota // the comparison is reversed
	ComparesArrival                          // the clock stands in for the event's time
	ComparesOtherRow                         // the value is read under another key
	ComparesUnlocked                         // the value may change before the write
	AdmitsLaterState                         // the declared transitions forbid a state that passes
	ComparesOtherValue                       // the operand is not what the write stores as the version
	VersionNotStored                         // the compared column never advances
	Bypassed                                 // an OR admits any message that changes something
)

func faulty(kind OrderFaultKind, column string) Ordering {
	return Ordering{Fault: &OrderFault{Kind: kind, Column: column}}
}

// OrderingGuard checks the guards of a write against late messages. The search looks at the write,
// at each function from the handler down, at the code that computes the values, and at the
// middleware above the handler. A guard in one implementation of an interface counts.
func (fd *Finder) OrderingGuard(chain *paths.Chain, o *store.Overwrite, table ir.TableID) Ordering {
	q := fd.newOrderingQuery(chain, o, table)
	if why := verdict.FirstCase(q, (*orderingQuery).ownRow, (*orderingQuery).declaredOrdering); why.IsValid() {
		return Ordering{Reason: why}
	}
	var checked []Ordering
	for _, check := range []func(*orderingQuery) []Ordering{
		(*orderingQuery).checkConditions,  // in the write itself
		(*orderingQuery).checkBranches,    // in a branch that skips the write
		(*orderingQuery).checkAssignments, // in a branch that skips only an assignment
		(*orderingQuery).checkClaims,      // in an earlier update whose row count decides on the write
		(*orderingQuery).checkOwner,       // with the object that has begun the state
	} {
		for _, found := range check(q) {
			if found.IsValid() {
				found.Case = verdict.CaseName(check)
			}
			checked = append(checked, found)
		}
		if q.isCut { // a reversed comparison may be among those that were left out
			return Ordering{Reason: verdict.Reached(limit.OrderingValues, chain.Path[len(chain.Path)-1].Func.Name)}
		}
	}
	if found := decisive(checked); found != (Ordering{}) {
		if found.IsSafe() && q.mayInsertLateMessage() {
			return Ordering{Reason: verdict.PossibleGuard.With("an out-of-order message matches no document, so the upsert tries to add one")}
		}
		if found.Fault != nil && found.Fault.Kind == ComparesArrival { // the clock only adds a useless test
			if why := verdict.FirstCase(q, (*orderingQuery).transitionTable); why.IsValid() {
				return Ordering{Reason: why}
			}
		}
		return found
	}
	// What remains are guards whose comparison is unread.
	return Ordering{Reason: verdict.FirstCase(q,
		(*orderingQuery).documentFilter,
		(*orderingQuery).orderingSubquery,
		(*orderingQuery).guardOnChain,
		(*orderingQuery).branchInSetter,
		(*orderingQuery).branchAroundAssignments,
		(*orderingQuery).mergeWithOldValue,
		(*orderingQuery).checkedWatermark,
		(*orderingQuery).forbiddenMove,
	)}
}

// decisive returns the result that settles a write with several comparisons.
func decisive(all []Ordering) Ordering {
	for _, settles := range []func(Ordering) bool{
		func(x Ordering) bool { return x.Fault != nil && x.Fault.Kind == RejectsNewer }, // no other guard lets the newer message in
		func(x Ordering) bool { return x.Verdict().IsSafe() },
		Ordering.IsSafe,
		func(x Ordering) bool { return x.Fault != nil && x.Fault.Kind == ComparesArrival }, // it also stores the wrong time
		Ordering.IsValid, // an unread guard may make up for a faulty one
		func(x Ordering) bool { return x.Fault != nil },
	} {
		if i := slices.IndexFunc(all, settles); i >= 0 {
			return all[i]
		}
	}
	return Ordering{}
}

// An orderingQuery is the search for an ordering guard of one write on one chain.
type orderingQuery struct {
	finder     *Finder
	chain      *paths.Chain
	o          *store.Overwrite
	conditions []store.Condition
	table      ir.TableID
	declared   catalog.Table
	// rejecting is shared by the writes of the same columns of a table.
	rejecting *funcSearch
	// assignments caches assignmentTo, and tested the constants of a condition. A branch on a loaded
	// entity may depend on hundreds of stored values, and each asks for both.
	assignments memo.Map[string, *valueflow.Assignment]
	tested      memo.Map[conditionOn, []string]
	// inTurn reports whether the messages of the chain are handled in order.
	inTurn lazy[bool]
	// values counts the stored values that the search has examined, and isCut reports whether it has ended early.
	values int
	isCut  bool
}

type conditionOn struct {
	chain *paths.Chain
	test  *ir.Predicate
}

// spend counts stored values that the search examines, and reports whether it may go on.
//
// The work for a write is the product of its chains, their branches and the values behind each branch.
// So a chain has an allowance, beyond which it draws on a budget that all chains of the write share.
func (q *orderingQuery) spend(values int) bool {
	q.values += values
	if excess := min(values, q.values-limit.OrderingAllowance.Max()); excess > 0 {
		spent := memo.Get(&q.finder.orderingWork, q.chain.Path[len(q.chain.Path)-1].Node, func(*ir.Node) *int { return new(int) })
		*spent += excess
		q.isCut = *spent > limit.OrderingValues.Max()
	}
	return !q.isCut
}

func (fd *Finder) newOrderingQuery(chain *paths.Chain, o *store.Overwrite, table ir.TableID) *orderingQuery {
	columns := table.Name.Text + " " + table.Guess
	for _, set := range o.Sets {
		columns += " " + set.Name
	}
	return &orderingQuery{
		finder: fd, chain: chain, o: o, conditions: o.Conditions(),
		table: table, declared: fd.prog.IR.Catalog.Table(table.Guess),
		rejecting: memo.Get(&fd.orderings, columns, func(string) *funcSearch { return new(funcSearch) }),
	}
}

type funcSearch = memo.Search[*ir.Func, bool]

// ownRow recognizes an update of a row that this delivery has inserted. It is sound as
// long as nothing is published in between, because no other message can refer to the row.
func (q *orderingQuery) ownRow() verdict.Reason {
	fd, chain := q.finder, q.chain
	isNewKey := func(c sqltext.Column) bool {
		key := q.o.ComparedWith(c)
		if c.Op != "=" || c.Param <= 0 {
			return false
		}
		return generatesKey(chain, key) || (isUnset(key) && fd.followsInsert(chain))
	}
	why := verdict.OwnRow.Reason()
	switch {
	case slices.ContainsFunc(q.o.Compared, isNewKey):
	case fd.followsOwnInsert(chain, q.o, q.table, ir.SameTable):
	case fd.updatesCreatedEntity(chain, q.o):
	case fd.takesKeyFromInsert(chain, q.o, q.table):
	case fd.followsOwnInsert(chain, q.o, q.table, ir.LikelySame):
		why = verdict.PossibleGuard.With("an insert that may be into the same table")
	default:
		return verdict.Reason{}
	}
	if slices.ContainsFunc(chain.Path, fd.publishesBefore) {
		return verdict.Reason{}
	}
	return why
}

// documentFilter recognizes the parts of a condition that were not read as comparisons, such as
// the fields of a struct or what is under $expr.
func (q *orderingQuery) documentFilter() verdict.Reason {
	if q.o.RequiresAbsence() {
		return verdict.ConditionalWrite.With(store.RequestCondition)
	}
	if q.o.HasConditionText() {
		return verdict.PossibleGuard.With("the condition of the write")
	}
	for _, key := range q.o.Keys {
		isRead := func(c store.Condition) bool {
			return c.Name == key || c.Op == catalog.ComparisonOperators[key] || slices.Contains(c.Consts, key)
		}
		switch m := cmp.Or(heuristic.StateColumn.Find(key), heuristic.VersionColumn.Find(key)); {
		case slices.ContainsFunc(q.conditions, isRead):
			continue
		case m.OK():
			return m.Reason(verdict.GuardName)
		case catalog.ExcludingOperators.Has(key):
			return verdict.PossibleGuard.With(key)
		}
	}
	return verdict.Reason{}
}

// transitionTable recognizes a lookup of the moves that the stored state allows:
//
//	if !moves[order.Status][e.Status] { return errIllegal }
//
// It is only likely, because the entries are not examined.
func (q *orderingQuery) transitionTable() verdict.Reason {
	isWrittenState := func(r valueflow.Read) bool { return q.isState(r.Field) && q.assigns(r.Field) && q.seemsToReadTable(r) }
	for _, c := range q.orderedCalls() {
		for _, d := range c.graph.Decisions(c.Node) {
			for _, t := range q.finder.TestsOf(c.Func, d) {
				if t.LookupKey != nil && slices.ContainsFunc(q.chain.Tracer.ReadsAt(t.PathFrom(c.upper.Path), t.LookupKey), isWrittenState) {
					return verdict.PossibleGuard.With("in " + t.Func.Name).At(t.Pos.Start())
				}
			}
		}
	}
	return verdict.Reason{}
}

// forbiddenMove recognizes a test of the new state that is made for one stored state only:
//
//	if order.Status == "paid" && e.Status != "refunded" { return nil }
//
// It is only likely, because every other stored state may still be replaced.
func (q *orderingQuery) forbiddenMove() verdict.Reason {
	namesState := func(d cfg.Decision) bool { return d.DataTest() != nil && len(d.If.Consts) == 1 && !isBound(d.If) }
	for _, c := range q.orderedCalls() {
		for _, d := range c.graph.Decisions(c.Node) {
			if !namesState(d) {
				continue
			}
			getsTestedValue := func(r valueflow.Read) bool {
				isWritten := q.seemsToReadTable(r) && q.isState(r.Field) && q.assignmentTo(r.Field) != nil
				return isWritten && q.finder.carries(q.newValue(r.Field), operand{c.upper.Path, d.If.From})
			}
			for _, first := range c.graph.DecisionsAt(d.Index) {
				switch {
				case !namesState(first), c.graph.RequiredSide(first.Index, c.graph.BlockOf(c.Node)) >= 0: // see checkBranches
				case slices.Equal(first.If.Consts, d.If.Consts) && first.If.Op == d.If.Op: // it only filters duplicates
				case slices.ContainsFunc(q.asColumns(c.upper.Reads(first.If.From)), getsTestedValue):
					return verdict.PossibleGuard.With("in " + c.Func.Name).At(first.If.Pos.Start())
				}
			}
		}
	}
	return verdict.Reason{}
}

// orderingSubquery recognizes a condition that compares with another table:
//
//	... WHERE NOT EXISTS (SELECT 1 FROM changes WHERE seq > $2)
//
// It is only likely, because the subquery is not analyzed.
func (q *orderingQuery) orderingSubquery() verdict.Reason {
	if !q.o.OrdersBySubquery {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("a subquery")
}

// declaredOrdering recognizes a handler whose //deliverylint:handling comment says that it
// is guarded. It is as sound as the declaration.
func (q *orderingQuery) declaredOrdering() verdict.Reason {
	if !q.chain.Handler.Guarded {
		return verdict.Reason{}
	}
	return verdict.DeclaredGuard.Reason()
}

// guardOnChain recognizes an earlier call, on the chain or in middleware, that may stop a late message.
func (q *orderingQuery) guardOnChain() verdict.Reason {
	for _, c := range q.orderedCalls() {
		for n := range c.Func.Calls() {
			if n == c.Node || !c.graph.Before(n, c.Node) {
				continue
			}
			if why := verdict.FirstCase(n, c.readFilteredByState, c.validatedTransition); why.IsValid() {
				return why
			}
		}
	}
	return cmp.Or(q.finder.middlewareOf(q.chain.Path[0].Func).truncated, q.finder.UnseenGuard(q.chain.Path))
}

// An orderedCall is a call that leads to the write, in a function that may guard it.
type orderedCall struct {
	*orderingQuery
	ir.Call
	graph *cfg.Graph
	// upper is the chain that ends in the call.
	upper *paths.Chain
	// lockedAbove reports whether a caller holds a lock. Each stored value of each branch asks for that.
	lockedAbove lazy[bool]
}

// orderedCalls returns the calls of the chain, and then those of the middleware above it.
func (q *orderingQuery) orderedCalls() (out []*orderedCall) {
	for _, path := range q.finder.withMiddleware(q.chain) {
		at, upper := path[len(path)-1], &paths.Chain{Handler: q.chain.Handler, Path: path, Tracer: q.chain.Tracer}
		out = append(out, &orderedCall{orderingQuery: q, Call: at, graph: cfg.GraphOf(at.Func), upper: upper})
	}
	return out
}

// maySelectState reports whether test, a branch on the message, may be about the state that the
// write stores. A guard for some of those states is a rule for transitions:
//
//	if e.Status == "sent" && stored.Status == "read" { return nil }
func (q *orderingQuery) maySelectState(test *ir.Predicate) bool {
	isOtherField := func(r ir.LineageRef) bool { return r.Field != "" && !q.isState(r.Field) }
	return slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool {
		isCopied := set.From.Has(ir.FromMessage) && !slices.ContainsFunc(test.From.Refs, isOtherField)
		return q.isState(set.Name) && (isCopied || len(set.Consts) > 1)
	})
}

// stopsLateMessage reports whether the outcome of the earlier call n may skip the call.
func (c *orderedCall) stopsLateMessage(n *ir.Node) bool {
	usesResult := n.DataResult && c.Node.UsesResultOf(n)
	return usesResult || c.finder.reactionTo(n, byAnyResult, c.Call) != proceeds
}

// readFilteredByState recognizes an earlier call n that loads rows in a given state:
//
//	SELECT id FROM orders WHERE id = $1 AND status = 'open'
//
// The handler is likely to stop if that finds none.
func (c *orderedCall) readFilteredByState(n *ir.Node) verdict.Reason {
	if !c.readsByState(c.Func, n) || !c.stopsLateMessage(n) {
		return verdict.Reason{}
	}
	return atCall(verdict.PossibleGuard, n)
}

// validatedTransition recognizes an earlier call n that fails depending on the stored
// state, such as order.Ship() or the event of a state machine. It is only likely, because
// the transitions that it allows are not examined.
func (c *orderedCall) validatedTransition(n *ir.Node) verdict.Reason {
	if !c.rejectsTransition(c.Func, n) || !c.stopsLateMessage(n) && !c.assignsIn(n) {
		return verdict.Reason{}
	}
	if slices.ContainsFunc(c.graph.Decisions(c.Node), func(d cfg.Decision) bool { return d.If.TestsErrorOf(n) && c.skipsOnlyEqual(c.upper, d) }) {
		return verdict.Reason{}
	}
	if c.seesOnlyMessage(n) { // a format check, whatever other callers pass to it
		return verdict.Reason{}
	}
	return atCall(verdict.PossibleGuard, n)
}

// seesOnlyMessage reports whether the call n neither receives nor reads stored data.
func (c *orderedCall) seesOnlyMessage(n *ir.Node) bool {
	mayBeStored := func(arg *ir.Lineage) bool { return c.upper.Sources(arg)&(ir.FromStored|ir.FromUnknown) != 0 }
	callee := c.finder.prog.IR.Funcs[n.Static]
	if callee == nil || callee.Parent != "" { // a closure may capture it
		return false
	}
	return len(c.finder.checks.callAccesses(c.Func, n)) == 0 && !slices.ContainsFunc(n.ArgLineage, mayBeStored)
}

// assignsIn reports whether n may compute or assign a written field, which its failure then
// leaves as it was.
func (c *orderedCall) assignsIn(n *ir.Node) bool {
	return catalog.StateMachines.Has(n.Static) || slices.ContainsFunc(c.o.Sets, func(set valueflow.Assignment) bool {
		return set.Func != nil && !paths.OnPath(c.chain.Path, set.Func)
	})
}

// branchInSetter recognizes a test of the stored state that decides whether a function off the
// chain, such as an entity method or an update callback, assigns a written field:
//
//	func (o *Order) Move(s string) { if o.Status != "closed" { o.Status = s } }
//
// If the write stores a state, the test must decide on that. It is only likely, because the
// states that it admits and the lock are not examined.
func (q *orderingQuery) branchInSetter() verdict.Reason {
	isNewState := func(set valueflow.Assignment) bool { return !set.Unchanged && q.isState(set.Name) }
	storesState := slices.ContainsFunc(q.o.Sets, isNewState)
	for _, set := range q.o.Sets {
		if set.Func == nil || paths.OnPath(q.chain.Path, set.Func) || storesState && !isNewState(set) {
			continue
		}
		test := q.stateTestBefore(set.Func, set.At.Block)
		for _, call := range q.callsInCallbacks(set.Func) {
			test = cmp.Or(test, q.stateTestBefore(call.Func, call.Func.BlockOf(call.Node)))
		}
		if test.IsValid() {
			return test
		}
	}
	return verdict.Reason{}
}

// callsInCallbacks returns the calls of setter in the function literals that the chain creates, but does not enter.
func (q *orderingQuery) callsInCallbacks(setter *ir.Func) (calls []ir.Call) {
	for _, at := range q.chain.Path {
		for _, closure := range at.Func.Closures {
			callback := q.finder.prog.IR.Funcs[closure.Symbol]
			if callback == nil || paths.OnPath(q.chain.Path, callback) {
				continue
			}
			for n := range callback.Calls() {
				if n.Static == setter.Symbol {
					calls = append(calls, ir.Call{Func: callback, Node: n})
				}
			}
		}
	}
	return calls
}

// stateTestBefore finds a test of the stored state that has a part in deciding whether a block of f runs.
func (q *orderingQuery) stateTestBefore(f *ir.Func, block int) verdict.Reason {
	g := cfg.GraphOf(f)
	decisions := g.DecisionsAt(block)
	for i := 0; i < len(decisions); i++ {
		d := decisions[i]
		switch test := d.DataTest(); {
		case test == nil, cfg.ErrorSide(f, d.Index) >= 0:
		case test.Is(ir.TestsPresence) && len(selectedFields(test)) == 0: // the row exists, whatever its age
		case q.skipsOnlyEqual(q.chain.UpTo(f), d), q.testsNewValueIn(f, test): // it only filters duplicates
		case q.testsStateIn(f, test):
			return verdict.PossibleGuard.With("in " + f.Name).At(test.Pos.Start())
		}
		for _, earlier := range operandTests(g, d) {
			if !slices.ContainsFunc(decisions, func(known cfg.Decision) bool { return known.Index == earlier.Index }) {
				decisions = append(decisions, earlier)
			}
		}
	}
	return verdict.Reason{}
}

// operandTests returns the earlier branches that have a part in the decision d: a in a && b, and
// those that may set the flag that d tests.
func operandTests(g *cfg.Graph, d cfg.Decision) []cfg.Decision {
	tests := g.DecisionsAt(d.Index)
	if d.If.TestsError() && len(d.CallTests()) > 0 || d.DataTest() != nil && !d.If.From.IsConstant() {
		return tests
	}
	for i := range g.Func.Blocks {
		if b := &g.Func.Blocks[i]; len(b.Succs) == 2 && i != d.Index && g.Follows(i, d.Index) {
			tests = append(tests, cfg.Decision{Block: b, Index: i})
		}
	}
	return tests
}

// skipsEqualVersion reports whether the given block skips the assignment set only for the stored value.
func (q *orderingQuery) skipsEqualVersion(set *valueflow.Assignment, block int) bool {
	return slices.ContainsFunc(cfg.GraphOf(set.Func).DecisionsAt(set.At.Block), func(d cfg.Decision) bool {
		return d.Index == block && q.skipsOnlyEqual(q.chain.UpTo(set.Func), d)
	})
}

// branchAroundAssignments recognizes branches on the chain that skip the assignments to
// an entity, but not the write that saves it:
//
//	if order.Status == "open" { order.Status = e.Status }
//	save(order)
//
// They must cover all states and all values from the message. It is only likely, because
// the save may undo a concurrent change.
func (q *orderingQuery) branchAroundAssignments() (why verdict.Reason) {
	for _, set := range q.o.Sets {
		var branch *ir.Predicate
		if set.At != nil && paths.OnPath(q.chain.Path, set.Func) {
			upper := q.chain.UpTo(set.Func)
			g := cfg.GraphOf(set.Func)
			branch = g.SkippingBranch(set.At.Block, func(f *ir.Predicate) bool {
				return len(q.ageReads(upper, f, g.SkipsIfEqual(f, set.At.Block))) > 0 && !q.skipsEqualVersion(&set, g.BlockOfBranch(f))
			})
		}
		copiesMessage := set.From.Has(ir.FromMessage) && set.At != nil
		if branch != nil {
			why = verdict.PossibleGuard.With("in " + set.Func.Name).At(branch.Pos.Start())
		} else if !set.Unchanged && (q.isState(set.Name) || copiesMessage) {
			return verdict.Reason{}
		}
	}
	return why
}

// mergeWithOldValue recognizes code that chooses between the old and the new value of a
// column by examining the old one, as in max(old, new). It is only likely that the choice
// is independent of the order.
func (q *orderingQuery) mergeWithOldValue() verdict.Reason {
	if !slices.ContainsFunc(q.o.Sets, func(set valueflow.Assignment) bool { return set.MayKeep }) {
		return verdict.Reason{}
	}
	for _, at := range q.chain.Path {
		if q.branchesOnOldValue(at.Func) || q.passesOldValueToMerge(at.Func) {
			return verdict.PossibleGuard.With("in " + at.Func.Name)
		}
	}
	return verdict.Reason{}
}

// isOldValue reports whether a value in f is read from a column that the write may keep.
func (q *orderingQuery) isOldValue(f *ir.Func, value *ir.Lineage) bool {
	return slices.ContainsFunc(q.finder.conditions.ReadsOf(f, value), func(r valueflow.Read) bool {
		set := q.assignmentTo(r.Field)
		return set != nil && set.MayKeep
	})
}

func (q *orderingQuery) branchesOnOldValue(f *ir.Func) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.DataTest() != nil && !b.If.TestsError() && q.isOldValue(f, b.If.From) && !q.testsNewValueIn(f, b.If)
	})
}

// passesOldValueToMerge reports whether f passes an old value to max, to min, or to a
// function that branches on it.
func (q *orderingQuery) passesOldValueToMerge(f *ir.Func) bool {
	for n := range f.Calls() {
		if !slices.ContainsFunc(n.ArgLineage, func(arg *ir.Lineage) bool { return q.isOldValue(f, arg) }) {
			continue
		}
		isExtremum := n.Text == "max" || n.Text == "min" || catalog.ExtremumFuncs.Has(n.Static)
		if isExtremum || slices.ContainsFunc(q.finder.Callees(f, n), q.branchesOnOldValue) {
			return true
		}
	}
	return false
}

// checkedWatermark recognizes an earlier statement that only moves a column forward, and
// whose outcome is used:
//
//	UPDATE offsets SET seq = $2 WHERE id = $1 AND seq < $2
//
// The handler is likely to stop if that changes no row.
func (q *orderingQuery) checkedWatermark() verdict.Reason {
	return q.finder.precondition(q.chain, false, advancesWatermark)
}
