package valueflow

import "github.com/deliverylint/deliverylint/internal/ir"

// Assignment is a column or field that gets a value.
type Assignment struct {
	Name string
	// From is what the value is made from; what the rest of a struct is made from is no
	// part of it.
	From ir.Sources
	// Consts are the constants that it may be, where it is nothing else.
	Consts []string
	// Func is the function and At the place of it that assigns a field of an entity,
	// nil where the write itself names the value.
	Func *ir.Func
	At   *ir.Assign
	// Fresh are the functions in which the value is made anew, in the first place the one
	// next to the write.
	Fresh []string
}
