package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether an append to a stored list is a delta. It is none if it runs only while the
// list lacks the item. It is in doubt after any other branch of its function on the elements of the list.
// A search in a callee that is given the whole struct, as in order.Has(item), is not seen here.

// appendDelta returns a reference to the delta that the append v computes, or nil.
func (lb *lineageBuilder) appendDelta(v *ssa.Call) *ir.Lineage {
	var searches []listSearch
	if list, base := ssax.LoadedField(v.Call.Args[0]); base != nil {
		searches = append(searchLoopsBefore(v, list, base), membershipTestsBefore(v, list, base)...)
	}
	items, _ := ssax.VariadicArgs(v.Call.Args[1])
	for _, search := range searches {
		if slices.ContainsFunc(items, search.excludes) {
			return nil
		}
	}
	ref := lb.delta(v, v.Call.Args...)
	if ref != nil {
		lb.out.Deltas[lb.deltas[v]].Doubtful = len(searches) > 0 || followsTestOfElements(v)
	}
	return ref
}

// followsTestOfElements reports whether a branch on the way to the append v depends on the elements of its list:
//
//	for _, id := range order.Items { if id == item { found = true } }
//	if slices.Index(order.Items, item) < 0 { ... }
func followsTestOfElements(v *ssa.Call) (isTested bool) {
	list := v.Call.Args[0]
	_, owner := ssax.LoadedField(list)
	isList := func(x ssa.Value) bool { return isSameRead(x, list) }
	visit := func(x ssa.Value) defs.Edges {
		call, isCall := x.(*ssa.Call)
		isBuiltin := isCall && ssax.BuiltinName(&call.Call) != ""
		switch {
		case isList(x):
			isTested = true
		case isSameRead(x, owner): // the test is of another field
		case isBuiltin && slices.ContainsFunc(call.Call.Args, isList): // len and append compare nothing
		default:
			return defs.AllEdges &^ defs.Writers
		}
		return 0
	}
	var conds []ssa.Value
	for b := range cfg.Reachable(func(b *ssa.BasicBlock) []*ssa.BasicBlock { return b.Preds }, v.Block()) {
		if !v.Block().Dominates(b) {
			conds = append(conds, ssax.Cond(b))
		}
	}
	defs.Slice(visit, conds...)
	return isTested
}

// A listSearch is a search of a list that decides whether an append to it runs.
type listSearch struct {
	absent ssa.Value // what no element equals when the append runs, or nil if that is not known
	field  string    // the field of the elements that is compared, or "" for whole elements
}

// excludes reports whether s would find item, and so keeps it from being appended again.
func (s listSearch) excludes(item ssa.Value) bool {
	if s.absent == nil || item == nil {
		return false
	}
	if s.field == "" {
		return isSameRead(s.absent, item)
	}
	record := item
	if addr := ssax.LoadedAddr[ssa.Value](item); addr != nil {
		record = addr
	}
	sought, owner := ssax.LoadedField(s.absent)
	if sought == s.field && (isSameRead(owner, record) || isSameRead(owner, item)) {
		return true // x.ID == item.ID
	}
	literal, ok := record.(*ssa.Alloc)
	return ok && ssax.HasUse(literal, func(field *ssa.FieldAddr) bool { // x.ID == id, for the item Line{ID: id}
		name, _ := ssax.SelectedField(field)
		return name == s.field && ssax.HasUse(field, func(set *ssa.Store) bool { return isSameRead(set.Val, s.absent) })
	})
}

