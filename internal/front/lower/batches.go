package lower

import (
	"go/constant"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file follows an item of a batch, for which a call has failed, into the next loop over
// that batch. The loops communicate through notes: local maps and slices with an entry per item.
//
//	for id, m := range batch { if save(m) != nil { retry[id] = true } }
//	for id, m := range batch { if retry[id] { m.Nack() } else { m.Ack() } }

// A batchLoop visits each item of a map or slice.
type batchLoop struct {
	head *ssa.BasicBlock
	// cursor is the index into a slice, or the ok result of a map iterator.
	batch, cursor ssa.Value
}

// A failedItem is the item for which call has returned an error in the first of two loops.
type failedItem struct {
	*branchBuilder
	call          *ssa.Call
	first, second batchLoop
	// rest holds the blocks of the iteration that may run after the failure.
	rest []*ssa.BasicBlock
}

// failedItemRoute computes Details.FailedItem.
func (b *branchBuilder) failedItemRoute(call *ssa.Call) *ir.ItemRoute {
	loops := b.loops[call.Block()]
	if len(loops) == 0 {
		return nil
	}
	item := failedItem{branchBuilder: b, call: call, first: b.batchLoopAt(b.fn.Blocks[loops[len(loops)-1]])}
	if item.second = b.nextLoopOver(item.first); item.second.head == nil {
		return nil
	}
	item.rest = slices.Collect(cfg.Reachable(item.next, call.Block()))
	if slices.ContainsFunc(item.rest, item.handsOver) {
		return nil
	}
	route := &ir.ItemRoute{Loop: item.second.head.Index}
	for _, block := range b.fn.Blocks {
		if side := item.sideAt(block); side >= 0 {
			route.Jumps = append(route.Jumps, ir.Jump{From: block.Index, To: block.Succs[side].Index})
		}
	}
	return route
}

// conditionOf returns the condition that ends block, if there is one.
func conditionOf(block *ssa.BasicBlock) (p predicate, ok bool) {
	if cond := ssax.Cond(block); cond != nil && len(block.Succs) == 2 {
		return parsePredicate(cond), true
	}
	return predicate{}, false
}

// batchLoopAt returns the loop with the given head, or a zero batchLoop if it is of another kind.
func (ix *funcIndex) batchLoopAt(head *ssa.BasicBlock) batchLoop {
	p, ok := conditionOf(head)
	if !ok || loopOperand(p) == nil || !slices.Contains(ix.loops[head.Succs[0]], head.Index) {
		return batchLoop{}
	}
	return batchLoop{head, loopOperand(p), p.x}
}

// nextLoopOver returns the first loop after l that visits the same batch, or a zero batchLoop.
func (b *branchBuilder) nextLoopOver(l batchLoop) batchLoop {
	if l.head == nil {
		return batchLoop{}
	}
	for _, head := range b.fn.Blocks[l.head.Index+1:] {
		if !slices.Equal(b.loops[head], append(b.loopsAround(l), head.Index)) || !l.head.Dominates(head) {
			continue
		}
		if next := b.batchLoopAt(head); next.head != nil && b.isSameValue(l.batch, next.batch) {
			return next
		}
	}
	return batchLoop{}
}

func (ix *funcIndex) loopsAround(l batchLoop) []int {
	loops := ix.loops[l.head]
	return slices.Clip(loops[:len(loops)-1])
}

func (ix *funcIndex) inLoop(block *ssa.BasicBlock, l batchLoop) bool {
	return slices.Contains(ix.loops[block], l.head.Index)
}

func (b *branchBuilder) isSameValue(x, y ssa.Value) bool {
	return x == y || b.stableName(x) != "" && b.stableName(x) == b.stableName(y)
}

// itemPath describes how v is selected from the current item of l, as in "item.ID" or "key".
// It returns "" if v is anything else.
func (b *branchBuilder) itemPath(l batchLoop, v ssa.Value) string {
	return defs.Selection(v, func(root ssa.Value) string {
		if root == l.cursor {
			return "key"
		}
		switch x := root.(type) {
		case *ssa.Extract:
			if ok, isMap := l.cursor.(*ssa.Extract); isMap && ok.Tuple == x.Tuple {
				return [...]string{1: "key", 2: "item"}[x.Index]
			}
		case *ssa.IndexAddr:
			if x.Index == l.cursor && b.isSameValue(x.X, l.batch) {
				return "item"
			}
		}
		return ""
	})
}

// next returns the blocks of the first loop's iteration that may follow block after the failure.
func (item failedItem) next(block *ssa.BasicBlock) []*ssa.BasicBlock {
	succs := block.Succs
	if side := item.failureSide(block); side >= 0 {
		succs = succs[side : side+1]
	}
	return slices.DeleteFunc(slices.Clone(succs), func(to *ssa.BasicBlock) bool { return to == item.first.head || !item.inLoop(to, item.first) })
}

// failureSide returns the side that block takes if it tests the error of the call, or -1.
func (item failedItem) failureSide(block *ssa.BasicBlock) int {
	if p, ok := conditionOf(block); ok && p.kind == ir.TestsSuccess && item.isError(p.x) {
		return ir.Btoi(p.onTrue)
	}
	return -1
}

func (item failedItem) isError(v ssa.Value) bool {
	return item.outcomes.key(v) == ir.Key{Kind: ir.KeyCall, Index: item.nodeID(item.call)}
}

// handsOver reports whether block may take the item out of the batch, or record its failure
// where other functions can act on it.
func (item failedItem) handsOver(block *ssa.BasicBlock) bool {
	instrs := block.Instrs[slices.Index(block.Instrs, ssa.Instruction(item.call))+1:]
	return slices.ContainsFunc(instrs, func(instr ssa.Instruction) bool {
		switch i := instr.(type) {
		case *ssa.MapUpdate:
			return addsElement(i) && !item.isNotes(i.Map)
		case *ssa.Store:
			element, ok := i.Addr.(*ssa.IndexAddr)
			return !ok || allocOf(element.X) == nil && !item.isNotes(element.X) // the former holds variadic arguments
		case *ssa.Call:
			return ssax.BuiltinName(&i.Call) == "delete" || addsElement(i) && errorEscapes(i)
		}
		return false
	})
}

// isNotes reports whether v is a map or slice that is made for this batch, and that its
// function only indexes and measures.
func (item failedItem) isNotes(v ssa.Value) bool {
	switch v.(type) {
	case *ssa.MakeMap, *ssa.MakeSlice:
	default:
		return false
	}
	sharesElement := func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Store:
			_, isAddress := use.Val.(*ssa.IndexAddr)
			return isAddress
		case *ssa.UnOp:
			return false
		}
		return true
	}
	isFresh := slices.Equal(item.loops[v.(ssa.Instruction).Block()], item.loopsAround(item.first))
	return isFresh && !slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Lookup, *ssa.Range:
			return false
		case *ssa.MapUpdate:
			return use.Map != v
		case *ssa.IndexAddr:
			return slices.ContainsFunc(*use.Referrers(), sharesElement)
		case *ssa.Call:
			return lenOperand(use) == nil
		}
		return true
	})
}

