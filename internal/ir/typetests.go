package ir

// TypeTest is a branch on the type of a parameter: its first side is taken by values of
// the type.
type TypeTest struct {
	Param int
	Type  string
}
