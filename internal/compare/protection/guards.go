package protection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// A Guard is a test in Go of a stored state, version or record.
type Guard struct {
	// Column is the normalized Field. It is empty for a test of whether the row exists.
	Table, Column, Field string
	// Requires is the relation to Literal, or to a variable, under which the step runs. It is 0 if
	// unknown. For a bool, Literal is "true" and the calls that compute it.
	Requires direction
	Literal  string
	// Operand holds the sources of the variable in an inequality.
	Operand ir.Sources
	// Delegated reports whether the test is of a helper's answer, whose own tests are guards too.
	Delegated bool
	At        Call
}

// subject returns the tested data as a noun phrase.
func (g Guard) subject() string {
	if g.Column == "" {
		return cmp.Or(g.Table, "the row")
	}
	return "the stored " + g.Field
}

// A guardSet holds the tests that decide whether one call runs.
type guardSet struct {
	guards            []Guard
	branches, deepest int
	tested            []string // see Step.DependsOn
}

// setGuards sets the guards of each write. Neighboring steps share those of their common callers.
func (b *builder) setGuards() {
	var previous []ir.Call
	var levels []*guardSet
	for _, o := range b.steps {
		if !o.Role.writes() && o.Role != work && !(o.Role == publish && o.Handled) { // an edit elsewhere may give a write another role
			continue
		}
		shared, _ := ir.CommonPrefix(previous, o.path)
		previous, levels = o.path, levels[:shared]
		for i := shared; i < len(o.path); i++ {
			levels = append(levels, b.guardsAt(o.path[:i+1:i+1]))
		}
		seen := map[Guard]bool{}
		for _, set := range levels {
			o.Branches += set.branches
			o.Deepest += set.deepest
			o.DependsOn = append(o.DependsOn, set.tested...)
			for _, g := range set.guards {
				if !seen[g] && b.protects(g, o) {
					o.Guards, seen[g] = append(o.Guards, g), true
				}
			}
		}
		if o.DependsOn = sorted(o.DependsOn); !o.Handled { // only admissions need them
			o.DependsOn = nil
		}
		if slices.ContainsFunc(o.Guards, func(g Guard) bool { return g.Requires.orders() }) {
			o.Assigned = b.assignedBefore(o.path)
		}
	}
}

// protects reports whether g may keep a duplicate or late message from o.
func (b *builder) protects(g Guard, o *occurrence) bool {
	switch {
	case g.Column == "" && b.isInbox(g.Table):
		return true
	case g.Column == "": // a lookup before an insert
		return o.Handled && o.Verb == verbInsert && g.Table != "" && sameTable(g.Table, o.Target)
	}
	return sameTable(g.Table, o.Target) || o.sets(g.Column) && (g.Table == "" || o.Table == "")
}

// guardsAt returns the guards in the last function of path.
func (x *extractor) guardsAt(path []ir.Call) *guardSet {
	set := &guardSet{}
	for _, t := range memo.Get(&x.tested, last(path), x.testsBefore) {
		toTest := t.PathFrom(path)
		set.branches += ir.Btoi(!x.testsOnlyMessage(toTest, t))
		set.deepest += ir.Btoi(len(t.Via) == limit.GuardHelpers.Max())
		set.guards = append(set.guards, x.guardsOf(toTest, t)...)
		if t.From != nil && t.Kind != ir.TestsSuccess {
			for _, r := range x.tests.ReadsAt(toTest, t.From) {
				set.tested = append(set.tested, normalize(cmp.Or(r.Field, r.Table, r.Entity)))
			}
		}
	}
	set.tested = sorted(set.tested)
	return set
}

