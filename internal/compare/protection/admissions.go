package protection

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file records for which stored states and versions the steps of a handler take effect.
//
// It tries each value that the program stores in a column or compares it with, and one that stands for
// all the others. The evaluator says whether a step runs if an earlier query finds that value, and the
// formula of the statement says whether it then changes the row. So these three admit the same:
//
//	if o.Status != "open" { return nil }
//	UPDATE orders SET status = $2 WHERE id = $1 AND status = 'open'
//	UPDATE orders SET status = CASE WHEN status = 'open' THEN $2 ELSE status END WHERE id = $1

// An Admission says for which values of a column a step takes effect.
type Admission struct {
	Table, Column string
	// States has the answer for each state that the revision names, in order, and Other that for the rest.
	States []StateAnswer
	Other  sqltext.Match
	// IsOpen reports whether the message supplies the new state, so that the code need not name each one.
	IsOpen bool
	// Others lists the constants with which the guard compares other values, such as that new state.
	Others []string
	// Older and Same are the answers for a message of that age, if the column holds a version.
	Older, Same sqltext.Match
	IsVersion   bool
}

// A StateAnswer says whether a step takes effect for one state.
type StateAnswer struct {
	State string
	sqltext.Match
	// IsStored reports whether the program or its schema gives a row that state, and
	// IsTarget whether it is the only one that the step stores.
	IsStored, IsTarget bool
}

// unnamedState stands for the states that no test names.
const unnamedState = "\x00"

// A probe evaluates the code after one query for the values of one column.
type probe struct {
	query *occurrence
	// start is the level of the query's path at which the evaluation starts.
	start   int
	row     outcome.Row
	watched map[*ir.Func]bool
	results map[outcome.Row]outcome.Admission
}

// setAdmissions sets the admissions of the steps that a handler runs.
func (b *builder) setAdmissions() {
	watched := map[*ir.Func]bool{}
	var effects []*occurrence
	for _, o := range b.steps {
		if o.Handled && o.Role.isEffect() && o.Role != inbox && !o.Auxiliary {
			effects = append(effects, o)
			for _, c := range o.path {
				watched[c.Func] = true
			}
		}
	}
	probes := map[probeKey]*probe{}
	for _, write := range effects {
		for _, column := range b.guardedColumns(write) {
			b.addAdmissions(write, column, effects, b.probesBefore(write, column, probes, watched))
		}
	}
}

// guardedColumns returns the states and versions of the row that write changes, by which it may be guarded.
func (b *builder) guardedColumns(write *occurrence) (columns []string) {
	if write.effect == nil || write.Role == outbox || write.Verb == verbInsert && write.Conflict != sqltext.ConflictUpdate {
		return nil
	}
	add := func(name string) {
		isKnown := func(other string) bool { return normalize(other) == normalize(name) }
		if isStateOrVersion(name) && !slices.ContainsFunc(columns, isKnown) {
			columns = append(columns, heuristic.Unqualified(name))
		}
	}
	for _, k := range write.Conditions {
		add(k.Column)
	}
	for _, g := range write.Guards {
		add(g.Field)
	}
	for _, set := range store.AssignedColumns(write.effect, &paths.Chain{Path: write.data, Tracer: b.values}) {
		if !set.Unchanged && set.From&^ir.FromConst != ir.FromNondeterministic { // the time of the write guards nothing
			add(set.Name)
		}
	}
	if s := write.effect.Statement; s != nil {
		for _, c := range s.Updates() {
			if c.From == sqltext.FromExpr { // as with CASE and GREATEST
				add(c.Name)
			}
		}
	}
	return columns
}

type probeKey struct {
	query  *occurrence
	column string
}

