package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the changes to memory that a failed attempt leaves behind for the next one:
//
//	s.lastID = m.ID // a retry may now be taken for a duplicate
//	s.total += m.N  // a retry adds m.N again
//	err := save(m)
//
// The IR has no node for such an assignment, so the search reads the syntax of each function that the
// attempt runs.

// changedVariable describes a variable that outlives the message, and that the attempt may change either
// before its call fails, or in a caller that the failure would stop. It returns "" if there is none.
func (r retry) changedVariable(m *edit.Module) string {
	seen := map[*ir.Func]bool{}
	for _, st := range r.steps {
		fn := m.FuncAt(st.Func.Pos.Start())
		if fn == nil || r.failureSkips(st) {
			continue
		}
		if isAtomicWrite(st.Node) {
			return "the operand of " + st.Node.Text
		}
		if seen[st.Func] {
			continue
		}
		seen[st.Func] = true
		if target := r.leftoverIn(m, st.Func, fn); target != nil {
			return types.ExprString(target)
		}
	}
	return ""
}

// failureSkips reports whether st follows the attempt's call in or below the function of that call,
// and never runs if the call fails.
func (r retry) failureSkips(st step) bool {
	if r.sharesItemLoop(st.path) { // it may have run for an earlier item
		return false
	}
	last := len(r.Path) - 1
	follows := st.phase == afterCall && paths.OnPath(st.path, r.Path[last].Func)
	return follows && r.prog.Outcomes.After(r.Path, outcome.Fails).Runs(st.path[:last+1]) == outcome.Never
}

func isAtomicWrite(n *ir.Node) bool {
	symbol := calleeSymbol(n)
	return strings.Contains(symbol, "sync/atomic.") && !strings.Contains(symbol, ".Load")
}

// leftoverIn returns the first expression that f changes and that outlives the message, or nil.
// syntax is the source of f. The function of the attempt's call is read only down to the line of that
// call, unless a loop may have run the rest for an earlier item of the message.
func (a attempt) leftoverIn(m *edit.Module, f *ir.Func, syntax *edit.Func) ast.Expr {
	level := slices.IndexFunc(a.Path, func(c ir.Call) bool { return c.Func == f })
	search := leftoverSearch{
		attempt:        a,
		module:         m,
		fn:             syntax,
		hasReceiveLoop: level == 0 && a.Handler.Loop != nil,
		perMessage:     a.perMessageCode(f, syntax),
	}
	stopsAtCall := level == len(a.Path)-1 && !a.sharesItemLoop(a.Path)
	for stmt := range edit.Own[ast.Stmt](syntax.Enclosing(syntax.Node).Body()) {
		if stopsAtCall && syntax.Fset.Position(stmt.Pos()).Line > a.Path[level].Node.Pos.Line {
			break
		}
		if target := search.changedBy(stmt); target != nil {
			return target
		}
	}
	return nil
}

// perMessageCode returns the part of f that runs anew for each message: the receive loop, or else all of f.
// The innermost loop around the call is taken for the receive loop, so a local that only an outer one
// changes is missed.
func (a attempt) perMessageCode(f *ir.Func, syntax *edit.Func) ast.Node {
	if f == a.Path[0].Func && a.Handler.Loop != nil {
		if call := syntax.CallAt(a.Path[0].Node.Pos.Start()); call != nil {
			return call.Innermost()
		}
	}
	return syntax.Node
}

// A leftoverSearch examines the statements of fn, which is one of the functions of an attempt.
type leftoverSearch struct {
	attempt attempt
	module  *edit.Module
	fn      *edit.Func
	// hasReceiveLoop is set if fn receives its messages itself.
	hasReceiveLoop bool
	// perMessage is the result of [attempt.perMessageCode] for fn.
	perMessage ast.Node
}

// changedBy returns an expression that stmt changes and that outlives the message, or nil.
func (ls leftoverSearch) changedBy(stmt ast.Stmt) ast.Expr {
	assigned := edit.Targets(stmt)
	for i, target := range slices.Concat(assigned, ls.changedContainers(stmt)) {
		if isRequestField(ls.fn, target) {
			continue // each attempt has its own request, whose body it may limit or replace
		}
		isContainer := i >= len(assigned)
		isIndirect := isContainer || !isOwnMemory(ls.fn, target)
		isShared := func(v *types.Var) bool {
			return ls.outlivesMessage(v, stmt) || isIndirect && mayReferOutside(ls.fn, v)
		}
		// A call may return any memory, as in s.stats().count++.
		if ls.fn.UsesVar(target, isShared) || edit.Contains(target, func(*ast.CallExpr) bool { return true }) {
			return target
		}
	}
	return nil
}

// outlivesMessage reports whether the variable v, which stmt uses, keeps its value for the next message.
func (ls leftoverSearch) outlivesMessage(v *types.Var, stmt ast.Stmt) bool {
	switch {
	case v.IsField(): // the variable that holds the struct decides
		return false
	case !edit.Declares(ls.fn.Node, v): // a global or a captured variable
		return !ls.attempt.declares(ls.module, v)
	}
	// A local variable does if it is declared around the receive loop. An err there is only reused.
	isAroundLoop := edit.Encloses(ls.perMessage, stmt) && !edit.Declares(ls.perMessage, v)
	return isAroundLoop && !edit.IsError(v.Type())
}

// containerPackages lists the packages whose methods are assumed to change their receiver.
var containerPackages = []string{"bytes", "strings", "container/list"}

