package wire

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
)

// An accessor leads from a value of another module to a pool that it holds.
type accessor struct {
	// text is a chain of selections, such as ".Pools().Writer".
	text, driver string
	// uses counts how often the traced writes select its members.
	uses int
}

// startHeld starts a relay on a pool that another module opens and returns inside a value of
// its own, and reports whether the programs construct exactly one such value.
func (p *planner) startHeld(t *trace, programs callgraph.BinarySet) bool {
	uses := map[types.Object]int{}
	for v := range t.seen {
		if sel, ok := v.Expr.(*ast.SelectorExpr); ok {
			uses[p.object(sel)]++
		}
	}
	var holder *ast.AssignStmt
	var pool accessor
	for assign := range every[*ast.AssignStmt](p.module) {
		x := assign.Rhs[0]
		if fn := p.callee(x); fn == nil || p.declares(fn) || fn.Signature().Recv() != nil {
			continue
		}
		if a := p.accessorOf(p.typeOf(x), uses, map[string]accessor{}); a.uses > 0 && p.programs(x).Intersects(programs) {
			if holder != nil {
				return false
			}
			holder, pool = assign, a
		}
	}
	if holder == nil || !p.canFollow(holder.Rhs[0]) || p.plan.Driver != "" && p.plan.Driver != pool.driver {
		return false
	}
	site, ready := holder.Rhs[0], p.endOfSetup(holder)
	if ready == nil {
		return false
	}
	text := types.ExprString(holder.Lhs[0]) + pool.text
	// Start(nil) would store messages that no relay sends.
	p.insertAfter(ready, fmt.Sprintf("if pool := %s; pool != nil {\n\t%s.Start(pool)\n}", text, p.outboxName(site)))
	p.note(p.fset.Position(ready.End()), "the relay is started on "+text+". Check that this pool is open by then, or messages are still published directly.")
	p.plan.Driver, p.followed[site] = pool.driver, ready
	p.stopRelays([]ast.Expr{site}, programs)
	return true
}

// accessorOf returns the accessor of t that the writes use most, or the zero value. It stays in
// the package of t, and calls only methods that the module already uses.
func (m *module) accessorOf(t types.Type, uses map[types.Object]int, known map[string]accessor) accessor {
	key, name := edit.TypeName(t), edit.NameOf(t)
	if _, isPointer := t.(*types.Pointer); poolDrivers[key] != "" && isPointer {
		return accessor{driver: poolDrivers[key]}
	}
	best, seen := known[key]
	if seen || key == "" || name == nil {
		return best
	}
	known[key] = best
	try := func(member types.Object, result types.Type, suffix string) {
		if inner := edit.NameOf(result); !member.Exported() || inner == nil || inner.Pkg() != name.Pkg() && poolDrivers[edit.TypeName(result)] == "" {
			return
		}
		a := m.accessorOf(result, uses, known)
		a.text, a.uses = "."+member.Name()+suffix+a.text, a.uses+uses[member]
		isBetter := a.driver != "" && (best.driver == "" || a.uses > best.uses)
		isField := suffix == ""
		if isBetter && (isField || m.mentions([]string{name.Pkg().Path()}, member.Name())) {
			best = a
		}
	}
	if fields, ok := name.Type().Underlying().(*types.Struct); ok {
		for field := range fields.Fields() {
			try(field, field.Type(), "")
		}
	}
	if named, ok := name.Type().(*types.Named); ok {
		for method := range named.Methods() {
			if sig := method.Signature(); sig.Params().Len() == 0 && sig.Results().Len() == 1 {
				try(method, sig.Results().At(0).Type(), "()")
			}
		}
	}
	known[key] = best
	return best
}

// endOfSetup returns the statement before the first that passes on the result of assign, or nil
// if none does. Until then, the code may still be waiting for the connection.
func (m *module) endOfSetup(assign *ast.AssignStmt) ast.Stmt {
	holder, list := m.variable(assign.Lhs[0]), edit.Statements(m.parent(assign))
	for i := slices.Index(list, ast.Stmt(assign)) + 1; holder != nil && i < len(list); i++ {
		for id := range edit.All[*ast.Ident](list[i]) {
			if m.variable(id) != holder {
				continue
			}
			// A method that returns no handle checks or configures the connection.
			call, ok := m.parent(m.parent(id)).(*ast.CallExpr)
			if !ok || call.Fun != m.parent(id) || edit.TypeName(m.typeOf(call)) != "" {
				return list[i-1]
			}
		}
	}
	return nil
}
