package repair

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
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
			const move = "Keep %s outside the transaction, which cannot undo it: take it out of %s, and call it %s."
			switch {
			case !runsBefore(c, at):
				p.stepf(c.Pos, move, c.Callee, at.in(), "after the commit")
			case !p.followsBegin(c): // otherwise it has always run in a transaction, and may rely on its statements
				p.stepf(c.Pos, move, c.Callee, at.in(), "before the transaction begins")
			}
		}
	}
}

// followsBegin reports whether the function of c begins a transaction before it.
func (p *planner) followsBegin(c call) bool {
	return len(p.callsBeside(c, func(earlier call) bool { return onlyTransacts(earlier) && runsBefore(earlier, c) })) > 0
}

// onlyTransacts reports whether a call begins or ends a transaction, and runs no statement.
func onlyTransacts(c call) bool {
	return c.has(fix.Transacts) && !c.has(fix.ReadsStore|fix.WritesStore)
}

// keepConnectsOutside adds a step for each call beside a publish that connects to the broker.
// A publish that only stores its message must succeed while the broker is down.
func (p *planner) keepConnectsOutside(publish chain) {
	for _, at := range publish {
		isBefore := func(c call) bool {
			return precedes(c, at) && !writesRows(c) && connects(c.site.File, c.site.Call, map[ast.Node]bool{})
		}
		for _, c := range p.callsBeside(at, isBefore) {
			p.stepf(c.Pos, "%s connects to a server. If that is the broker, its outage would still fail the change: for a message that is stored, skip this call "+
				"and every other test or use of the connection in %s. Only the relay needs the broker, so also connect once at startup.", c.Callee, at.in())
		}
	}
}

// connects reports whether root or one of its callees opens a connection.
func connects(file *fix.File, root ast.Node, seen map[ast.Node]bool) bool {
	seen[root] = true
	for n := range ast.Preorder(root) {
		syntax, ok := n.(*ast.CallExpr)
		if !ok {
			continue
		}
		if txregion.Connects(file.Package, typeutil.StaticCallee(file.Info, syntax)) {
			return true
		}
		for _, pos := range file.Describe(syntax).Callees {
			if callee := file.Module.FuncAt(pos); callee != nil && !seen[callee.Node] && connects(callee.File, callee.Node, seen) {
				return true
			}
		}
	}
	return false
}
