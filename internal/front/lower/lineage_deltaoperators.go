package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file decides which binary operations may update a stored value. See lineage_deltas.go.

// arithmeticDelta returns a reference to the delta that v computes, or nil:
//
//	x.Count + n
//	x.Price *= rate
//	x.Log += line
func (lb *lineageBuilder) arithmeticDelta(v *ssa.BinOp) *ir.Lineage {
	if _, ok := v.Type().Underlying().(*types.Basic); !ok {
		return nil
	}
	switch {
	case ssax.IsString(v.Type()):
		// Another load of the field may test whether the text is there already, which leaves the delta in doubt.
		if isCompoundAssignment(v) && isOnlyLoad(v.X) {
			return lb.delta(v, v.X, v.Y)
		}
		if old := extendedField(v); old != nil && mayBeOldValue(old, v) {
			return lb.doubtfulDelta(v, old)
		}
	case v.Op == token.ADD, v.Op == token.SUB:
		if startsCounter(v) {
			return nil
		}
		ref := lb.delta(v, v.X, v.Y)
		if ref == nil && isOnlyInitialized(v.X) {
			return lb.doubtfulDelta(v, v.X)
		}
		return ref
	case v.Op == token.MUL, v.Op == token.QUO, v.Op == token.XOR: // unlike & and |, a second ^ changes the value again
		if isCompoundAssignment(v) {
			return lb.delta(v, v.X, v.Y)
		}
		ref := lb.productDelta(v, v.X, v.Y) // it may only convert a unit
		if ref == nil && replacesField(v, v.X) {
			return lb.doubtfulDelta(v, v.X)
		}
		return ref
	}
	return nil
}

// isCompoundAssignment reports whether v is stored where its first operand is from, as in x.f *= n or m[k] += n.
func isCompoundAssignment(v ssa.Value) bool {
	op, ok := v.(*ssa.BinOp)
	if !ok {
		return false
	}
	if entry, ok := op.X.(*ssa.Lookup); ok {
		return ssax.HasUse(op, func(u *ssa.MapUpdate) bool { return isSameRead(u.Map, entry.X) && isSameRead(u.Key, entry.Index) })
	}
	// Unlike replacesField, this needs one SSA value for the owner, as resetsBefore does to rule out a finding.
	field := ssax.LoadedAddr[*ssa.FieldAddr](op.X)
	return field != nil && ssax.HasUse(v, func(s *ssa.Store) bool {
		target, ok := s.Addr.(*ssa.FieldAddr)
		return ok && target.X == field.X && target.Field == field.Field
	})
}

// replacesField reports whether v is stored in the field that old is loaded from, however deeply that is nested.
func replacesField(v, old ssa.Value) bool {
	field := ssax.LoadedAddr[*ssa.FieldAddr](old)
	return field != nil && ssax.HasUse(v, func(s *ssa.Store) bool { return isSameRead(s.Addr, field) })
}

// extendedField returns the part of the concatenation v that loads the field in which v is stored, or nil:
//
//	x.Log = x.Log + "," + line
func extendedField(v *ssa.BinOp) ssa.Value {
	for sum := v; sum != nil; sum, _ = sum.X.(*ssa.BinOp) {
		for _, part := range []ssa.Value{sum.X, sum.Y} {
			if replacesField(v, part) {
				return part
			}
		}
	}
	return nil
}

// isOnlyLoad reports whether v loads a field that its function does not load again.
func isOnlyLoad(v ssa.Value) bool {
	name, row := ssax.LoadedField(v)
	if row == nil {
		return false
	}
	for load := range ssax.Instrs[*ssa.UnOp](v.Parent()) {
		other, owner := ssax.LoadedField(load)
		if load != v && other == name && types.Identical(owner.Type(), row.Type()) {
			return false
		}
	}
	return true
}

// isOnlyInitialized reports whether v loads a field of a new struct, and that field was reset only before
// the first use of the struct. It may hold a stored value all the same:
//
//	row := &Row{Count: 1}; db.First(row)
//	row := &Row{Count: old.Count}
func isOnlyInitialized(v ssa.Value) bool {
	_, owner := ssax.LoadedField(v)
	row, resets := allocOf(owner), resetsBefore(v)
	if row == nil || len(resets) == 0 {
		return false
	}
	for _, reset := range resets {
		isEarlierUse := func(use ssa.Instruction) bool {
			_, selectsField := use.(*ssa.FieldAddr)
			return !selectsField && alwaysPrecedes(use, reset)
		}
		if isScannedBefore(row, reset.Pos()) || slices.ContainsFunc(*row.Referrers(), isEarlierUse) {
			return false
		}
	}
	return true
}

// startsCounter reports whether v only starts the counter of a loop, as in for i := n - 5; i <= n; i++.
// Such a sum is a position to search from, not a new total.
func startsCounter(v *ssa.BinOp) bool {
	uses := *v.Referrers()
	if len(uses) != 1 {
		return false
	}
	counter, ok := uses[0].(*ssa.Phi)
	if !ok {
		return false
	}
	test, ok := ssax.Cond(counter.Block()).(*ssa.BinOp)
	return ok && test.X == counter && slices.ContainsFunc(counter.Edges, func(next ssa.Value) bool {
		step, ok := next.(*ssa.BinOp)
		return ok && step.X == counter && isConstant(step.Y)
	})
}
