package repair

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// This file finds the calls that a transaction must not cover.

// writesRows reports whether a call writes to a store other than a key-value store.
func writesRows(c call) bool { return c.has(fix.WritesStore) && !onlyCaches(c) }

// updatesCache reports whether a call writes, and only to a key-value store.
func updatesCache(c call) bool { return c.has(fix.WritesStore) && onlyCaches(c) }

// callsOut reports whether a call may change something that a rollback does not undo: it
// reaches another service, or it can fail and the analysis could not tell what it does.
func callsOut(c call) bool {
	switch fn := c.callee(); {
	case c.has(fix.CallsOut):
		return true
	case c.has(^fix.Effects(0)), !endsInError(c.results()):
		return false
	case fn == nil: // a function value
		return true
	default:
		return c.site.Module.Declares(fn) && !c.site.Quiet(fn)
	}
}

// onlyCaches reports whether all writes of a call go to a key-value store.
func onlyCaches(c call) bool { return !c.site.UsesDatabase(c.site.Call, fix.WritesStore) }

// callsBetween returns the calls that satisfy match and run between two calls of one function.
func (p *planner) callsBetween(first, last call, match func(call) bool) []call {
	return p.callsBeside(last, func(c call) bool {
		return precedes(first, c) && !overlaps(c, first) && runsBefore(c, last) && match(c)
	})
}

// dependsOn reports whether the outcome of c decides whether the later call runs, or what it gets.
func dependsOn(later, c call) bool {
	list, i := c.site.Block()
	if list == nil || fix.Encloses(list[i], later.site.Around[0]) {
		return true
	}
	if check := errorCheckOf(c); check != nil && leavesOrHolds(check, later) {
		return true
	}
	assign, ok := c.site.Around[1].(*ast.AssignStmt)
	return ok && slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool {
		v, ok := c.site.Info.ObjectOf(fix.Root(x)).(*types.Var)
		return ok && v.Name() != "_" && !fix.IsError(v.Type())
	})
}

// leavesOrHolds reports whether an error check holds a call, or leaves before it.
func leavesOrHolds(check *ast.IfStmt, c call) bool {
	for n := range ast.Preorder(check) {
		switch n.(type) {
		case *ast.ReturnStmt, *ast.BranchStmt:
			return true
		}
	}
	return fix.Encloses(check, c.site.Around[0])
}

// keepOutsideCallees adds a step for each call that the callees on a chain make beside its
// write, and that a transaction around the chain must not cover.
func (p *planner) keepOutsideCallees(write chain) {
	for i, at := range write[1:] {
		if at.isInside(write[i]) {
			continue
		}
		for _, c := range p.callsBeside(at, func(c call) bool { return updatesCache(c) || c.has(fix.CallsOut) }) {
			when := "after the commit"
			if runsBefore(c, at) {
				when = "before the transaction begins"
			}
			p.stepf(c.Pos, "Keep %s outside the transaction, which cannot undo it: take it out of %s, and call it %s.", c.Callee, at.in(), when)
		}
	}
}