// changedContainers returns the channels that stmt receives from, and the maps, buffers and lists that
// its calls may change. A range over a channel, and any receive in the function of a receive loop, are
// assumed to get messages, and are left out.
func (ls leftoverSearch) changedContainers(stmt ast.Stmt) (list []ast.Expr) {
	file := ls.fn.File
	for _, x := range exprsOf(stmt) {
		switch x := x.(type) {
		case *ast.UnaryExpr:
			if x.Op == token.ARROW && !ls.hasReceiveLoop {
				list = append(list, x.X)
			}
		case *ast.CallExpr:
			switch method, sel := file.Method(x); {
			case file.Info.Types[x.Fun].IsBuiltin(): // delete(m, key)
				list = append(list, modifiableOperands(file, x)...)
			case method != nil && method.Pkg() != nil && slices.Contains(containerPackages, method.Pkg().Path()):
				list = append(list, sel.X)
			case len(x.Args) > 0 && addressedBuffer(file, x.Args[0]) != nil: // fmt.Fprint(&buf, v)
				list = append(list, addressedBuffer(file, x.Args[0]))
			}
		}
	}
	return list
}

// exprsOf returns the expressions of stmt and all their parts. For an if, a loop or a switch, it leaves
// out the nested statements.
func exprsOf(stmt ast.Stmt) (list []ast.Expr) {
	ast.Inspect(stmt, func(n ast.Node) bool {
		if x, ok := n.(ast.Expr); ok {
			list = slices.AppendSeq(list, edit.All[ast.Expr](x))
			return false
		}
		return n == stmt || !edit.Is[ast.Stmt](n)
	})
	return list
}

// addressedBuffer returns b if x is &b for a strings.Builder or bytes.Buffer, and otherwise nil.
func addressedBuffer(f *edit.File, x ast.Expr) ast.Expr {
	if address, ok := x.(*ast.UnaryExpr); ok && address.Op == token.AND {
		if name := edit.TypeName(f.Info.TypeOf(address.X)); name == "strings.Builder" || name == "bytes.Buffer" {
			return address.X
		}
	}
	return nil
}

// isRequestField reports whether x is a field of an HTTP request, such as r.Body.
func isRequestField(fn *edit.Func, x ast.Expr) bool {
	field, ok := x.(*ast.SelectorExpr)
	return ok && edit.TypeName(fn.Info.TypeOf(field.X)) == "net/http.Request"
}

// isOwnMemory reports whether an assignment to x changes only a variable, or a value that fn has
// allocated. A field or element that is replaced may have any type, since what it referred to stays as it is:
//
//	c := club{}
//	c.Plan = &plan
func isOwnMemory(fn *edit.Func, x ast.Expr) bool {
	if element, ok := x.(*ast.IndexExpr); ok {
		return keepsAllocation(fn, fn.Var(element.X))
	}
	field, ok := x.(*ast.SelectorExpr)
	if !ok {
		return edit.Is[*ast.Ident](x)
	}
	switch selection := fn.Info.Selections[field]; {
	case selection == nil: // a variable of another package
		return false
	case !selection.Indirect():
		return isOwnMemory(fn, field.X)
	case len(selection.Index()) > 1: // the pointer may be an embedded one
		return false
	}
	owner := fn.Var(field.X)
	return owner != nil && !mayReferOutside(fn, owner)
}

// keepsAllocation reports whether fn declares v, which may be nil, with an allocation, and never replaces that:
//
//	ids := make([]string, n)
func keepsAllocation(fn *edit.Func, v *types.Var) bool {
	if v == nil || v.Kind() != types.LocalVar || !edit.Declares(fn.Node, v) {
		return false
	}
	isVar := func(x ast.Expr) bool { return fn.Var(ast.Unparen(x)) == v }
	isAddress := func(x *ast.UnaryExpr) bool { return x.Op == token.AND && isVar(x.X) }
	if edit.Assigns(fn.Node, isVar) || edit.Contains(fn.Node, isAddress) {
		return false
	}
	values := origin.Assignments(fn.Module, v) // all but the declaration are stores to elements
	return len(values) > 0 && !mayExistAlready(fn, v, values[0].Expr)
}

// mayReferOutside reports whether v is a pointer or a collection that may refer to memory which fn has
// not allocated. That is assumed once an element is stored in v, since the element may refer to anything.
func mayReferOutside(fn *edit.Func, v *types.Var) bool {
	if _, isReference := v.Type().Underlying().(interface{ Elem() types.Type }); !isReference {
		return false
	}
	isOld := func(value origin.Origin) bool { return mayExistAlready(fn, v, value.Expr) }
	return v.Kind() != types.LocalVar || slices.ContainsFunc(origin.Assignments(fn.Module, v), isOld)
}

// mayExistAlready reports whether x, which is assigned to v, may be no allocation. It is nil if it is unknown.
// Composite literals and calls of make and new count as allocations.
func mayExistAlready(fn *edit.Func, v *types.Var, x ast.Expr) bool {
	if address, ok := x.(*ast.UnaryExpr); ok {
		x = address.X
	}
	for {
		call, isCall := x.(*ast.CallExpr)
		switch {
		case !isCall || !fn.Info.Types[call.Fun].IsBuiltin():
			return !edit.Is[*ast.CompositeLit](x)
		case types.ExprString(call.Fun) != "append":
			return false
		case fn.Var(call.Args[0]) == v: // the other assignments to v decide
			return false
		}
		x = call.Args[0] // append may return the array that it is given
	}
}

// declares reports whether v belongs to code that the attempt runs anew. An error variable around the
// receive loop counts too, since it is only reused.
func (a attempt) declares(m *edit.Module, v *types.Var) bool {
	return slices.ContainsFunc(a.steps, func(x step) bool {
		fn := m.FuncAt(x.Func.Pos.Start())
		if fn == nil || !edit.Declares(fn.Node, v) {
			return false
		}
		return edit.IsError(v.Type()) || edit.Declares(a.perMessageCode(x.Func, fn), v)
	})
}
