package protection

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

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
//
// In a large program, one test may depend on thousands of stored values, and few of them concern a
// given step. So a set lists candidates, and only those that protect some step are described.
type guardSet struct {
	tests             []*pathTest
	candidates        []candidate
	branches, deepest int
	// tested returns its part of Step.DependsOn.
	tested func() []string
}

// A pathTest is a test in the last function of path.
type pathTest struct {
	guard.Test
	path []ir.Call
	// reads holds the stored values on which each operand depends, once they have been asked for.
	reads map[*ir.Lineage][]*valueflow.Read
	// below holds the tests of the helper whose answer it tests, likewise.
	below []*pathTest
}

// newPathTest returns t, which is made in or below the last function of path.
func newPathTest(t guard.Test, path []ir.Call) *pathTest {
	return &pathTest{Test: t, path: t.PathFrom(path), reads: map[*ir.Lineage][]*valueflow.Read{}}
}

// A candidate is a stored value of a test that may be a guard.
type candidate struct {
	test    *pathTest
	read    *valueflow.Read
	subject *guardSubject
	guard   *Guard // set on first use
}

// A guardSubject is a column or row that a guard may test. It remembers whether it protects the last step that has asked.
type guardSubject struct {
	table, column, field string
	askedBy              *occurrence
	askedIn              *builder // the next builder reuses the occurrence
	protects             bool
}

// A storedValue holds what guards need to know of a read.
type storedValue struct {
	row, column guardSubject
	// name is that of the value in Step.DependsOn.
	name                      string
	isStateOrVersion, inInbox bool
}

func (x *extractor) storedValueOf(r *valueflow.Read) *storedValue {
	v := x.guardedValues[r]
	if v == nil {
		table, column := cmp.Or(r.Table, r.Entity), normalize(r.Field)
		v = &storedValue{
			row: guardSubject{table: table}, column: guardSubject{table: table, column: column, field: r.Field},
			name: normalize(cmp.Or(r.Field, table)), isStateOrVersion: isStateOrVersion(column), inInbox: x.isInbox(table),
		}
		x.guardedValues[r] = v
	}
	return v
}

// readsOf returns the stored values on which an operand of t depends.
func (x *extractor) readsOf(t *pathTest, operand *ir.Lineage) []*valueflow.Read {
	reads, isKnown := t.reads[operand]
	if !isKnown {
		reads = x.tests.CanonicalReadsAt(t.path, operand)
		t.reads[operand] = reads
	}
	return reads
}

// setGuards sets the guards of each write.
func (b *builder) setGuards() {
	sets := levelCache[*guardSet]{compute: b.guardsAt}
	for _, o := range b.steps {
		if !o.Role.writes() && o.Role != work && !(o.Role == publish && o.Handled) { // an edit elsewhere may give a write another role
			continue
		}
		seen := map[Guard]bool{}
		for _, set := range sets.along(o.path) {
			o.Branches += set.branches
			o.Deepest += set.deepest
			if o.Handled { // only admissions need them
				o.DependsOn = append(o.DependsOn, set.tested()...)
			}
			for i := range set.candidates {
				c := &set.candidates[i]
				if !b.protects(c.subject, o) {
					continue
				}
				if g := b.guardOf(c); !seen[g] {
					o.Guards, seen[g] = append(o.Guards, g), true
				}
			}
		}
		o.DependsOn = sorted(o.DependsOn)
		if slices.ContainsFunc(o.Guards, func(g Guard) bool { return g.Requires.orders() }) {
			o.Assigned = b.assignedBefore(o.path)
		}
	}
}

// protects reports whether a test of s may keep a duplicate or late message from o.
func (b *builder) protects(s *guardSubject, o *occurrence) bool {
	if s.askedBy == o && s.askedIn == b {
		return s.protects
	}
	s.askedBy, s.askedIn = o, b
	switch {
	case s.column == "" && b.isInbox(s.table):
		s.protects = true
	case s.column == "": // a lookup before an insert
		s.protects = o.Handled && o.Verb == verbInsert && s.table != "" && sameTable(s.table, o.Target)
	default:
		s.protects = sameTable(s.table, o.Target) || (s.table == "" || o.Table == "") && o.sets(s.column)
	}
	return s.protects
}