// probesBefore returns a probe for each query by which the handler of write may read the column of its row.
func (b *builder) probesBefore(write *occurrence, column string, known map[probeKey]*probe, watched map[*ir.Func]bool) (probes []*probe) {
	for _, query := range b.steps {
		if query.Role != read || !query.Handled || !sameTable(query.Target, write.Target) || !b.leadsTo(query, write) {
			continue
		}
		key := probeKey{query, normalize(column)}
		if known[key] == nil {
			row := outcome.Row{Column: column}
			if s := query.effect.Statement; s != nil && !s.Star && !s.Partial {
				row.Width = len(s.Origins)
				row.Index = slices.IndexFunc(s.Origins, func(name string) bool { return normalize(name) == key.column })
			}
			known[key] = &probe{query, 0, row, watched, map[outcome.Row]outcome.Admission{}}
			b.chooseStart(known[key])
		}
		probes = append(probes, known[key])
	}
	return probes
}

// chooseStart lets p start in the function that has its query and the later writes of that row. If the
// callers pass constants to it, such as the states that it accepts, p starts in the handler instead,
// unless that is too much to evaluate.
func (b *builder) chooseStart(p *probe) {
	path, fork, handler := p.query.path, len(p.query.path)-1, 0
	for _, o := range b.steps {
		if level, _ := ir.CommonPrefix(path, o.path); o.Role.writes() && sameTable(o.Target, p.query.Target) && b.leadsTo(p.query, o) {
			fork = min(fork, level)
		}
	}
	for level, c := range path[:fork+1] {
		if b.IsHandler(c.Func) {
			handler = level
		}
	}
	for fork > handler && path[fork].Func.Parent != "" { // a closure shares the variables of its function
		fork = max(handler, slices.IndexFunc(path[:fork], func(c ir.Call) bool { return c.Func.Symbol == path[fork].Func.Parent }))
	}
	hasConstants, fixed := false, uint64(0)
	for i := ir.Btoi(path[fork].Func.Method); i < min(len(path[fork].Func.Params), 64); i++ {
		param := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: i}}}
		from := b.values.At(path[:fork+1], param)
		hasConstants = hasConstants || from.Has(ir.FromConst)
		if from == ir.FromConst && len(b.values.ConstsAt(path[:fork+1], param)) <= 1 {
			fixed |= 1 << i
		}
	}
	if p.start = handler; hasConstants && fork > handler {
		if result, ok := b.given(p, unnamedState, ageFor(p.row.Column)); !ok || result.IsComplete() {
			return
		}
		clear(p.results)
	}
	p.start, p.row.Fixed = fork, fixed
}

// ageFor returns the first age to try for a column, or 0 if it holds states.
func ageFor(column string) outcome.Age {
	if heuristic.StateColumn.Matches(column) {
		return 0
	}
	return outcome.Older
}

// leadsTo reports whether the handler of query may run next after it, for the same message.
func (b *builder) leadsTo(query, next *occurrence) bool {
	level, _ := ir.CommonPrefix(query.path, next.path)
	return level >= b.unitOf(query.path) && precedes(query, next)
}

// given returns what follows the query of p if its column has the given state or age.
func (b *builder) given(p *probe, state string, age outcome.Age) (_ outcome.Admission, ok bool) {
	row := p.row
	row.State, row.Age = state, age
	result, isKnown := p.results[row]
	if !isKnown {
		if b.rows++; row.Index < 0 || b.IR.Limits.Exceeds(limit.OutcomeRows, b.rows, b.flow.Entry) {
			return result, false
		}
		result = b.Outcomes.Given(p.query.path[p.start:], row, p.watched)
		p.results[row] = result
	}
	return result, true
}

// A guardedColumn is a column of the row that a write changes, with the queries that read it first.
type guardedColumn struct {
	*builder
	name   string
	probes []*probe
	// effects lists all effects of the handler.
	effects []*occurrence
	// age is Older for a version, and 0 for a state.
	age outcome.Age
}

