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
