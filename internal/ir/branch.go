package ir

import "slices"

// A Predicate is a branch condition in normal form: one test of one value, its subject.
// Sides are numbered like the successors of a block. The methods accept nil, which tests
// nothing.
type Predicate struct {
	// Kind is the tested property, and OnTrue reports whether it holds on side 0.
	Kind   TestKind
	OnTrue bool
	// Op and Consts are the operator and the constant of a comparison of data, other than
	// a test for its presence.
	Op     string
	Consts []string
	// Order is the inequality that holds on side 0, or nil.
	Order *Order
	// TestsSign reports whether it only asks if a variable is negative, which no version or count is.
	TestsSign bool

	// Key is the subject if that is an error or bool, and Handle if it is a handle.
	Key    Key
	Handle *Value
	// Wired is the state of the subject if that is a field to which the analyzed code gives one
	// bool, only nil or never nil. Field is then its name.
	Wired Outcome
	Field string
	// Calls lists the calls whose results the subject is computed from.
	Calls []CallTest
	// From is the data that the subject depends on, or nil. Pos is set along with it.
	From *Lineage
	Pos  Position
	// Opaque reports whether the subject comes from a map lookup or a call with no
	// visible body. For an interface call, which may be resolved later, Call is the
	// node ID plus one.
	Call   int
	Opaque bool
	// LookupKey is the first key by which the subject is looked up in nested maps, or nil. It is
	// untraced if that key combines several values.
	LookupKey *Lineage
	// ComparesTimes reports whether the subject is a call of Time.Before or Time.After,
	// and Topic whether it is the topic of a message.
	ComparesTimes, Topic bool

	// Found is the side taken when the data that was looked up exists.
	Found Side
	// OfEntity reports whether a pointer to a whole entity is compared with nil.
	OfEntity bool
	// Selects lists the constants between which a test of an error chooses for a variable.
	Selects []string

	// Case identifies a comparison with a constant or a concrete type. It holds on CaseSide,
	// where the other cases of the subject, Excludes, do not. If the subject is parameter
	// Param, Equals is that constant or type.
	Case            Key
	Excludes        []Key
	CaseSide, Param int
	Equals          *Argument

	// Jump is set if the branch follows a range over a function. Side 0 is taken if its body has ended that way.
	Jump Jump
}

// An Order is an inequality between two variables, such as a < b, b >= a or a.Before(b).
type Order struct {
	Less, Greater *Lineage
	// Strict reports whether it excludes equal values.
	Strict bool
}

// HoldsIf returns o for true and its negation for false. It accepts nil.
func (o *Order) HoldsIf(same bool) *Order {
	if o == nil || same {
		return o
	}
	return &Order{Less: o.Greater, Greater: o.Less, Strict: !o.Strict}
}

// Is reports whether p tests one of the given properties.
func (p *Predicate) Is(kinds ...TestKind) bool { return p != nil && slices.Contains(kinds, p.Kind) }

// TestsError reports whether the subject is a tracked error.
func (p *Predicate) TestsError() bool { return p != nil && p.Key.IsTracked() && !p.Key.Bool }

// TestsErrorOf reports whether the subject is the error that n returns.
func (p *Predicate) TestsErrorOf(n *Node) bool {
	return p != nil && p.Key == n.ErrKey()
}

// Outcome returns the state of p.Key or p.Handle on a side. A handle is Yes if it is present.
func (p *Predicate) Outcome(side int) Outcome {
	if p == nil || !p.Key.IsTracked() && p.Handle == nil {
		return Unknown
	}
	switch holds := p.OnTrue == (side == 0); {
	case holds != (p.Kind == TestsSuccess):
		return Yes
	case p.Is(TestsErrorKind, TestsErrorCode, TestsErrorText, TestsNextError):
		return Unknown // there may be another error
	}
	return No
}

// SideWith returns the side on which the subject has the outcome Yes or No, or -1.
func (p *Predicate) SideWith(o Outcome) int {
	return slices.Index([]Outcome{p.Outcome(0), p.Outcome(1)}, o)
}

// Contradicts reports whether a side cannot be taken if the subject has outcome o.
func (p *Predicate) Contradicts(side int, o Outcome) bool {
	return o != Unknown && p.Outcome(side) != Unknown && o != p.Outcome(side)
}

// SideFor returns the side that is taken for the given parameters, or -1 if they do not decide.
func (p *Predicate) SideFor(params []Argument) int {
	if p == nil || p.Equals == nil || p.Param >= len(params) {
		return -1
	}
	if arg := params[p.Param]; arg != (Argument{}) && arg.IsConst == p.Equals.IsConst {
		return p.CaseSide ^ Btoi(arg != *p.Equals)
	}
	return -1
}

// DataTest returns b.If if it depends on data, or nil.
func (b *Block) DataTest() *Predicate {
	if b.If == nil || b.If.From == nil {
		return nil
	}
	return b.If
}

// CallTests returns the calls whose results b.If tests.
func (b *Block) CallTests() []CallTest {
	if b.If == nil {
		return nil
	}
	return b.If.Calls
}

// TestKind is the property of a value that a branch tests.
type TestKind byte

// The kinds of test, with the property that each one checks.
const (
	TestsSuccess   TestKind = 'e' // the error is nil
	TestsErrorKind TestKind = 'k' // the error is of a particular kind
	TestsPresence  TestKind = 'n' // a value or row exists, or a count is non-zero
	TestsBool      TestKind = 'b' // the bool result is true
	TestsState     TestKind = 's' // the result is in a particular state

	// These do not occur in a CallTest.
	TestsErrorCode   TestKind = 'c' // the code or message of the error equals a constant
	TestsErrorText   TestKind = 't' // the message of the error contains a text
	TestsNextError   TestKind = 'l' // a loop over errors has another element
	TestsContextDone TestKind = 'd' // a select has received from ctx.Done()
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
