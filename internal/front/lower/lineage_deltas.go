package lower

import (
	"go/token"
	"go/types"
	"slices"
	"strconv"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file records deltas. A delta is a value that may be computed from a stored value, so that
// writing it back is not idempotent:
//
//	account := load(id)
//	account.Balance += e.Amount // a delta with the base account and the field Balance
//	save(account)
//
// The expressions that qualify are recognized in lineage_deltaoperators.go, lineage_deltacalls.go and
// lineage_deltaappends.go.
// Recording takes two steps. While the function is lowered, delta picks the operands that may be the
// old value, and adds an [ir.Delta] without lineages. Afterwards, resolveDeltas traces those operands.
// Whether one of them really comes from a store is decided by later stages.

// A pendingDelta holds the operands of the [ir.Delta] with the same index until they are traced.
type pendingDelta struct {
	base     ssa.Value   // the struct or map that holds the old value, or nil; becomes Delta.Base
	others   []ssa.Value // the operands that may be stored values; becomes Delta.Others
	operands []ssa.Value // all operands; becomes Delta.All
	pos      token.Pos
}

// delta records v, which is computed from the operands, as a delta and returns a reference to it.
// It returns nil if no operand can be a value that was read from a store.
func (lb *lineageBuilder) delta(v ssa.Value, operands ...ssa.Value) *ir.Lineage {
	if index, ok := lb.deltas[v]; ok {
		return deltaRef(index)
	}
	delta := ir.Delta{Offset: addedConstant(v)}
	pending := pendingDelta{operands: operands, pos: v.Pos()}
	for i, operand := range operands {
		if !mayBeOldValue(operand, v) {
			continue
		}
		field, base := ssax.LoadedField(operand)
		if base == nil && i == 0 && isCompoundAssignment(v) { // row.Counts[k] += n
			field, base = containerOf(operand)
		}
		switch {
		case isTime(v) && i > 0: // in t.Add(d), only t matters
		case isTime(v): // a deadline is often computed from another field, so it gets no base and its column must match
			pending.others = append(pending.others, operand)
		case base != nil && lb.isNullWrapper(base.Type()): // in n.Int64 + 1, the stored value is n
			pending.others = append(pending.others, base)
		case base != nil && pending.base == nil: // the first operand that is a field
			delta.Field, pending.base = field, base
			pending.others = append(pending.others, operand) // it may be scanned from a column with another name
		default:
			pending.others = append(pending.others, operand)
		}
	}
	if ssax.IsSlice(v.Type()) {
		pending.others = nil // most appends only collect the rows of a query
	}
	if pending.base == nil && pending.others == nil {
		return nil
	}
	return lb.addDelta(v, delta, pending)
}

// addedConstant returns k if v is x + k, -k if it is x - k, and otherwise 0.
func addedConstant(v ssa.Value) int {
	integer := func(operand ssa.Value) (n int) {
		if k, ok := operand.(*ssa.Const); ok && k.Value != nil {
			n, _ = strconv.Atoi(k.Value.ExactString())
		}
		return n
	}
	switch sum, ok := v.(*ssa.BinOp); {
	case ok && sum.Op == token.ADD:
		return integer(sum.X) + integer(sum.Y)
	case ok && sum.Op == token.SUB:
		return -integer(sum.Y)
	}
	return 0
}

// doubtfulDelta records v as a delta that is no ground for a finding, and returns a reference to it.
// old is the load of the field that v may build on.
func (lb *lineageBuilder) doubtfulDelta(v *ssa.BinOp, old ssa.Value) *ir.Lineage {
	if index, ok := lb.deltas[v]; ok {
		return deltaRef(index)
	}
	field, base := ssax.LoadedField(old)
	pending := pendingDelta{base: base, operands: []ssa.Value{v.X, v.Y}, pos: v.Pos()}
	return lb.addDelta(v, ir.Delta{Field: field, Offset: addedConstant(v), Doubtful: true}, pending)
}

// addDelta adds a new delta for v to the function, and returns a reference to it.
func (lb *lineageBuilder) addDelta(v ssa.Value, delta ir.Delta, pending pendingDelta) *ir.Lineage {
	delta.Pos = lb.syntax.position(v.Pos())
	lb.deltas[v] = len(lb.out.Deltas)
	lb.out.Deltas = append(lb.out.Deltas, delta)
	lb.pendingDeltas = append(lb.pendingDeltas, pending)
	return deltaRef(lb.deltas[v])
}

// deltaRef returns a lineage that refers to Func.Deltas[index].
func deltaRef(index int) *ir.Lineage {
	return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefDelta, Index: index}}}
}

// mayBeOldValue reports whether an operand of sum may still hold what was read from a store.
func mayBeOldValue(operand, sum ssa.Value) bool {
	switch operand := operand.(type) {
	case *ssa.Const:
		return false
	case *ssa.Phi:
		return !ssax.IsIncrement(sum) || !isLoopCounter(operand)
	}
	return len(resetsBefore(operand)) == 0
}

// isLoopCounter reports whether an increment of variable flows back into it.
func isLoopCounter(variable *ssa.Phi) bool {
	isVariable := func(v ssa.Value) bool { return v == variable }
	isStep := func(v ssa.Value) bool {
		return ssax.IsIncrement(v) && defs.Find(v.(*ssa.BinOp).X, defs.Assignments, isVariable) != nil
	}
	return defs.Find(variable, defs.Assignments, isStep) != nil
}

