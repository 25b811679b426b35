package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file tells a loop that acknowledges one message again and again from a loop over a batch:
//
//	for range items { d.Ack(false) }
//	for _, d := range batch { d.Ack(false) }

// markAckInEachRound sets [ir.Details.AcksInEachRound] for n, the node of call.
func (b *funcBuilder) markAckInEachRound(n *ir.Node, call ssa.CallInstruction) {
	if n.Entry == nil || n.Entry.Kind != catalog.Ack {
		return
	}
	body := loopBody{funcIndex: b.funcIndex, heads: b.loops[call.Block()], seen: map[ssa.Value]bool{}}
	isInLoop := len(body.heads) > 0 || ssax.IsLoopBody(b.fn)
	if isInLoop && !body.changesOperandOf(call) {
		n.Edit().AcksInEachRound = true
	}
}

// A loopBody is the body of a loop, which is searched for the values that it changes.
// [defs.Slice] cannot do that: it also follows the stores outside the loop, and none through a parameter.
type loopBody struct {
	*funcIndex
	// heads are the first blocks of the loop and of those around it. If there are none, the whole
	// function is the body of a range over a function.
	heads []int
	seen  map[ssa.Value]bool
}

// contains reports whether instr is in the body of the loop.
func (body loopBody) contains(instr ssa.Instruction) bool {
	isOutside := func(head int) bool { return !slices.Contains(body.loops[instr.Block()], head) }
	return !slices.ContainsFunc(body.heads, isOutside)
}

// changesOperandOf reports whether an operand of instr may differ from one round to the next.
func (body loopBody) changesOperandOf(instr ssa.Instruction) bool {
	return slices.ContainsFunc(instr.Operands(nil), func(operand *ssa.Value) bool { return body.changes(*operand) })
}

// changes reports whether v, or what it points to, may differ from one round to the next.
// It disregards what callees store, so a variable that only next(&d) fills seems unchanged.
func (body loopBody) changes(v ssa.Value) bool {
	if body.seen[v] {
		return false // the first visit decides
	}
	body.seen[v] = true
	for instr := range ssax.AllInstrs(body.fn) {
		if body.contains(instr) && body.storesChange(instr, v) {
			return true
		}
	}
	if _, isParam := v.(*ssa.Parameter); isParam {
		return len(body.heads) == 0 // the parameters of a loop body are its items
	}
	instr, isComputed := v.(ssa.Instruction)
	if !isComputed || !body.contains(instr) {
		return false
	}
	switch v := v.(type) {
	case *ssa.Phi, *ssa.Call, *ssa.Next, *ssa.Select:
		return true
	case *ssa.UnOp:
		if v.Op == token.ARROW {
			return true
		}
	}
	return body.changesOperandOf(instr)
}

// storesChange reports whether instr stores something in place, an address or map, that may differ in each round.
func (body loopBody) storesChange(instr ssa.Instruction, place ssa.Value) bool {
	isPlace := func(v ssa.Value) bool { return isSameRead(v, place) }
	differs := func(stored ssa.Value) bool {
		buildsOnLastRound := defs.Find(stored, defs.AllEdges&^defs.Writers, isPlace) != nil
		return buildsOnLastRound || body.changes(stored)
	}
	switch instr := instr.(type) {
	case *ssa.MapUpdate: // queues[k] = queues[k][1:]
		return isPlace(instr.Map) && differs(instr.Value)
	case *ssa.Store:
		if isPlace(instr.Addr) { // b.next++
			return differs(instr.Val)
		}
		return baseOf(instr.Addr) == place && body.changes(instr.Val) // a part of it: input.Handle = m.Handle
	}
	return false
}
