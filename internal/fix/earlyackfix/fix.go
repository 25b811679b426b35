// Package earlyackfix repairs the findings of earlyack.
package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix acks a message only after it is handled, and has it redelivered if that fails.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix {
	switch {
	case f.Remedy != "":
		return fix.Decline("the repair changes how messages are received or passed on", f.Remedy)
	case f.Category == category.GivenUp:
		return fix.Decline("where rejected messages go is part of the queue's declaration", "give the queue an x-dead-letter-exchange")
	case f.Category == category.OutOfOrder:
		return fix.Decline("committing in order needs a different concurrency design", "handle each partition sequentially, or wait for all goroutines before committing")
	case f.Category == category.OnFailure:
		return fixFailure(p.CallAt(f.Pos))
	case len(f.Flow) != 2:
		return nil
	case f.Category == category.BeforeEffect:
		if fixes := fixTwice(p.Site(f.Pos)); fixes != nil {
			return fixes
		}
	}
	ack, effect := p.Site(f.Flow[0].Pos), p.CallAt(f.Flow[1].Pos)
	switch {
	case ack == nil || effect == nil || effect.Call == nil || ack.Name != effect.Name:
		return fix.Decline("the message is handed to other code that runs after the ack", "ack it where its handling finishes")
	case f.Category == category.BeforeEffect:
		return fixBefore(ack, effect)
	case ack.Is(ack.Call, "github.com/segmentio/kafka-go", "Reader", "ReadMessage"):
		return fixRead(ack, effect)
	}
	for _, pkg := range amqpPackages() {
		if ack.Is(ack.Call, pkg, "Channel", "Consume", "ConsumeWithContext") {
			return fixConsume(ack, effect)
		}
	}
	return fix.Decline("automatic acks are part of the consumer's configuration", "")
}

// messageOf returns msg if stmt has the form msg, err := call, and otherwise nil.
func messageOf(s *fix.Site, stmt ast.Stmt) *ast.Ident {
	assign, ok := stmt.(*ast.AssignStmt)
	if !ok || len(assign.Lhs) != 2 || len(assign.Rhs) != 1 || ast.Unparen(assign.Rhs[0]) != ast.Expr(s.Call) {
		return nil
	}
	id, ok := assign.Lhs[0].(*ast.Ident)
	if !ok || id.Name == "_" {
		return nil
	}
	return id
}

// fixConsume turns off AMQP's autoAck and settles each delivery in the receive loop.
func fixConsume(consume, effect *fix.Site) []finding.Fix {
	at := 2
	if fn, _ := consume.Method(consume.Call); fn.Name() == "ConsumeWithContext" {
		at = 3
	}
	list, i := consume.Block()
	if len(consume.Call.Args) != at+5 || consume.Source(consume.Call.Args[at]) != "true" || list == nil {
		return fix.Decline("the autoAck argument is not the literal true", "")
	}
	loop, d := receiveLoop(consume, list, i, messageOf(consume, list[i]))
	if loop == nil {
		return fix.Decline("the deliveries are not read by a single range loop in the same function", "")
	}
	body := loop.Body.List
	if !onlyFields(consume.Package, loop.Body, consume.Info.ObjectOf(d), depth) || !consume.Keeps(body, d) {
		return fix.Decline("the delivery is passed to code that may settle it", "")
	}
	r := newRewrite(consume)
	r.Replace(consume.Call.Args[at], "false")
	if declined := r.settleFailures(effect, body, amqpDelivery(d.Name)); declined != nil {
		return declined
	}
	r.InsertAfter(body[len(body)-1], acks(effect, d.Name))
	return r.offer("ack each delivery when it is handled")
}

func acks(s *fix.Site, d string) string {
	if s.ReturnsError() {
		return fmt.Sprintf("if err := %s.Ack(false); err != nil {\n\treturn err\n}", d)
	}
	return fmt.Sprintf("_ = %s.Ack(false)", d)
}

