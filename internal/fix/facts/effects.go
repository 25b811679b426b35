package facts

import (
	"go/ast"
	"go/token"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Effects is a set of operations that code may perform.
type Effects uint16

// The members of Effects.
const (
	ReadsStore Effects = 1 << iota
	WritesStore
	Transacts
	Publishes
	// CallsOut is a request to another service, such as an HTTP call or an email.
	CallsOut
	// Settles is an ack or a nack.
	Settles
	// Requeues is a nack after which the broker redelivers without delay.
	Requeues
	// Adds is a relative update, and Inserts adds a row without a conflict clause to a table that is
	// no log. Both are known to do harm when they are repeated.
	Adds
	Inserts
	// Changes is a write that selects existing rows.
	Changes
	// Claims is a write that succeeds only the first time, such as an insert that ignores duplicates.
	Claims
)

// Any reports whether e and other intersect.
func (e Effects) Any(other Effects) bool { return e&other != 0 }

// Callers describes the call chains that lead from handlers to a call.
type Callers struct {
	// Chains counts them, and redelivered those whose broker may deliver a message again.
	Chains, redelivered int
	// InLoops lists the calls on those chains that are in a loop other than the
	// handler's receive loop.
	InLoops []token.Position
	// Others reports whether code that handles no message reaches the call too.
	Others bool
}

// AtMostOnce reports whether there are handlers and none of them gets redeliveries.
func (c Callers) AtMostOnce() bool { return c.Chains > 0 && c.redelivered == 0 }

// EffectsOf returns what the calls in a node may do.
func EffectsOf(p *edit.Package, n ast.Node) Effects {
	return Of(p).Effects(p.Fset.Position(n.Pos()), p.Fset.Position(n.End()))
}

// CallersOf returns how handlers reach the call of the site.
func CallersOf(s *edit.Site) Callers {
	return Of(s.Package).Callers(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End()))
}

// ownEffects returns the kinds of the effects that the rules see at a call, without its callees.
// Unlike [Program.expand], it adds nothing for a key access or for the kind of a write.
func (p *Program) ownEffects(c ir.Call) (effects Effects) {
	if !c.Node.IsCall() {
		return 0
	}
	for _, e := range p.prog.Recovery.EffectsOf(c) {
		effects |= p.classify(c.Node, &e)
	}
	return effects
}
