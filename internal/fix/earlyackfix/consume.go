package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs AMQP's autoAck.

// maxReceivers is the number of consumers that one fix may change.
const maxReceivers = 3

func isConsume(s *edit.Site) bool {
	return slices.ContainsFunc(amqpPackages(), func(pkg string) bool { return s.Is(s.Call, pkg, "Channel", "Consume", "ConsumeWithContext") })
}

// fixConsume turns off autoAck, and settles each delivery wherever one is received.
func fixConsume(consume *edit.Site) []finding.Fix {
	at := 2
	if fn, _ := consume.Method(consume.Call); fn.Name() == "ConsumeWithContext" {
		at = 3
	}
	if len(consume.Call.Args) != at+5 || consume.Source(consume.Call.Args[at]) != "true" {
		return fix.Decline("the autoAck argument is not the literal true", "")
	}
	depth := limit.FixDeliveryDepth.Max()
	receivers := receiversOfCall(consume, depth)
	if len(receivers) == 0 {
		return fix.Decline("not all code that receives the deliveries was found", "")
	}
	if len(receivers) > maxReceivers {
		return fix.Decline("many consumers share this call, and each would have to ack", "add a parameter for autoAck, and change one consumer at a time")
	}
	r := newRewrite(consume)
	r.Replace(consume.Call.Args[at], "false")
	for _, rc := range receivers {
		body := &ast.BlockStmt{List: rc.handling}
		if !onlyFields(rc.File, body, rc.Info.ObjectOf(rc.delivery), depth) || !rc.Keeps(rc.handling, rc.delivery) {
			return fix.Decline("the delivery is passed to code that may settle it", "")
		}
		if declined := r.settleFailures(rc.File, rc.handling, amqpDelivery(rc.delivery.Name)); declined != nil {
			return declined
		}
		ack := "_ = " + rc.delivery.Name + ".Ack(false)"
		if rc.Enclosing(rc.delivery).ReturnsError() {
			ack = "if err := " + rc.delivery.Name + ".Ack(false); err != nil " + edit.Braced("return err")
		}
		r.settleAtEnd(rc.File, rc.handling, ack)
	}
	return r.offer("ack each delivery when it is handled")
}

// A receiver is the code that takes one delivery from a channel and handles it.
type receiver struct {
	*edit.File
	delivery *ast.Ident
	handling []ast.Stmt
}

// receiversOfCall returns all receivers of the channel that the call at s returns first, or nil if
// some may be missing.
func receiversOfCall(s *edit.Site, depth int) []receiver {
	switch parent := s.Around[1].(type) {
	case *ast.ReturnStmt:
		return receiversOfResult(s, depth)
	case *ast.AssignStmt:
		if len(parent.Rhs) == 1 {
			return receiversOfVar(s.File, variableOf(s, parent.Lhs[0]), depth)
		}
	case *ast.RangeStmt:
		return receiversAt(s, depth)
	}
	return nil
}

// receiversOfResult is like receiversOfCall for the first result of the function of s.
func receiversOfResult(s *edit.Site, depth int) (all []receiver) {
	calls, complete := callsOf(s)
	if !complete || depth == 0 {
		return nil
	}
	for _, call := range calls {
		more := receiversOfCall(call, depth-1)
		if more == nil {
			return nil
		}
		all = append(all, more...)
	}
	return all
}

// variableOf returns the variable or field that x names, or nil.
func variableOf(s *edit.Site, x ast.Expr) *types.Var {
	if sel, ok := x.(*ast.SelectorExpr); ok {
		x = sel.Sel
	}
	id, _ := x.(*ast.Ident)
	v, _ := s.Info.ObjectOf(id).(*types.Var)
	return v
}

// receiversOfVar is like receiversOfCall for a variable or a field that holds no other channel.
func receiversOfVar(f *edit.File, v *types.Var, depth int) (all []receiver) {
	if v == nil || v.Exported() || v.Pkg() != f.Types || len(facts.Assignments(f.Module, v)) > 1 {
		return nil
	}
	for _, syntax := range f.Files {
		for id, used := range f.VarsIn(syntax) {
			if used != v {
				continue
			}
			file := f.Package.File(f.Fset.Position(id.Pos()).Filename)
			if file == nil {
				return nil
			}
			use := file.Enclosing(id)
			if v.IsField() && edit.Is[*ast.SelectorExpr](use.Around[1]) {
				use = file.Enclosing(use.Around[1])
			}
			if isTarget(use) {
				continue
			}
			more := receiversAt(use, depth)
			if more == nil {
				return nil
			}
			all = append(all, more...)
		}
	}
	return all
}

