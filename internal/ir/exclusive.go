package ir

// Match is a comparison of a value with a constant: where one holds, those of the
// same value with other constants don't.
type Match struct {
	// Key names the comparison, Others those that it rules out.
	Key    Key
	Others []Key
	// Side is the branch on which it holds.
	Side int
}
