package outcome

import (
	"go/token"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file asks what runs if a query finds a given value in one column. That tells what a guard admits,
// whether it is an if, a switch, a helper or a table:
//
//	row.Scan(&status)                     // status is "paid"
//	if !slices.Contains(open, status) { return nil }
//	save(order)                           // never
//
// The assumed value is a constant with the tag told, so a branch that depends on it is either decided or
// leaves a doubt. All else that the query returns has the tag inRow. A field of such data gets the
// constant when code selects it by the name of the column.
//
// A stored version is a number, and the first unknown value that meets it in a comparison is taken for the
// version of the message. A time counts as a number too.

// A Row is an assumption about one column of the row that a query finds.
type Row struct {
	// Column names the column, and so a field that holds it.
	Column string
	// Index is its place among the Width results of the query. Width is 0 if they are not known.
	Index, Width int
	// State is its value, unless Age is set.
	State string
	Age   Age
	// Fixed has a bit for each parameter of the first function that its caller sets to a constant. Any
	// other is taken for a part of the message.
	Fixed uint64
}

// An Age relates the version of a message to the stored one.
type Age uint8

// The ages.
const (
	Older Age = iota + 1
	Same
)

// storedVersion is far from any constant with which code compares a version.
const storedVersion = 1 << 30

// A rowAssumption is the state of a run that assumes a [Row].
type rowAssumption struct {
	Row
	value *value
	// isTested reports whether the value has met a test, and states holds the constants in those tests.
	isTested bool
	states   map[string]bool
	// others holds the constants with which the code compares values that are not known.
	others map[string]bool
	// isChanged reports whether some path assigns a variable that holds a part of the row.
	isChanged bool
}

// An Admission says what runs for a [Row].
type Admission struct {
	result *Result
	// IsTested reports whether the code examines the column, and States lists the constants that it compares it with.
	IsTested bool
	States   []string
	// Others lists the constants that it compares other values with, such as the state in a message.
	Others []string
}

// Given evaluates the code after the query at the end of path, if that finds row. watched holds the functions
// that lead to the calls in question.
func (e *Evaluator) Given(path []ir.Call, row Row, watched map[*ir.Func]bool) Admission {
	if slices.ContainsFunc(path, lacksCode) {
		return Admission{result: tooLong}
	}
	noBaseline := new(run)
	r := e.newRun(Question{Path: path, Outcome: OneRow, Watched: watched}, OneRow, func() *run { return noBaseline })
	r.row = &rowAssumption{Row: row, value: withTold(row.constant()), states: map[string]bool{}, others: map[string]bool{}}
	r.execute(new(site))
	return Admission{&Result{run: r}, r.row.isTested, slices.Sorted(maps.Keys(r.row.states)), slices.Sorted(maps.Keys(r.row.others))}
}

// Runs returns Never if the last call of goal is certain not to follow, and Sometimes if it follows for
// some message. The goal starts in the same function as the path of the query.
func (a Admission) Runs(goal []ir.Call) Answer {
	r := a.result
	answer := r.least()
	for at := range r.visitedOn(goal) {
		level := at.levelIn(goal)
		for _, v := range r.run.visits[at] {
			switch isGoal := level == len(goal)-1; {
			case level < 0, !isGoal && !v.skipped:
			case !isGoal, r.run.lost, slices.ContainsFunc(v.choices, isTold):
				answer = max(answer, Unknown)
			default:
				return Sometimes
			}
		}
	}
	return answer
}

// PassesRowUnchanged reports whether no path assigns a part of the row, and the last call of goal always gets the
// same operands: the assumed value, and nothing that blends the row with the message.
func (a Admission) PassesRowUnchanged(goal []ir.Call) bool {
	if !a.IsComplete() || a.result.run.row.isChanged {
		return false
	}
	for at := range a.result.visitedOn(goal[len(goal)-1:]) {
		visits := a.result.run.visits[at]
		mayDiffer := func(v visit) bool { return v.tags&told == 0 || v.blendsRow || v.operands != visits[0].operands }
		if slices.ContainsFunc(visits, mayDiffer) {
			return false
		}
	}
	return true
}

// blendsRow reports whether an operand holds a part of the row only on some paths, or combines it with the message.
func (s *state) blendsRow(operands []*value) (found bool) {
	for _, operand := range operands {
		s.inspect(operand, func(v *value) {
			found = found || v.kind == symbol && v.tags&(inRow|told) != 0 && (v.joined || v.tags&ownItem != 0)
		})
	}
	return found
}

// IsComplete reports whether all paths were followed.
func (a Admission) IsComplete() bool { return a.result.IsComplete() }

// CanAssume reports whether [Row.State] may be the given constant. The zero value cannot carry a tag.
func CanAssume(state string) bool { return Row{State: state}.constant() != zero }

func (row Row) constant() *value {
	if n, err := strconv.ParseInt(row.State, 10, 64); err == nil {
		return numberOf(n)
	}
	switch {
	case row.Age != 0:
		return numberOf(storedVersion)
	case row.State == "true", row.State == "false":
		return boolOf(row.State == "true")
	}
	return textOf(row.State)
}

// tagInputs says of each parameter of fn, the first function, whether a test of it may go either way.
func (row *rowAssumption) tagInputs(fn *function, inputs []*value) {
	for i := ir.Btoi(fn.Method); i < len(fn.Params); i++ {
		if inputs[i].tags = ownItem; row.Fixed>>i&1 != 0 {
			inputs[i].tags = told
		}
	}
}

// withTold returns v as a part of the outcome. The zero value is shared, and stays as it is.
func withTold(v *value) *value {
	if v == zero {
		return v
	}
	tagged := *v
	tagged.tags |= told
	return &tagged
}

// isAssumed reports whether v is the assumed value, or a constant that was computed from it.
func isAssumed(v *value) bool { return v != nil && v.isConstant() && v.tags&told != 0 }

// fillRow stores the row through the arguments of c, which makes the query or reads its reply.
func (c *call) fillRow() {
	row, s := c.run.row, c.state
	to, data := (*value)(nil), inRow
	if c.method() == "Scan" && row.Width > 1 {
		to = c.variadicDestination(row.Index, row.Width)
	} else if row.Width == 1 {
		to = c.onlyDestination()
	}
	if last := c.args[len(c.args)-1]; to == nil && c.method() == "Scan" && last.kind == slice && last.sliceLength() != zero {
		data |= told // any of the destinations may get the column
	}
	for i, arg := range c.args {
		if arg.kind != symbol && arg.kind != closure && c.class(i) != code.Context {
			s.forget(arg, newSymbol(c.fresh(), data))
		}
	}
	if to != nil {
		s.store(to, row.value)
	}
}

// evaluateOnRow executes an instruction that selects or tests the assumed value. It returns nil for any other.
func (a *activation) evaluateOnRow(at int, s *state, x, y *value) *value {
	row, in := a.run.row, &a.instrs[at]
	switch in.Op {
	case code.Field:
		return row.field(x, in)
	case code.FieldAddr:
		return row.fieldAddress(s, at, x, in)
	case code.Load:
		if isAssumed(x) { // the column may be null, so its field is a pointer
			return x
		}
		return a.run.tableAt(s, a.function, in.Args[0])
	case code.Store:
		row.isChanged = row.isChanged || s.struck && s.load(x).tags&(inRow|told) != 0
	case code.Lookup:
		row.meet(y, s.load(x).keys...)
		return s.boundedLookup(x, y, in)
	case code.Binary:
		return row.binary(a.run.arena, token.Token(in.N), x, y)
	}
	return nil
}

// field returns the named field of whole, or nil if it is not one of the row.
func (row *rowAssumption) field(whole *value, in *code.Instr) *value {
	isColumn := catalog.SameName(in.Name, row.Column)
	switch {
	case in.Name == "": // one of several results
	case isAssumed(whole) && (isColumn || catalog.NullableValues.Has(in.Name)): // a sql.NullString, or a struct of one column
		return whole
	case isAssumed(whole) && in.Name == "Valid":
		return one
	case whole.kind == reply && whole.outcome == OneRow && !catalog.ReplyFields.Has(in.Name): // the library returns an entity
		if isColumn {
			return row.value
		}
		return newSymbol(whole.id.named(in.Name), inRow)
	case isColumn && whole.kind == symbol && whole.tags&(inRow|told) == inRow:
		return row.value
	}
	return nil
}

// fieldAddress is like field for the struct that p points to.
func (row *rowAssumption) fieldAddress(s *state, at int, p *value, in *code.Instr) *value {
	if p == zero || p.kind == detail {
		return nil
	}
	whole := s.load(p)
	if whole.kind == record && whole.indexOf(numberOf(in.N)) < 0 { // other fields have been assigned since
		whole = whole.rest
	}
	part := row.field(whole, in)
	switch {
	case part == nil:
		return nil
	case whole.kind != symbol: // it has no place for fields
		return s.alloc(s.fresh(at), part)
	}
	address := s.run.arena.address(p, numberOf(in.N))
	s.store(address, part)
	return address
}

// meet notes that v is compared with the candidates.
func (row *rowAssumption) meet(v *value, candidates ...*value) {
	if row == nil {
		return
	}
	met := row.others
	if isAssumed(v) {
		row.isTested, met = true, row.states
	} else if v.kind != symbol {
		return
	}
	for _, c := range candidates {
		switch {
		case isAssumed(c):
		case c.kind == text:
			met[c.name] = true
		case c.kind == number:
			met[strconv.FormatInt(c.integer(), 10)] = true
		}
	}
}

// binary returns x op y, or nil if neither operand is assumed.
func (row *rowAssumption) binary(a *arena, op token.Token, x, y *value) *value {
	if !isAssumed(x) && !isAssumed(y) {
		if op == token.EQL || op == token.NEQ {
			row.meet(x, y)
			row.meet(y, x)
		}
		return nil
	}
	if _, isComparison := compareBy(op, x, y); isComparison || op == token.SUB {
		row.meet(x, y)
		row.meet(y, x)
		x, y = row.asVersion(x), row.asVersion(y)
	}
	result := a.binary(op, x, y)
	isFree := func(v *value) bool { return v.kind == symbol && v.tags&(told|inRow|ownItem) == ownItem }
	switch {
	case result.kind != symbol:
		if _, isComparison := compareBy(op, x, y); !isComparison {
			return withTold(result)
		}
	case !isFree(x) && !isFree(y):
	case op == token.EQL:
		result.trait = mayBeFalse
	case op == token.NEQ:
		result.trait = mayBeTrue
	}
	return result
}

// asVersion returns the version of the message in place of v, if v is not known and is compared with the stored one.
func (row *rowAssumption) asVersion(v *value) *value {
	switch {
	case row.Age == 0, v.kind != symbol, v.tags&told != 0:
		return v
	case row.Age == Older: // by more than one, so that it matches neither the stored version nor a neighbor
		return numberOf(storedVersion - 2)
	}
	return numberOf(storedVersion)
}

// isFreeSide reports whether a message can make cond have the given value, whatever is stored.
func isFreeSide(cond *value, holds bool) bool {
	return holds && cond.trait == mayBeTrue || !holds && cond.trait == mayBeFalse
}

var timeComparisons = map[string]token.Token{"Before": token.LSS, "After": token.GTR, "Equal": token.EQL}

// timeMethod executes a method of time.Time if an operand is the stored version, and otherwise returns nil.
func (c *call) timeMethod() *value {
	row := c.run.row
	if row == nil || row.Age == 0 || !c.hasReceiver() || !slices.ContainsFunc(c.args, isAssumed) {
		return nil
	}
	method, operand := c.method(), c.args[len(c.args)-1]
	if op, ok := timeComparisons[method]; ok {
		return row.binary(c.run.arena, op, c.receiver(), operand)
	}
	switch {
	case method == "IsZero":
		return zero
	case method == "UTC", method == "Local", method == "In", strings.HasPrefix(method, "Unix"):
		return c.receiver()
	case method == "Sub", method == "Compare":
		if difference := row.binary(c.run.arena, token.SUB, c.receiver(), operand); difference.isInteger() {
			return withTold(numberOf(max(-1, min(difference.integer(), 1))))
		}
	}
	return nil
}

// getsRow reports whether an operand of c holds something that the query has returned.
func (c *call) getsRow() (found bool) {
	for _, operand := range c.operands() {
		c.state.inspect(operand, func(v *value) { found = found || v.tags&(told|inRow) != 0 || v.kind == reply })
	}
	return found
}

// afterSkippedCall returns the tags of what c yields from operands with the tags t, if its code is not evaluated.
func (c *call) afterSkippedCall(t tags) tags {
	isLibrary := c.in.Name != "" && len(c.run.calls.PossibleCallees(c.Func, c.node)) == 0
	if t&inRow != 0 && !isLibrary { // the callee may test the column
		t |= told
	}
	return t &^ inRow
}

// tableAt returns the initial value of the variable whose address is the given operand, or nil unless
// that is a literal of constants. Other code is taken not to change it.
func (r *run) tableAt(s *state, fn *function, operand int) *value {
	global := &fn.instrs[operand]
	if global.Op != code.Global || len(global.Args) == 0 || s.stored(hash(0).named(global.Name)) != nil {
		return nil
	}
	var build func(at int) *value
	build = func(at int) *value {
		in := &fn.instrs[at]
		contents, name := value{kind: table, rest: zero}, hash(0).named(global.Name).at(at-global.Args[0])
		for i, part := range in.Args {
			if in.Op == code.MapLiteral && i%2 == 0 {
				contents.keys = append(contents.keys, build(part))
			} else {
				contents.elems = append(contents.elems, build(part))
			}
		}
		switch in.Op {
		case code.MapLiteral:
			return s.alloc(name, newValue(contents))
		case code.ListLiteral:
			return s.sliceOf(s.alloc(name, tuple(contents.elems...)), zero, numberOf(len(contents.elems)), true)
		}
		return constantOf(*in)
	}
	return build(global.Args[0])
}

// boundedLookup returns m[key] for a key that is not known, if m is known to hold only numbers or flags.
// Their bounds show that no state outranks the last one. It returns nil for any other lookup.
func (s *state) boundedLookup(m, key *value, in *code.Instr) *value {
	contents := s.load(m)
	if contents.kind != table || contents.rest != zero || key.kind != symbol {
		return nil
	}
	v := derive(contents.id, key)
	v.lo, v.hi = 0, 0
	for _, elem := range contents.elems {
		if !elem.isInteger() {
			return nil
		}
		v.lo, v.hi = min(v.lo, elem.integer()), max(v.hi, elem.integer())
	}
	switch {
	case v.lo == v.hi:
		return nil
	case len(in.Results) == 2:
		return tuple(v, derive(1, v))
	}
	return v
}
