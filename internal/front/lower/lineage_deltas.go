package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// pendingDelta is a delta whose operands are traced after the function has been
// lowered.
type pendingDelta struct {
	base          ssa.Value
	others, parts []ssa.Value
	pos           token.Pos
}

// delta records the sum v as a delta and returns a reference to it. It returns nil
// if no operand can be a value that was read from a store.
func (lb *lineageBuilder) delta(v ssa.Value, pos token.Pos, parts ...ssa.Value) *ir.Lineage {
	if _, ok := lb.deltas[v]; !ok {
		delta, pending := ir.Delta{Offset: addedConstant(v)}, pendingDelta{parts: parts, pos: pos}
		for i, p := range parts {
			_, constant := p.(*ssa.Const)
			_, phi := p.(*ssa.Phi)
			name, base := ssax.LoadedField(p)
			if base == nil && i == 0 && isCompoundAssignment(v) {
				name, base = containerOf(p)
			}
			switch {
			case constant, isResetBefore(p), phi && len(lb.loops[p.(*ssa.Phi).Block()]) > 0 && ssax.IsIncrement(v):
			case isTime(v) && i > 0: // only the time that is extended matters, not the duration
			case isTime(v): // a deadline is often computed from another field, so its column must match
				pending.others = append(pending.others, p)
			case base != nil && ssax.HasMember(base.Type(), "Valid") && !lb.types.isRecord(base.Type()): // sql.NullInt64
				pending.others = append(pending.others, base)
			case base != nil && pending.base == nil:
				delta.Field, pending.base = name, base
				pending.others = append(pending.others, p) // it may be scanned from a column with another name
			default:
				pending.others = append(pending.others, p)
			}
		}
		if ssax.IsSlice(v.Type()) {
			pending.others = nil // most appends only collect the rows of a query
		}
		if pending.base == nil && pending.others == nil {
			return nil
		}
		delta.Pos = lb.syntax.position(pos)
		lb.deltas[v] = len(lb.out.Deltas)
		lb.out.Deltas, lb.pendingDeltas = append(lb.out.Deltas, delta), append(lb.pendingDeltas, pending)
	}
	return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefDelta, Index: lb.deltas[v]}}}
}

// resolveDeltas computes the lineage of the operands of all deltas.
func (lb *lineageBuilder) resolveDeltas() {
	for i := 0; i < len(lb.pendingDeltas); i++ { // tracing one delta may add others
		p := lb.pendingDeltas[i]
		base := lb.lineage(p.base) // also renews the budget
		others, all := lb.union(p.others).Flatten(), lb.union(p.parts).Flatten()
		for _, operand := range p.others {
			field, row := ssax.LoadedField(operand)
			if row == nil {
				continue
			}
			column := catalog.ColumnInTag(tagOf(row.Type(), field))
			if column != "" && !catalog.SameName(column, field) {
				others.Add(lb.of(row).Field(column).Flatten())
			}
		}
		// The lineage of the row itself omits this, because the write would seem to store loaded data.
		if write := lb.returningWrite(p.base, p.pos); write != nil {
			base = lb.readBy(write)
			all.Add(base.Field(lb.out.Deltas[i].Field))
		}
		delta := &lb.out.Deltas[i]
		delta.Base, delta.Others, delta.All = base, others, all
	}
}

// isResetBefore reports whether the field that v loads is overwritten on every path
// to the load, as in x.Fee = a; x.Fee += b.
func isResetBefore(v ssa.Value) bool {
	field := ssax.LoadedAddr[*ssa.FieldAddr](v)
	if field == nil {
		return false
	}
	for _, same := range sameAddresses(field) {
		for store := range ssax.Uses[*ssa.Store](same) {
			if store.Addr != same || !alwaysPrecedes(store, v.(ssa.Instruction)) {
				continue
			}
			switch store.Val.(type) {
			case *ssa.BinOp, *ssa.Call: // may itself be a delta
			default:
				return true
			}
		}
	}
	return false
}

