package ir

// Kept is a value that a function stores in a field or variable.
type Kept struct {
	Func  string
	Value *Value
}