// receiveLoop returns the range loop that is the only use of the channel msgs after list[i],
// and its loop variable.
func receiveLoop(s *fix.Site, list []ast.Stmt, i int, msgs *ast.Ident) (*ast.RangeStmt, *ast.Ident) {
	if msgs == nil {
		return nil, nil
	}
	obj, uses := s.Info.ObjectOf(msgs), 0
	for id, used := range s.Info.Uses {
		if used == obj && id != msgs {
			uses++
		}
	}
	for _, stmt := range list[i+1:] {
		for loop := range fix.All[*ast.RangeStmt](stmt) {
			d, named := loop.Key.(*ast.Ident)
			if named && uses == 1 && s.Var(loop.X) == obj && len(loop.Body.List) > 0 {
				return loop, d
			}
		}
	}
	return nil, nil
}

// depth limits the number of calls through which a delivery is followed.
const depth = 4

// onlyFields reports whether body and the package functions that it passes obj to only read
// its fields, and so cannot ack it.
func onlyFields(p *fix.Package, body *ast.BlockStmt, obj types.Object, depth int) bool {
	known := map[*ast.Ident]bool{}
	only := true
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok {
				v, isVar := p.Info.Uses[n.Sel].(*types.Var)
				known[x] = isVar && v.Name() != "Acknowledger"
			}
		case *ast.CallExpr:
			for i, arg := range n.Args {
				if x, ok := arg.(*ast.Ident); ok && p.Info.Uses[x] == obj {
					known[x] = depth > 0 && takesFields(p, n, i, depth-1)
				}
			}
		case *ast.Ident:
			if p.Info.Uses[n] == obj && !known[n] {
				only = false
			}
		}
		return only
	})
	return only
}

// takesFields reports whether a call is one of a function that only reads the fields
// of an argument.
func takesFields(p *fix.Package, call *ast.CallExpr, i, depth int) bool {
	fn := p.Decl(call)
	if fn == nil {
		return false
	}
	params := p.Info.Defs[fn.Name].(*types.Func).Signature().Params()
	if i >= params.Len() || params.Len() != len(call.Args) {
		return false
	}
	return onlyFields(p, fn.Body, params.At(i), depth)
}

// fixBefore moves an ack to the end of the block that it shares with the effect.
func fixBefore(ack, effect *fix.Site) []finding.Fix {
	const next = "ack the message after it is handled, and settle it on each error path"
	fn, sel := ack.Method(ack.Call)
	list, i := ack.Block()
	if fn == nil || !slices.Contains(ackMethods(), fn.Name()) {
		return fix.Decline("moving "+ack.CalleeName(ack.Call)+" is not supported", next)
	}
	if list == nil || !isBareAck(ack, list[i]) {
		return fix.Decline("the ack is not a separate statement that can be moved", next)
	}
	if !movable(ack, sel, list[i:]) {
		return fix.Decline("the operands of the ack may change before the end of the block", next)
	}
	last := len(list)
	if ret, ok := list[last-1].(*ast.ReturnStmt); ok && returnsNil(ack, ret) {
		last--
	}
	between := list[i+1 : last]
	r := newRewrite(ack)
	if declined := r.settleFailures(effect, between, deliveryOf(ack)); declined != nil {
		return declined
	}
	r.Move(list[i], between[len(between)-1])
	return r.offer("ack the message when it is handled")
}

// isBareAck reports whether s consists of the ack and at most a check of its error.
func isBareAck(ack *fix.Site, s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return s.X == ast.Expr(ack.Call)
	case *ast.AssignStmt:
		return len(s.Lhs) == 1 && fix.AllBlank(s.Lhs...) && s.Rhs[0] == ast.Expr(ack.Call)
	case *ast.IfStmt:
		check := ack.PlainCheck()
		return check != nil && check.Returns()
	}
	return false
}

// movable reports whether the names in an ack mean the same at the end of the block.
func movable(ack *fix.Site, sel *ast.SelectorExpr, below []ast.Stmt) bool {
	if !fix.Plain(sel.X) || !ack.Keeps(below[1:], fix.Root(sel.X)) {
		return false
	}
	for _, arg := range ack.Call.Args {
		_, literal := arg.(*ast.BasicLit)
		if !literal && (!fix.Plain(arg) || !ack.Keeps(below[1:], fix.Root(arg))) {
			return false
		}
	}
	return true
}

func returnsNil(s *fix.Site, ret *ast.ReturnStmt) bool {
	return !slices.ContainsFunc(ret.Results, func(x ast.Expr) bool { return !s.Info.Types[x].IsNil() })
}