// alwaysPrecedes reports whether a runs before b on every path to b.
func alwaysPrecedes(a, b ssa.Instruction) bool {
	if a.Block() == b.Block() {
		return a.Pos() < b.Pos()
	}
	return a.Block().Dominates(b.Block())
}

// possibleDelta records the product or negation v if an operand may be from a query,
// and otherwise returns nil. The delta names an old value only if it has a variable factor, as
// balance * e.Rate does. With a constant one, v may only convert a unit.
func (lb *lineageBuilder) possibleDelta(v ssa.Value, parts ...ssa.Value) *ir.Lineage {
	isFixed := func(p ssa.Value) bool {
		made, ok := p.(*ssa.Call) // such as decimal.NewFromInt(100)
		return isConstant(p) || ok && len(made.Call.Args) > 0 && isConstant(made.Call.Args[0])
	}
	hasVariableFactor := len(parts) > 1 && !slices.ContainsFunc(parts, isFixed)
	switch {
	case slices.ContainsFunc(parts, isScanned):
	case hasVariableFactor && slices.ContainsFunc(parts, isFetched):
	default:
		return nil
	}
	if _, ok := lb.deltas[v]; !ok {
		pending := pendingDelta{parts: parts}
		if hasVariableFactor {
			pending.others = parts
		}
		lb.deltas[v] = len(lb.out.Deltas)
		lb.out.Deltas = append(lb.out.Deltas, ir.Delta{Pos: lb.syntax.position(v.Pos())})
		lb.pendingDeltas = append(lb.pendingDeltas, pending)
	}
	return lb.delta(v, v.Pos())
}

// isFetched reports whether v is a result of a call that can fail, or a field of one.
func isFetched(v ssa.Value) bool {
	if _, row := ssax.LoadedField(v); row != nil {
		v = row
	}
	call, _ := ssax.CallOf(v)
	return call != nil && ssax.CanFail(call.Call.Signature())
}

// isScanned reports whether v is loaded from a variable that a query or a decoder may fill.
func isScanned(v ssa.Value) bool {
	if converted, ok := v.(*ssa.Convert); ok {
		v = converted.X
	}
	variable := ssax.LoadedAddr[*ssa.Alloc](v)
	if field := ssax.LoadedAddr[*ssa.FieldAddr](v); field != nil {
		variable = allocOf(field.X)
	}
	return variable != nil && isBoxedVariable(variable)
}

// containerOf is like [ssax.LoadedField] for an entry of a map that is a field, or a variable to decode into.
// Any other map may merely add up rows.
func containerOf(v ssa.Value) (string, ssa.Value) {
	entry, ok := v.(*ssa.Lookup)
	if !ok {
		return "", nil
	}
	if variable := ssax.LoadedAddr[*ssa.Alloc](entry.X); variable != nil {
		for range ssax.Uses[*ssa.MakeInterface](variable) {
			return variable.Comment, variable
		}
	}
	return ssax.LoadedField(entry.X)
}

// returningWrite returns the write that fills row by a RETURNING clause before pos, or nil:
//
//	db.Model(row).Clauses(clause.Returning{}).Update(column, value)
func (lb *lineageBuilder) returningWrite(row ssa.Value, pos token.Pos) *ssa.Call {
	if row == nil || row.Referrers() == nil {
		return nil
	}
	isClause := func(arg ssa.Value) bool { return ssax.TypeName(ssax.Unbox(arg).Type()) == "Returning" }
	returns := func(l link) bool {
		return ssax.CalleeName(l.call) == "Returning" || slices.ContainsFunc(flatArgs(l.call), isClause)
	}
	for boxed := range ssax.Uses[*ssa.MakeInterface](row) {
		for call := range ssax.Uses[*ssa.Call](boxed) {
			for nextInChain(call) != nil {
				call = nextInChain(call)
			}
			isEarlierQuery := call.Pos() < pos && lb.entries.of(&call.Call) != nil
			if isEarlierQuery && slices.ContainsFunc(lb.chain(&call.Call), returns) {
				return call
			}
		}
	}
	return nil
}