// isTarget reports whether the expression at s gets a value, in an assignment or a literal.
func isTarget(s *edit.Site) bool {
	switch parent := s.Around[1].(type) {
	case *ast.AssignStmt:
		return slices.Contains(parent.Lhs, s.Around[0].(ast.Expr))
	case *ast.KeyValueExpr:
		return parent.Key == s.Around[0]
	}
	return false
}

// receiversAt is like receiversOfCall for the expression at s.
func receiversAt(s *edit.Site, depth int) []receiver {
	switch parent := s.Around[1].(type) {
	case *ast.RangeStmt:
		if d, ok := parent.Key.(*ast.Ident); ok {
			return []receiver{{s.File, d, parent.Body.List}}
		}
	case *ast.UnaryExpr:
		if assign, ok := s.Around[2].(*ast.AssignStmt); ok && parent.Op == token.ARROW {
			return receiverAfter(s.Enclosing(assign), assign)
		}
	case *ast.ReturnStmt:
		if parent.Results[0] == s.Around[0] {
			return receiversOfResult(s, depth)
		}
	case *ast.CallExpr:
		return receiversOfArgument(s, parent, depth)
	case *ast.KeyValueExpr:
		if field := variableOf(s, parent.Key); field != nil && field.IsField() && depth > 0 {
			return receiversOfVar(s.File, field, depth-1)
		}
	case *ast.AssignStmt:
		if len(parent.Lhs) == 1 && depth > 0 {
			return receiversOfVar(s.File, variableOf(s, parent.Lhs[0]), depth-1)
		}
	}
	return nil
}

// receiverAfter returns the receiver that begins with d := <-deliveries, alone or as a case of a select.
func receiverAfter(s *edit.Site, assign *ast.AssignStmt) []receiver {
	d, ok := assign.Lhs[0].(*ast.Ident)
	if !ok || d.Name == "_" || s.Innermost() == s.Function() {
		return nil
	}
	rest := edit.Statements(s.Around[1])
	if clause, ok := s.Around[1].(*ast.CommClause); !ok || clause.Comm != ast.Stmt(assign) {
		rest = rest[slices.Index(rest, ast.Stmt(assign))+1:]
	}
	if len(assign.Lhs) == 2 && len(rest) > 0 { // a closed channel yields nothing to settle
		test, ok := rest[0].(*ast.IfStmt)
		if !ok || s.Source(test.Cond) != "!"+s.Source(assign.Lhs[1]) || test.Else != nil {
			return nil
		}
		rest = rest[1:]
	}
	if len(rest) == 0 || !s.Enclosing(rest[0]).EndsIteration() {
		return nil
	}
	return []receiver{{s.File, d, rest}}
}

// receiversOfArgument is like receiversAt for an argument of a function that has no other caller.
func receiversOfArgument(s *edit.Site, call *ast.CallExpr, depth int) []receiver {
	callee := typeutil.StaticCallee(s.Info, call)
	if callee == nil || depth == 0 || callee.Signature().Variadic() {
		return nil
	}
	fn := s.Module.FuncAt(s.Fset.Position(callee.Pos()))
	if fn == nil || fn.ReadOnly != nil {
		return nil
	}
	if calls, complete := callsOf(fn.Enclosing(fn.Node)); !complete || len(calls) != 1 {
		return nil
	}
	i := slices.Index(call.Args, s.Around[0].(ast.Expr))
	return receiversOfVar(fn.File, callee.Signature().Params().At(i), depth-1)
}

// onlyFields reports whether body and the functions that it passes obj to only read its fields,
// and so cannot ack it.
func onlyFields(f *edit.File, body ast.Node, obj types.Object, depth int) bool {
	for id, v := range f.VarsIn(body) {
		if v != obj {
			continue
		}
		switch parent := f.Enclosing(id).Around[1].(type) {
		case *ast.SelectorExpr:
			if field := f.Var(parent.Sel); field == nil || field.Name() == "Acknowledger" {
				return false
			}
		case *ast.CallExpr:
			if depth == 0 || !takesFields(f, parent, slices.Index(parent.Args, ast.Expr(id)), depth-1) {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// takesFields reports whether the callees of a call are known, and only read the fields of an argument.
func takesFields(f *edit.File, call *ast.CallExpr, i, depth int) bool {
	callees := facts.Callees(f.Package, call)
	if fn := typeutil.StaticCallee(f.Info, call); fn != nil && f.Module.Declares(fn) {
		callees = []*edit.Func{f.Module.FuncAt(f.Fset.Position(fn.Pos()))}
	}
	return len(callees) > 0 && !slices.ContainsFunc(callees, func(fn *edit.Func) bool {
		if fn == nil {
			return true
		}
		sig := fn.Enclosing(fn.Node).Signature()
		return sig.Variadic() || sig.Params().Len() != len(call.Args) || !onlyFields(fn.File, fn.Node, sig.Params().At(i), depth)
	})
}
