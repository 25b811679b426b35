package ir

// Form is what a branch asks of the outcome of a call.
type Form byte

// The forms, with what holds where the answer is yes.
const (
	AsksError Form = 'e' // it returned no error
	AsksKind  Form = 'k' // it returned an error of a kind
	AsksThere Form = 'n' // it found something: a value, a row, a count
	AsksTruth Form = 'b' // it said yes
	AsksState Form = 's' // what it found is in some state
)

// Ask is a question that a branch asks of a call, or of the lookup in a map. It is
// a may: a condition asks whatever its value is computed from.
type Ask struct {
	Node int
	Form Form
	// Yes: the true branch is the one on which the answer is yes.
	Yes bool
}

// Side names the branch that is taken when what was asked for is there.
type Side byte

// The sides: Succs[0] or Succs[1] of the block, or either, since a comparison may
// mean both.
const (
	SideTrue Side = 1 + iota
	SideFalse
	SideEither
)

// Fork is what a branch depends on.
type Fork struct {
	From *Lineage
	// Found is the branch that is taken when something was there.
	Found Side
	// Looked: the answer is one of a look into a map, or of a call whose body was not
	// read. Of a call through an interface Call is one more than its node: what it runs
	// may be known.
	Looked bool
	Call   int
	// Ordered: it asks which of two times is later.
	Ordered bool
	// Topic: it asks for the topic of a delivery.
	Topic bool
	// Op is the operator of a comparison, Consts the constant compared with.
	Op     string
	Consts []string
	Pos    Position
}

// Match is a comparison of a value with a constant: where one holds, those of the
// same value with other constants don't.
type Match struct {
	// Key names the comparison, Others those that it rules out.
	Key    Key
	Others []Key
	// Side is the branch on which it holds.
	Side int
}

// TypeTest is a branch on the type of a parameter: its first side is taken by values of
// the type.
type TypeTest struct {
	Param int
	Type  string
}