// sideAt returns the side of block that the item takes, or -1 if that is not known.
func (item failedItem) sideAt(block *ssa.BasicBlock) int {
	switch p, ok := conditionOf(block); {
	case !ok:
		return -1
	case block == item.first.head:
		return 1
	case block == item.second.head:
		return 0
	case item.inLoop(block, item.first):
		return item.failureSide(block)
	case item.inLoop(block, item.second):
		return item.sideByNote(p)
	}
	return -1
}

// sideByNote returns the side that p takes for every note that the item may have, or -1.
func (item failedItem) sideByNote(p predicate) int {
	notes, key, testsPresence := entryRead(p.x)
	if notes == nil || !item.isNotes(notes) {
		return -1
	}
	var sides []int
	for _, note := range item.possibleNotes(notes, item.itemPath(item.second, key)) {
		if testsPresence {
			sides = append(sides, ir.Btoi(p.onTrue != (note != nil)))
		} else {
			sides = append(sides, item.sideFor(p, note))
		}
	}
	if sides = slices.Compact(sides); len(sides) != 1 {
		return -1
	}
	return sides[0]
}

// entryRead returns the collection and key if v is an entry, or the ok result of a map lookup.
func entryRead(v ssa.Value) (collection, key ssa.Value, isOK bool) {
	if result, ok := v.(*ssa.Extract); ok {
		v, isOK = result.Tuple, result.Index == 1
	}
	if lookup, ok := v.(*ssa.Lookup); ok {
		return lookup.X, lookup.Index, isOK
	}
	if element := ssax.LoadedAddr[*ssa.IndexAddr](v); element != nil {
		return element.X, element.Index, false
	}
	return nil, nil, false
}