// addAdmissions records what write admits of a column, and so do the other effects that follow a test of it.
func (b *builder) addAdmissions(write *occurrence, name string, effects []*occurrence, probes []*probe) {
	column := guardedColumn{builder: b, name: name, probes: probes, effects: effects, age: ageFor(name)}
	template := column.describe(write)
	for _, o := range effects {
		hasColumn := func(a Admission) bool { return a.isAbout(template) }
		isSibling := o.effect != nil && sameTable(o.Target, write.Target) // it has columns of its own
		followsTest := func(p *probe) bool { return column.isTestedBy(p) && b.leadsTo(p.query, o) }
		if o == write || !isSibling && o.addsUp() && !slices.ContainsFunc(o.Admissions, hasColumn) && slices.ContainsFunc(probes, followsTest) {
			o.Admissions = append(o.Admissions, column.admissionOf(o, o == write, template))
		}
	}
}

func (a Admission) isAbout(other Admission) bool {
	return normalize(a.Column) == normalize(other.Column) && sameTable(a.Table, other.Table)
}

// addsUp reports whether a second run of s for the same message has a further effect.
func (s *Step) addsUp() bool {
	return s.Increments || s.isEvent() || s.Role == work || s.Verb == verbInsert && s.Conflict == sqltext.ConflictNone
}

// isTestedBy reports whether the code examines what the query of p finds in the column.
func (c guardedColumn) isTestedBy(p *probe) bool {
	result, ok := c.given(p, unnamedState, c.age)
	return ok && result.IsTested
}

// describe returns an admission of the column that write changes, with its states but without any answers.
func (c guardedColumn) describe(write *occurrence) Admission {
	a := Admission{Table: write.Target, Column: c.name, IsVersion: c.age != 0}
	if a.IsVersion {
		return a
	}
	stored := c.storedValues().In(write.Target, c.name, func(string) bool { return true })
	if table := c.Store.TableOf(write.effect); table != nil {
		for name, def := range table.Defs {
			if normalize(name) == normalize(c.name) {
				stored = append(append(stored, def.Literal), def.Values...)
			}
		}
	}
	var targets, compared []string
	for _, set := range store.AssignedColumns(write.effect, &paths.Chain{Path: write.data, Tracer: c.values}) {
		if normalize(set.Name) == normalize(c.name) || set.Name == "" {
			a.IsOpen, targets = a.IsOpen || set.From.Has(ir.FromMessage), set.Consts
		}
	}
	a.IsOpen = a.IsOpen || c.inserted(write, c.name).Has(ir.FromMessage)
	note := func(o *occurrence) func(store.Comparison) sqltext.Match {
		return func(k store.Comparison) sqltext.Match {
			if normalize(k.Name) == normalize(c.name) {
				compared = append(compared, c.constantsOf(o, k)...)
			}
			return sqltext.MayPass
		}
	}
	store.Changes(write.effect, c.name, note(write))
	for _, p := range c.probes {
		store.Passes(p.query.effect, note(p.query))
		if result, ok := c.given(p, unnamedState, 0); ok {
			compared = append(compared, result.States...)
		}
	}
	stored = append(stored, targets...)
	for _, state := range sorted(slices.Concat(stored, compared)) {
		if outcome.CanAssume(state) && state != "null" {
			a.States = append(a.States, StateAnswer{State: state, IsStored: slices.Contains(stored, state), IsTarget: slices.Equal(targets, []string{state})})
		}
	}
	return a
}

// admissionOf returns a with the answers for o. changesRow reports whether o is a write of the column's row.
func (c guardedColumn) admissionOf(o *occurrence, changesRow bool, a Admission) Admission {
	answer := func(state string, age outcome.Age) sqltext.Match {
		match := c.runs(o, state, age)
		if changesRow {
			match = min(match, store.Changes(o.effect, c.name, c.comparer(o, state, age)))
		}
		if changesRow && match == sqltext.MayPass && c.writesRowBack(o, state, age) {
			return sqltext.Undecided
		}
		return match
	}
	if a.IsVersion {
		a.Older, a.Same = answer(unnamedState, outcome.Older), answer(unnamedState, outcome.Same)
		return a
	}
	a.States, a.Other = slices.Clone(a.States), answer(unnamedState, 0)
	for i, s := range a.States {
		a.States[i].Match, a.States[i].IsTarget = answer(s.State, 0), s.IsTarget && !o.addsUp()
	}
	for _, p := range c.probes {
		for _, result := range p.results {
			a.Others = sorted(slices.Concat(a.Others, result.Others))
		}
	}
	return a
}

