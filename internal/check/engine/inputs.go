package engine

import "github.com/deliverylint/deliverylint/internal/front/lower"

// A Unit is a type-checked package that [Build] analyzes.
type Unit = lower.Unit

// These functions tell the loader of which dependencies [Build] needs function bodies.
var (
	MayNeedBodies = lower.MayNeedBodies
	NeedsBodies   = lower.NeedsBodies
)