// isSameRead reports whether x and y are one value, equal constants, or reads of the same variable, field or element.
// It assumes that nothing is assigned between the reads.
func isSameRead(x, y ssa.Value) bool {
	if x == y {
		return true
	}
	if isConstant(x) && isConstant(y) {
		return ssax.ConstText(x) == ssax.ConstText(y) && x.String() == y.String() // String abbreviates texts
	}
	if a, b := ssax.LoadedAddr[ssa.Value](x), ssax.LoadedAddr[ssa.Value](y); a != nil && b != nil {
		return isSameRead(a, b)
	}
	if a, ok := x.(*ssa.IndexAddr); ok {
		b, ok := y.(*ssa.IndexAddr)
		return ok && isSameRead(a.X, b.X) && isSameRead(a.Index, b.Index)
	}
	xField, xOwner := ssax.SelectedField(x)
	yField, yOwner := ssax.SelectedField(y)
	return xField != "" && xField == yField && isSameRead(xOwner, yOwner)
}

// membershipTestsBefore returns the membership tests of the field named list that have v on one branch:
//
//	if !slices.Contains(order.Items, item) { ... }
func membershipTestsBefore(v *ssa.Call, list string, base ssa.Value) (searches []listSearch) {
	for b := v.Block(); b != nil && b.Idom() != nil; b = b.Idom() {
		cond, absentBranch := ssax.Cond(b.Idom()), 1
		if not, ok := cond.(*ssa.UnOp); ok && not.Op == token.NOT {
			cond, absentBranch = not.X, 0
		}
		test, ok := cond.(*ssa.Call)
		if !ok || len(b.Preds) != 1 || len(test.Call.Args) == 0 {
			continue
		}
		fn := test.Call.StaticCallee()
		searched, owner := ssax.LoadedField(test.Call.Args[0])
		if searched != list || fn == nil || !heuristic.MembershipFunc.Matches(fn.Name()) {
			continue
		}
		var search listSearch
		isAbsent := b == b.Idom().Succs[absentBranch] && len(test.Call.Args) == 2
		if isAbsent && isSameRead(owner, base) { // the list of another struct proves nothing
			search.absent = test.Call.Args[1]
		}
		searches = append(searches, search)
	}
	return searches
}

// searchLoopsBefore returns the loops over a list field of base that precede v, and whose first test can leave the function:
//
//	for _, id := range order.Items { if id == item { return nil } }
func searchLoopsBefore(v *ssa.Call, list string, base ssa.Value) (searches []listSearch) {
	for element := range ssax.Instrs[*ssa.IndexAddr](v.Parent()) {
		if name, owner := ssax.LoadedField(element.X); name != list || !isSameRead(owner, base) {
			continue
		}
		// Every path to v passes the head of an earlier loop, but need not enter its body.
		body, head := element.Block(), element.Block().Idom()
		if head == nil || !head.Dominates(v.Block()) || body.Dominates(v.Block()) {
			continue
		}
		leavesFunc := func(next *ssa.BasicBlock) bool { return next != head && len(next.Succs) == 0 }
		if exit := slices.IndexFunc(body.Succs, leavesFunc); exit >= 0 {
			searches = append(searches, loopSearch(element, exit))
		}
	}
	return searches
}

// loopSearch describes a loop whose body reads element, and leaves by the successor with the index exit.
func loopSearch(element *ssa.IndexAddr, exit int) listSearch {
	test, ok := ssax.Cond(element.Block()).(*ssa.BinOp)
	leavesIfEqual := ok && (test.Op == token.EQL && exit == 0 || test.Op == token.NEQ && exit == 1)
	if !leavesIfEqual {
		return listSearch{}
	}
	isLoad := func(v ssa.Value) bool { return ssax.LoadedAddr[*ssa.IndexAddr](v) == element }
	isElement := func(v ssa.Value) bool {
		if variable, ok := v.(*ssa.Alloc); ok { // that of the range clause
			return slices.ContainsFunc(ssax.StoredValues(variable), isLoad)
		}
		return v == element || isLoad(v)
	}
	for _, sides := range [][2]ssa.Value{{test.X, test.Y}, {test.Y, test.X}} {
		if field, owner := ssax.LoadedField(sides[0]); isElement(sides[0]) || isElement(owner) {
			return listSearch{absent: sides[1], field: field}
		}
	}
	return listSearch{}
}