// testsBefore returns the tests by which a function decides to make the call c, or what state to pass to it.
func (x *extractor) testsBefore(c ir.Call) []guard.Test {
	g := cfg.GraphOf(c.Func)
	decisions := g.Decisions(c.Node)
	for _, a := range x.stateChangesOf(c.Func) {
		if g.Follows(a.Block, g.BlockOf(c.Node)) {
			decisions = append(decisions, g.DecisionsAt(a.Block)...)
		}
	}
	var tests []guard.Test
	for _, d := range decisions {
		tests = append(tests, x.guards.TestsOf(c.Func, d)...)
	}
	if slices.ContainsFunc(decisions, testsNote) {
		for i := range c.Func.Blocks {
			if g.Follows(i, g.BlockOf(c.Node)) {
				tests = append(tests, x.guards.TestsOf(c.Func, cfg.Decision{Block: &c.Func.Blocks[i], Index: i, Side: -1})...)
			}
		}
	}
	for n := range c.Func.Calls() {
		if helper := x.IR.Funcs[n.Static]; helper != nil && g.Before(n, c.Node) && x.prepares(helper, n, c.Node) {
			tests = append(tests, x.guards.TestsBelow(ir.Call{Func: c.Func, Node: n})...)
		}
	}
	slices.SortStableFunc(tests, func(a, b guard.Test) int { return ir.Btoi(a.Side < 0) - ir.Btoi(b.Side < 0) })
	seen := map[*ir.Predicate]bool{}
	return slices.DeleteFunc(tests, func(t guard.Test) bool {
		isRepeated := seen[t.Predicate]
		seen[t.Predicate] = true
		return isRepeated
	})
}

// testsOnlyMessage reports whether t compares a part of the message with a constant, and so cannot be a guard.
func (x *extractor) testsOnlyMessage(path []ir.Call, t guard.Test) bool {
	withConstant := len(t.Consts) > 0 || t.Kind == ir.TestsPresence
	return withConstant && len(t.Calls) == 0 && t.From != nil && x.tests.At(path, t.From).IsOnlyMessage()
}

// testsNote reports whether d may test a variable in which any earlier branch has noted its outcome.
func testsNote(d cfg.Decision) bool {
	return d.If != nil && d.If.Key.Kind == ir.KeyPhi || d.DataTest() == nil && d.If.Is(ir.TestsBool, ir.TestsState, ir.TestsPresence)
}

// stateChangesOf returns the assignments of f that change a state or version.
func (x *extractor) stateChangesOf(f *ir.Func) []ir.Assign {
	return memo.Get(&x.stateChanges, f, func(f *ir.Func) (changes []ir.Assign) {
		for _, a := range f.Assigns {
			if !a.Initializes && isStateOrVersion(a.Field) {
				changes = append(changes, a)
			}
		}
		return changes
	})
}

// prepares reports whether the call n of helper may decide what a later call stores.
func (x *extractor) prepares(helper *ir.Func, n, later *ir.Node) bool {
	return later.UsesResultOf(n) || len(x.stateChangesOf(helper)) > 0
}

// guardsOf returns a guard for each stored value that t, in the last function of path, tests.
func (x *extractor) guardsOf(path []ir.Call, t guard.Test) (guards []Guard) {
	if t.From == nil || t.Kind == ir.TestsSuccess && (t.Side < 0 || t.Outcome(t.Side) != ir.Yes) {
		return nil
	}
	reads := x.tests.ReadsAt(path, t.From)
	for _, r := range reads {
		g := Guard{Table: cmp.Or(r.Table, r.Entity), At: x.place(t.Func, t.Pos), Delegated: x.guards.Delegates(t)}
		switch column := normalize(r.Field); {
		case r.Statement != nil && r.Statement.Writes: // the outcome of a write is among its sequels
			continue
		case t.TestsError(), t.Kind == ir.TestsPresence && hasSeveralFields(reads): // the whole row
		case isStateOrVersion(column), t.ComparesTimes && x.values.At(path, t.From).Has(ir.FromMessage):
			g.Column, g.Field = column, r.Field
		case column != "" && !x.isInbox(g.Table):
			continue
		}
		x.describeTest(&g, path, t, r)
		switch side := x.passingSide(t, g); {
		case side < 0, g.Column != "" && !x.singlesOut(path, t, r):
			g.Requires = 0
		case t.TestsError() && t.Outcome(side) == ir.Yes: // the lookup must have failed
			g.Requires = -equal
		case side == 1 && g.Requires != listed:
			g.Requires = -g.Requires
		}
		guards = append(guards, g)
	}
	return guards
}