// writesRowBack reports whether the write o stores what the handler has read, and no other effect follows
// that query, if the column has the given state or age:
//
//	if e.Version > room.Version { room.Name, room.Version = e.Name, e.Version }
//	save(room)
func (c guardedColumn) writesRowBack(o *occurrence, state string, age outcome.Age) bool {
	passesRow := func(p *probe) bool {
		if level, _ := ir.CommonPrefix(p.query.path, o.path); level < p.start || !c.leadsTo(p.query, o) || !c.isTestedBy(p) {
			return false
		}
		mayRunToo := func(other *occurrence) bool {
			return other != o && c.leadsTo(p.query, other) && c.runs(other, state, age) != sqltext.Fails
		}
		result, ok := c.given(p, c.representative(p, state), age)
		return ok && result.PassesRowUnchanged(o.path[p.start:]) && !slices.ContainsFunc(c.effects, mayRunToo)
	}
	if o.addsUp() || !slices.ContainsFunc(c.probes, passesRow) {
		return false
	}
	isNewValue := func(set valueflow.Assignment) bool {
		mayBeStored := set.MayKeep || set.Unchanged || set.At != nil && !set.At.Initializes
		return !mayBeStored && set.From&^ir.FromConst != ir.FromNondeterministic
	}
	sets := store.AssignedColumns(o.effect, &paths.Chain{Path: o.data, Tracer: c.values})
	return len(sets) > 0 && !slices.ContainsFunc(sets, isNewValue)
}

var matches = [...]sqltext.Match{outcome.Never: sqltext.Fails, outcome.Unknown: sqltext.Undecided, outcome.Sometimes: sqltext.MayPass, outcome.Always: sqltext.MayPass}

// runs returns whether the handler gets to o if the column has the given state or age.
func (c guardedColumn) runs(o *occurrence, state string, age outcome.Age) sqltext.Match {
	match, isTested := sqltext.MayPass, false
	for _, p := range c.probes {
		if !c.leadsTo(p.query, o) {
			continue
		}
		level, _ := ir.CommonPrefix(p.query.path, o.path)
		switch found := store.Passes(p.query.effect, c.comparer(p.query, state, age)); {
		case found == sqltext.Fails && c.needsRow(p.query, o):
			return sqltext.Fails
		case found != sqltext.MayPass && slices.Contains(p.query.comparedColumns(), normalize(c.name)): // the query is itself the test
			match = min(match, sqltext.Undecided)
		case c.isTestedBy(p):
			isTested = true
			if result, ok := c.given(p, c.representative(p, state), age); ok && level >= p.start {
				match = min(match, matches[result.Runs(o.path[p.start:])])
			} else {
				match = min(match, sqltext.Undecided)
			}
		}
	}
	if !isTested && slices.Contains(o.DependsOn, normalize(c.name)) { // the evaluator has lost the value on the way to its test
		return min(match, sqltext.Undecided)
	}
	return match
}

// representative returns a state that the code after the query of p cannot tell from the given one, to save an evaluation.
func (c guardedColumn) representative(p *probe, state string) string {
	unnamed, _ := c.given(p, unnamedState, c.age)
	if _, err := strconv.Atoi(state); err == nil || state == "true" || slices.Contains(unnamed.States, state) {
		return state
	}
	return unnamedState
}

// needsRow reports whether next runs only if query finds a row.
func (x *extractor) needsRow(query, next *occurrence) bool {
	return x.fateOf(query, outcome.NoRow, next) == skipped || query.effect.Statement == nil && x.fateOf(query, outcome.NotFound, next) == skipped
}