// guardsAt returns the tests in the last function of path.
func (x *extractor) guardsAt(path []ir.Call) *guardSet {
	set := &guardSet{}
	for _, test := range memo.Get(&x.tested, last(path), x.testsBefore) {
		t := newPathTest(test, path)
		set.branches += ir.Btoi(!x.testsOnlyMessage(t.path, test))
		set.deepest += ir.Btoi(len(t.Via) == limit.GuardHelpers.Max())
		set.tests, set.candidates = append(set.tests, t), x.appendCandidates(set.candidates, t)
	}
	set.tested = sync.OnceValue(func() []string { return x.namesTestedBy(set.tests) })
	return set
}

// namesTestedBy returns the names of the stored values on which the tests depend.
func (x *extractor) namesTestedBy(tests []*pathTest) []string {
	names := map[string]bool{}
	for _, t := range tests {
		if t.From != nil && t.Kind != ir.TestsSuccess {
			for _, r := range x.readsOf(t, t.From) {
				names[x.storedValueOf(r).name] = true
			}
		}
	}
	return slices.Collect(maps.Keys(names))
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

// appendCandidates adds a candidate for each stored value by which t may recognize a duplicate or late message.
func (x *extractor) appendCandidates(list []candidate, t *pathTest) []candidate {
	if t.From == nil || t.Kind == ir.TestsSuccess && (t.Side < 0 || t.Outcome(t.Side) != ir.Yes) {
		return list
	}
	reads := x.readsOf(t, t.From)
	testsRow := t.TestsError() || t.Kind == ir.TestsPresence && hasSeveralFields(reads)
	comparesWithMessage := t.ComparesTimes && x.values.At(t.path, t.From).Has(ir.FromMessage)
	for _, r := range reads {
		v := x.storedValueOf(r)
		subject := &v.row
		switch {
		case r.Statement != nil && r.Statement.Writes: // the outcome of a write is among its sequels
			continue
		case testsRow:
		case v.isStateOrVersion, comparesWithMessage:
			subject = &v.column
		case v.column.column != "" && !v.inInbox:
			continue
		}
		list = append(list, candidate{test: t, read: r, subject: subject})
	}
	return list
}

// guardOf describes c.
func (x *extractor) guardOf(c *candidate) Guard {
	if c.guard != nil {
		return *c.guard
	}
	t, s := c.test, c.subject
	g := Guard{Table: s.table, Column: s.column, Field: s.field, At: x.place(t.Func, t.Pos), Delegated: x.guards.Delegates(t.Test)}
	x.describeTest(&g, t, c.read)
	switch side := x.passingSide(t.Test, g); {
	case side < 0, g.Column != "" && !x.singlesOut(t, c.read):
		g.Requires = 0
	case t.TestsError() && t.Outcome(side) == ir.Yes: // the lookup must have failed
		g.Requires = -equal
	case side == 1 && g.Requires != listed:
		g.Requires = -g.Requires
	}
	c.guard = &g
	return g
}

// singlesOut reports whether t or its helper is about the column of r. The answer of a helper that
// is given a whole row seems to depend on all its columns.
func (x *extractor) singlesOut(t *pathTest, r *valueflow.Read) bool {
	isOther := func(other *valueflow.Read) bool {
		return other.Field != r.Field && other.KnownTable().IsLikelyOrBothUnknown(r.KnownTable())
	}
	testsOnlyColumn := func(t *pathTest) bool {
		if t.From == nil {
			return false
		}
		reads := x.readsOf(t, t.From)
		return slices.Contains(reads, r) && !slices.ContainsFunc(reads, isOther)
	}
	if t.Order != nil || testsOnlyColumn(t) {
		return true
	}
	if t.below == nil {
		for _, inner := range x.guards.TestsBelow(ir.Call{Func: t.Func, Node: t.Func.CallOf(t.Key)}) {
			t.below = append(t.below, newPathTest(inner, t.path))
		}
	}
	return slices.ContainsFunc(t.below, testsOnlyColumn)
}

// describeTest sets what side 0 of t requires of the stored value r.
func (x *extractor) describeTest(g *Guard, t *pathTest, r *valueflow.Read) {
	isIn := func(o *ir.Lineage) bool { return slices.Contains(x.readsOf(t, o), r) }
	g.Literal = strings.Join(t.Consts, ",")
	switch {
	case t.Order != nil:
		g.Requires = greater * direction(ir.Btoi(isIn(t.Order.Greater))-ir.Btoi(isIn(t.Order.Less)))
		g.Operand = x.values.At(t.path, t.Order.HoldsIf(g.Requires < 0).Greater)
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

func hasSeveralFields(reads []*valueflow.Read) bool {
	return slices.ContainsFunc(reads, func(r *valueflow.Read) bool { return r.Field != reads[0].Field })
}
