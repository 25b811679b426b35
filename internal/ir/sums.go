package ir

// Sum is a value that is made from the old one of a field: something is added to
// it, taken off or appended. Stored again, it is not the same the second time.
type Sum struct {
	// Field is the field that the old value is read from.
	Field string
	// Base is what the struct with the field is made from, All the whole of it.
	Base, All *Lineage
	Pos       Position
}