// singlesOut reports whether t or its helper is about the column of r. The answer of a helper that
// is given a whole row seems to depend on all its columns.
func (x *extractor) singlesOut(path []ir.Call, t guard.Test, r valueflow.Read) bool {
	isOnly := func(path []ir.Call, o *ir.Lineage) bool {
		reads := x.tests.ReadsAt(path, o)
		isOther := func(other valueflow.Read) bool {
			return other.Field != r.Field && other.KnownTable().IsLikelyOrBothUnknown(r.KnownTable())
		}
		return slices.Contains(reads, r) && !slices.ContainsFunc(reads, isOther)
	}
	if t.Order != nil || isOnly(path, t.From) {
		return true
	}
	below := x.guards.TestsBelow(ir.Call{Func: t.Func, Node: t.Func.CallOf(t.Key)})
	return slices.ContainsFunc(below, func(inner guard.Test) bool { return inner.From != nil && isOnly(inner.PathFrom(path), inner.From) })
}

// describeTest sets what side 0 of t requires of the stored value r.
func (x *extractor) describeTest(g *Guard, path []ir.Call, t guard.Test, r valueflow.Read) {
	isIn := func(o *ir.Lineage) bool { return slices.Contains(x.tests.ReadsAt(path, o), r) }
	g.Literal = strings.Join(t.Consts, ",")
	switch {
	case t.Order != nil:
		g.Requires = greater * direction(ir.Btoi(isIn(t.Order.Greater))-ir.Btoi(isIn(t.Order.Less)))
		g.Operand = x.values.At(path, t.Order.HoldsIf(g.Requires < 0).Greater)
	case t.Op == "" && t.Opaque && len(t.Calls) == 0: // the table may list the legal states or the others
		g.Requires, g.Literal = listed, "a table"
	case t.Op == "" && t.Is(ir.TestsBool, ir.TestsPresence):
		if g.Requires, g.Literal = equal, "true"; !t.OnTrue {
			g.Requires = -equal
		}
		for _, call := range t.Calls {
			g.Literal += " " + t.Func.Node(call.Node).Text
		}
	case directionOf(t.Op).orders() && g.Literal == "": // either operand may be the stored one
	default:
		g.Requires = directionOf(t.Op)
	}
}

// passingSide returns the side of t on which the work goes on, or -1. Where no error or bool shows it,
// it is the side that changes the state, or that does not return at once from a test of the version.
func (x *extractor) passingSide(t guard.Test, g Guard) int {
	graph := cfg.GraphOf(t.Func)
	block := graph.BlockOfBranch(t.Predicate)
	if t.Side >= 0 || block < 0 {
		return t.Side
	}
	var assigns, continues [2]bool
	for side, to := range t.Func.Blocks[block].Succs {
		assigns[side] = slices.ContainsFunc(x.stateChangesOf(t.Func), func(a ir.Assign) bool { return graph.Follows(to, a.Block) })
		continues[side] = len(t.Func.Blocks[to].Succs) > 0
	}
	switch comparesVersions := g.Literal == "" && heuristic.VersionColumn.Matches(g.Column); {
	case assigns[0] != assigns[1]:
		return ir.Btoi(assigns[1])
	case continues[0] != continues[1] && comparesVersions && t.Func.BoolResult < 0:
		return ir.Btoi(continues[1])
	}
	return -1
}

// assignedBefore returns the normalized fields of entities that may be assigned before the end of path.
func (x *extractor) assignedBefore(path []ir.Call) (fields []string) {
	seen := map[*ir.Func]bool{}
	var visit func(f *ir.Func, before *ir.Node)
	visit = func(f *ir.Func, before *ir.Node) {
		g := cfg.GraphOf(f)
		for _, a := range f.Assigns {
			if !a.Initializes && (before == nil || g.Follows(a.Block, g.BlockOf(before))) {
				fields = append(fields, normalize(a.Field))
			}
		}
		for n := range f.Calls() {
			for _, callee := range x.guards.Callees(f, n) {
				if !seen[callee] && (before == nil || g.Precedes(n, before)) {
					seen[callee] = true
					visit(callee, nil)
				}
			}
		}
	}
	for _, c := range path {
		visit(c.Func, c.Node)
	}
	return sorted(fields)
}

func hasSeveralFields(reads []valueflow.Read) bool {
	return slices.ContainsFunc(reads, func(r valueflow.Read) bool { return r.Field != reads[0].Field })
}