func (o *occurrence) comparedColumns() (columns []string) {
	for _, name := range store.FilterOf(o.effect).Names {
		columns = append(columns, normalize(name))
	}
	return columns
}

// constantsOf returns the constants that the operand of a comparison in o may be, or nil if it may be anything else.
func (x *extractor) constantsOf(o *occurrence, k store.Comparison) []string {
	switch {
	case k.From == sqltext.FromLiteral:
		return []string{k.Literal}
	case k.From == sqltext.FromParam && x.values.At(o.data, k.Value) == ir.FromConst:
		return x.values.ConstsAt(o.data, k.Value)
	}
	return nil
}

// comparer returns a function that says whether a row with the given state or age passes a comparison of o.
func (c guardedColumn) comparer(o *occurrence, state string, age outcome.Age) func(store.Comparison) sqltext.Match {
	return func(k store.Comparison) sqltext.Match {
		if normalize(k.Name) != normalize(c.name) {
			return sqltext.MayPass
		}
		from := c.values.At(o.data, k.Value)
		if k.From == sqltext.FromExcluded {
			from = c.inserted(o, k.Ref)
		}
		switch consts := c.constantsOf(o, k); {
		case k.From == sqltext.FromNull:
			return matchIf(k.Op != "is")
		case directionOf(k.Op) == equal && slices.ContainsFunc(c.values.ReadsAt(o.data, k.Value), c.isRead): // an optimistic lock expects what was just read
			return sqltext.MayPass
		case age != 0 && consts == nil:
			return compareVersion(k, from, age)
		case age != 0: // such as version = 0, for a row that has none yet
			return matchIf(directionOf(k.Op) == greater || directionOf(k.Op) == -equal)
		case consts != nil:
			return compareState(state, k.Op, consts)
		case k.Op == "<>" && from.IsOnlyMessage(): // some message has another state
			return sqltext.MayPass
		}
		return sqltext.Undecided
	}
}

func (c guardedColumn) isRead(r valueflow.Read) bool { return normalize(r.Field) == normalize(c.name) }

func matchIf(passes bool) sqltext.Match {
	if passes {
		return sqltext.MayPass
	}
	return sqltext.Fails
}

// compareVersion returns whether a stored version passes k, whose operand is that of a message with the given age.
func compareVersion(k store.Comparison, operand ir.Sources, age outcome.Age) sqltext.Match {
	switch {
	case k.Shifted, k.From != sqltext.FromParam && k.From != sqltext.FromExcluded, operand.Has(ir.FromNondeterministic):
		return sqltext.Undecided
	case k.Offset < 0: // version = $2 - 1
		return sqltext.Fails
	case age == outcome.Older:
		return matchIf(directionOf(k.Op) == greater || directionOf(k.Op) == -equal)
	case k.Op == "=": // the code may have subtracted one
		return sqltext.Undecided
	}
	return matchIf(k.Op == "<=" || k.Op == ">=")
}

// compareState returns whether a stored state passes a comparison with one of the constants, or with a list of them.
func compareState(state, op string, consts []string) sqltext.Match {
	isListed := slices.ContainsFunc(consts, func(c string) bool { return strings.EqualFold(c, state) })
	switch d := directionOf(op); {
	case isListed && len(consts) > 1 && (op == "=" || op == "<>"): // it is not known which of them the operand is
		return sqltext.Undecided
	case d == equal:
		return matchIf(isListed)
	case d == -equal:
		return matchIf(!isListed)
	}
	stored, errStored := strconv.Atoi(state)
	bound, errBound := strconv.Atoi(consts[0])
	if cmp.Or(errStored, errBound) != nil || len(consts) > 1 || !directionOf(op).orders() {
		return sqltext.Undecided
	}
	return matchIf(cmp.Compare(stored, bound)*int(directionOf(op)) > 0 || stored == bound && strings.HasSuffix(op, "="))
}
