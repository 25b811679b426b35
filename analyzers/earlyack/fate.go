package earlyack

import (
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file keeps the exported names of release 0.10. Package settlement gives the answer.

// A Fate is what becomes of a message after a failure.
type Fate uint8

// The fates.
const (
	// Undecided covers an acknowledgement, and all that is not shown to be one of the others.
	Undecided Fate = iota
	// Kept means that the sender still has its message, or its request.
	Kept
	// Discarded means that the broker is told to give up the message, and nothing appears to keep a copy.
	Discarded
)

// AfterFailure returns a function that gives the fate of the message if the last call of a path
// fails. The function is not safe for concurrent use.
func AfterFailure(prog *engine.Result) func(path []ir.Call) Fate {
	messages := settlement.NewEvaluator(prog.Program, prog.Recovery)
	return func(path []ir.Call) Fate {
		switch messages.AfterFailure(path) {
		case settlement.Redelivered:
			return Kept
		case settlement.Discarded:
			return Discarded
		}
		return Undecided
	}
}