// isNullWrapper reports whether t holds one nullable column, as sql.NullInt64 does.
func (lb *lineageBuilder) isNullWrapper(t types.Type) bool {
	return ssax.HasMember(t, "Valid") && !lb.types.isRecord(t)
}

// resolveDeltas computes the lineage of the operands of all deltas.
func (lb *lineageBuilder) resolveDeltas() {
	for i := 0; i < len(lb.pendingDeltas); i++ { // tracing one delta may add others
		pending := lb.pendingDeltas[i]
		base := lb.lineage(pending.base) // comes first, because it renews the budget that union spends
		others := lb.union(pending.others).Flatten()
		all := lb.union(pending.operands).Flatten()
		for _, operand := range pending.others {
			lb.addTaggedColumn(operand, others)
		}
		// The lineage of a row omits what a RETURNING clause puts in it, because that same write would
		// seem to store loaded data. For a later delta, the returned values are loaded data.
		if write := lb.returningWrite(pending.base, pending.pos); write != nil {
			base = lb.readBy(write)
			all.Add(base.Field(lb.out.Deltas[i].Field))
		}
		delta := &lb.out.Deltas[i]
		delta.Base, delta.Others, delta.All = base, others, all
	}
}

// addTaggedColumn adds the lineage of a column to out, if v loads a field whose tag gives the column another name:
//
//	Total int `db:"amount"`
func (lb *lineageBuilder) addTaggedColumn(v ssa.Value, out *ir.Lineage) {
	field, row := ssax.LoadedField(v)
	if row == nil {
		return
	}
	column := catalog.ColumnInTag(tagOf(row.Type(), field))
	if column != "" && !catalog.SameName(column, field) {
		out.Add(lb.of(row).Field(column).Flatten())
	}
}

// resetsBefore returns the stores that overwrite the field that v loads on every path
// to the load, as in x.Fee = a; x.Fee += b.
//
// It omits the store of an operation or of the only result of a call, since those are the forms of a
// delta: x.Fee = x.Fee.Add(a). One of several results, as in x.Fee, err = baseFee(e), counts as a reset.
func resetsBefore(v ssa.Value) (resets []*ssa.Store) {
	field := ssax.LoadedAddr[*ssa.FieldAddr](v)
	if field == nil {
		return nil
	}
	for _, same := range sameAddresses(field) {
		for store := range ssax.Uses[*ssa.Store](same) {
			if store.Addr != same || !alwaysPrecedes(store, v.(ssa.Instruction)) {
				continue
			}
			switch store.Val.(type) {
			case *ssa.BinOp, *ssa.Call: // may itself be a delta
			default:
				resets = append(resets, store)
			}
		}
	}
	return resets
}

// alwaysPrecedes reports whether a runs before b on every path to b.
func alwaysPrecedes(a, b ssa.Instruction) bool {
	if a.Block() == b.Block() {
		instrs := a.Block().Instrs
		return slices.Index(instrs, a) < slices.Index(instrs, b)
	}
	return a.Block().Dominates(b.Block())
}

// productDelta is like delta for a product or negation, which is less often an update than a sum is.
// It returns nil unless an operand looks like the result of a query. The operands count as old values
// only if there are several and none is a constant:
//
//	balance * e.Rate // may update the balance
//	balance * 100    // may only convert a unit
func (lb *lineageBuilder) productDelta(v ssa.Value, operands ...ssa.Value) *ir.Lineage {
	hasVariableFactor := len(operands) > 1 && !slices.ContainsFunc(operands, isFixedFactor)
	switch {
	case slices.ContainsFunc(operands, isScanned): // row.Scan(&balance)
	case hasVariableFactor && slices.ContainsFunc(operands, isFetched): // balance, err := load(id)
	default:
		return nil
	}
	if index, ok := lb.deltas[v]; ok {
		return deltaRef(index)
	}
	pending := pendingDelta{operands: operands}
	if hasVariableFactor {
		pending.others = operands
	}
	return lb.addDelta(v, ir.Delta{}, pending)
}

// isFixedFactor reports whether v is a constant, or is made from one as in decimal.NewFromInt(100).
func isFixedFactor(v ssa.Value) bool {
	if call, ok := v.(*ssa.Call); ok {
		return len(call.Call.Args) > 0 && isConstant(call.Call.Args[0])
	}
	return isConstant(v)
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

// containerOf is like [ssax.LoadedField] for an entry of a map that may have been read from a store:
//
//	row.Counts[k]                            // "Counts" and row
//	json.Unmarshal(data, &counts); counts[k] // "counts" and that variable
//
// It returns "" and nil for any other map, which may merely add up rows.
func containerOf(v ssa.Value) (name string, owner ssa.Value) {
	entry, ok := v.(*ssa.Lookup)
	if !ok {
		return "", nil
	}
	if variable := ssax.LoadedAddr[*ssa.Alloc](entry.X); variable != nil && isBoxedVariable(variable) {
		return variable.Comment, variable
	}
	return ssax.LoadedField(entry.X)
}

// returningWrite returns the write that fills row by a RETURNING clause before pos, or nil. It goes by
// the order in the source, and so misses a write further down that an earlier round of a loop has made.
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
