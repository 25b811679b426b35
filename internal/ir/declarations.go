package ir

import "github.com/deliverylint/deliverylint/internal/know/catalog"

// A Declaration is a call or literal that gives or withholds a [catalog.Guarantee].
type Declaration struct {
	Guarantee string
	// Library is the first package of the [catalog.RankedOption].
	Library string
	// Name is that of the queue or consumer, or "" if it is not one constant.
	Name     string
	Strength catalog.Strength
	// IsDefault reports whether its function sets no option for it.
	IsDefault bool
	// IsLoose reports whether it is an option that may apply to any default of its library.
	IsLoose bool
	Pos     Position
}
