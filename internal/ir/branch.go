package ir

// A Predicate describes a branch condition. Lowering reduces the condition to one test
// of one value, and the fields relate that value to the rest of the function. Each is
// zero if there is no such relation.
type Predicate struct {
	// Cond is the error, bool or handle that the value is.
	Cond *Cond
	// CallTests lists the calls whose results it is computed from.
	CallTests []CallTest
	// Branch is the data that it depends on.
	Branch *Branch
	// Case relates it to other tests of the same value.
	Case *Case
	// RecordsFailure reports whether the branch on which Cond indicates an error
	// records the failure for later, for example by appending it to a slice.
	RecordsFailure bool
	// ContextDone reports whether the true side is the select case that receives from
	// ctx.Done().
	ContextDone bool
}

// TestKind is the property of a call's result that a branch tests.
type TestKind byte

// The kinds of test, with the property that each one checks.
const (
	TestsSuccess   TestKind = 'e' // the error is nil
	TestsErrorKind TestKind = 'k' // the error is of a particular kind
	TestsPresence  TestKind = 'n' // a value or row exists, or a count is non-zero
	TestsBool      TestKind = 'b' // the bool result is true
	TestsState     TestKind = 's' // the result is in a particular state
)

// CallTest records that a branch tests the result of a call or map lookup. A
// condition is taken to test every call that its value is computed from.
type CallTest struct {
	Node int
	Kind TestKind
	// OnTrue reports whether the tested property holds on the true branch.
	OnTrue bool
}

// Side identifies a successor of a conditional branch.
type Side byte

// SideTrue is Succs[0] and SideFalse is Succs[1]. SideEither means that the
// condition does not determine the side.
const (
	SideTrue Side = 1 + iota
	SideFalse
	SideEither
)

// Branch describes the data that a branch condition depends on.
type Branch struct {
	From *Lineage
	// Found is the side taken when the value that was looked up exists.
	Found Side
	// Opaque reports whether the condition comes from a map lookup or a call with no
	// visible body. For an interface call, which may be resolved later, Call is the
	// node ID plus one.
	Opaque bool
	Call   int
	// ComparesTimes reports whether the condition calls Time.Before or Time.After.
	ComparesTimes bool
	// Topic reports whether the condition compares the topic of a message.
	Topic bool
	// Op is the operator of a comparison, Consts the constant compared with.
	Op     string
	Consts []string
	Pos    Position
}

// A Case compares a value with a constant, or a parameter with a concrete type. When it
// holds, the other cases of the same value do not.
type Case struct {
	// Key identifies the case, and Others the cases that it excludes.
	Key    Key
	Others []Key
	// Side is the index of the successor on which the case holds.
	Side int
	// Type is set for a test of the type of parameter Param.
	Type  string
	Param int
}

// Contradicts reports whether the given side cannot be taken if c.Key has outcome o.
func (c *Cond) Contradicts(side int, o Outcome) bool {
	want := [2]Outcome{c.OnTrue, c.OnFalse}[side]
	return o != Unknown && want != Unknown && o != want
}
