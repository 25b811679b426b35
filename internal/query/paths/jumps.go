package paths

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file follows a path out of the body of a range over a function; see [ir.Jump]. No path here
// both saves and publishes:
//
//	for o := range orders.All() {
//		if o.Draft { return save(o) }
//	}
//	return publish(report)
//
// The frames of the iterator lie between the body and the loop's function. So a state carries the
// jump and the captured variables of the body through them, as outcomes whose keys outlive a return:
//
//  1. leaveBody adds them when the body returns.
//  2. carryJumps passes them from each callee to its caller.
//  3. resumeAfterLoop assigns the variables once the iterator has returned.
//  4. assumeJump lets the path take only the branch for its jump.
//
// A state may carry the jumps of several bodies, since an iterator may range over another one.

// A bodyID identifies a loop body within one walker.
type bodyID int

// resumed stands for the body whose iterator has just returned, between steps 3 and 4.
const resumed bodyID = 0

// keysPerBody divides the index of a carried key into a bodyID, and the number of a jump or variable.
const keysPerBody = 1 << 16

func (body bodyID) jumpKey(j ir.Jump) ir.Key {
	return ir.Key{Kind: ir.KeyJump, Index: int(body)*keysPerBody + int(j)}
}

func (body bodyID) variableKey(index int, isBool bool) ir.Key {
	return ir.Key{Kind: ir.KeyCarried, Index: int(body)*keysPerBody + index, Bool: isBool}
}

// isCarried reports whether k is the key of a jump or variable of a loop body.
func isCarried(k ir.Key) bool { return k.Kind == ir.KeyJump || k.Kind == ir.KeyCarried }

// bodyOf returns the body to which the carried key k belongs.
func bodyOf(k ir.Key) bodyID { return bodyID(k.Index / keysPerBody) }

// jumpOf returns the jump that s carries for body, or [ir.NoJump].
func (s *State) jumpOf(body bodyID) ir.Jump {
	for _, o := range s.outcomes {
		if k := o.key(); k.Kind == ir.KeyJump && bodyOf(k) == body {
			return ir.Jump(k.Index % keysPerBody)
		}
	}
	return ir.NoJump
}

// forgetBody drops all that s carries for body.
func (s *State) forgetBody(body bodyID) {
	s.outcomes.keep(func(k ir.Key) bool { return !isCarried(k) || bodyOf(k) != body })
}

// leaveBody records that the loop body of act returns at ret.
func (s *State) leaveBody(act *activation, ret *ir.Node) {
	body := act.record.body
	s.setOutcome(body.jumpKey(ret.Jump()), ir.Yes)
	for i := range act.f.Free {
		for _, isBool := range []bool{false, true} {
			captured := ir.Key{Kind: ir.KeyFree, Index: i, Bool: isBool}
			s.setOutcome(body.variableKey(i, isBool), s.outcomeOf(captured))
		}
	}
}

// carryJumps copies what a callee carries at its exit. That replaces an earlier round of the same body.
func (s *State) carryJumps(exit outcomes) {
	for _, o := range exit {
		if o.kind == ir.KeyJump {
			s.forgetBody(bodyOf(o.key()))
		}
	}
	for _, o := range exit {
		if isCarried(o.key()) {
			s.setOutcome(o.key(), o.out)
		}
	}
}

// resumeAfterLoop updates the states after the call n, if that runs an iterator with the body of a loop.
func (w *Walker) resumeAfterLoop(n *ir.Node, states []*State) {
	if n.Callback().Until != catalog.UntilRefused { // the cheapest test
		return
	}
	for _, task := range n.Tasks() {
		f := w.Prog.IR.Funcs[task.Name]
		if f == nil || !f.LoopBody {
			continue
		}
		if !w.isVisited(f) { // the walk does not get into the body, so it may have made any jump
			continue
		}
		for _, s := range states {
			s.resume(w.recordOf(f).body, task.Of)
		}
	}
}

// resume takes over what s carries for a body that captures the given variables.
func (s *State) resume(body bodyID, captured []*ir.Value) {
	jump := s.jumpOf(body)
	if jump == ir.NoJump { // the iterator has yielded nothing
		s.setOutcome(resumed.jumpKey(ir.NextRound), ir.Yes)
		return
	}
	for i, v := range captured {
		for _, isBool := range []bool{false, true} {
			s.setOutcome(v.VariableKey(isBool), s.outcomeOf(body.variableKey(i, isBool)))
		}
	}
	s.forgetBody(body)
	s.setOutcome(resumed.jumpKey(jump), ir.Yes)
}

// assumeJump reports whether s may take the given side of a test for a jump. Side 0 is for a body that
// has made the tested jump. Once a test matches, s no longer carries the jump.
func (s *State) assumeJump(tested ir.Jump, side int) bool {
	switch s.jumpOf(resumed) {
	case ir.NoJump: // it is not known
		return true
	case tested:
		s.forgetBody(resumed)
		return side == 0
	}
	return side == 1
}