// An entryWrite stores a value in a map or slice.
type entryWrite struct {
	block      *ssa.BasicBlock
	key, value ssa.Value
}

func entryWrites(collection ssa.Value) (writes []entryWrite) {
	for _, use := range *collection.Referrers() {
		switch use := use.(type) {
		case *ssa.MapUpdate:
			writes = append(writes, entryWrite{use.Block(), use.Key, use.Value})
		case *ssa.IndexAddr:
			for _, value := range ssax.StoredValues(use) {
				writes = append(writes, entryWrite{use.Block(), use.Index, value})
			}
		}
	}
	return writes
}

// possibleNotes returns the values that the item's entry may hold after the first loop, with nil
// for no entry. It returns none unless all entries are written in that loop, under the given key.
func (item failedItem) possibleNotes(notes ssa.Value, key string) []ssa.Value {
	var before, after []ssa.Value
	noted := map[*ssa.BasicBlock]bool{}
	isPreset := false
	for _, w := range entryWrites(notes) {
		switch {
		case key == "", !item.inLoop(w.block, item.first), item.itemPath(item.first, w.key) != key:
			return nil
		case slices.Contains(item.rest, w.block):
			after, noted[w.block] = append(after, w.value), true
		case cfg.Reaches(func(b *ssa.BasicBlock) bool { return b == item.call.Block() }, item.next, w.block):
			before, isPreset = append(before, w.value), isPreset || w.block.Dominates(item.call.Block())
		}
	}
	if !item.mayEndAvoiding(noted) {
		return after
	}
	if !isPreset {
		before = append(before, nil)
	}
	return append(before, after...)
}

// mayEndAvoiding reports whether the iteration may end after the failure without running one of the blocks.
func (item failedItem) mayEndAvoiding(blocks map[*ssa.BasicBlock]bool) bool {
	ends := func(b *ssa.BasicBlock) bool {
		if side := item.failureSide(b); side >= 0 {
			return !blocks[b] && len(item.next(b)) == 0
		}
		return !blocks[b] && len(item.next(b)) < len(b.Succs)
	}
	return cfg.Reaches(ends, func(b *ssa.BasicBlock) []*ssa.BasicBlock {
		if blocks[b] {
			return nil
		}
		return item.next(b)
	}, item.call.Block())
}

// sideFor returns the side that p takes if its subject is note, or -1. A nil note is the zero value.
func (item failedItem) sideFor(p predicate, note ssa.Value) int {
	k, isConst := note.(*ssa.Const)
	if note == nil {
		k, isConst = ssa.NewConst(nil, p.x.Type()), true
	}
	switch {
	case p.kind == ir.TestsSuccess && isConst:
		return ir.Btoi(!p.onTrue)
	case p.kind == ir.TestsSuccess && (item.isError(note) || item.outcomes.source(note).Const == ir.Yes):
		return ir.Btoi(p.onTrue)
	case !isConst || k.Value == nil:
		return -1
	case p.kind == ir.TestsBool:
		return ir.Btoi(p.onTrue != constant.BoolVal(k.Value))
	case p.k != nil && p.k.Value != nil && p.isEquality():
		return ir.Btoi(!constant.Compare(k.Value, p.op, p.k.Value))
	}
	return -1
}
