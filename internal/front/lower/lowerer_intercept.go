package lower

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// A wiring recognizes the calls into a generated outbox. It rewrites the SSA form of
//
//	outbox.WrapSarama(ctx, route, producer).SendMessage(m)
//
// to that of producer.SendMessage(m), so that every stage sees the client call, with
// its topic and options, as it was before the outbox was added.
type wiring struct {
	annotations *Annotations
	// wrappers maps each rewritten call to the wrapper call that was removed.
	wrappers map[*ssa.CallCommon]*ssa.CallCommon
}

func (w *wiring) role(fn *ssa.Function) directive.Role {
	if fn == nil || len(w.annotations.Callees) == 0 {
		return ""
	}
	obj, ok := fn.Object().(*types.Func)
	if !ok {
		return ""
	}
	return directive.RoleOf(w.annotations.Callees[ssax.FuncKey(obj)])
}

// unwrap rewrites the wrapped client calls of fn.
func (w *wiring) unwrap(fn *ssa.Function) {
	var dead []ssa.Instruction
	for call := range ssax.Calls(fn) {
		dead = append(dead, w.unwrapCall(call)...)
	}
	for _, instr := range dead {
		is := func(other ssa.Instruction) bool { return other == instr }
		instr.Block().Instrs = slices.DeleteFunc(instr.Block().Instrs, is)
		for _, operand := range instr.Operands(nil) {
			if refs := (*operand).Referrers(); refs != nil {
				*refs = slices.DeleteFunc(*refs, is)
			}
		}
	}
}

// unwrapCall rewrites call if it is wrapped, and returns the instructions left unused.
func (w *wiring) unwrapCall(call ssa.CallInstruction) []ssa.Instruction {
	field, ok := call.Common().Value.(*ssa.Field)
	if !ok || len(*field.Referrers()) != 1 {
		return nil
	}
	wrapper, ok := field.X.(*ssa.Call)
	if !ok || len(wrapper.Call.Args) != 3 || len(*wrapper.Referrers()) != 1 || w.role(wrapper.Call.StaticCallee()) != directive.RoleClient {
		return nil
	}
	dead, client := []ssa.Instruction{field, wrapper}, wrapper.Call.Args[2]
	switch client.(type) {
	case *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.ChangeType:
		if conversion := client.(ssa.Instruction); len(*client.Referrers()) == 1 {
			dead, client = append(dead, conversion), ssax.FirstOperand(client)
		}
	}
	if !retarget(call, client, client.Type(), ssax.FieldName(wrapper.Type(), field.Field)) {
		return nil
	}
	w.wrappers[call.Common()] = &wrapper.Call
	w.annotations.syntax.unwrap(call)
	// A wrapper returns an interface in place of a future that only the client can create.
	if future, results := call.Value(), call.Common().Signature().Results(); future != nil && results.Len() == 1 {
		for _, use := range *future.Referrers() {
			if c, ok := use.(ssa.CallInstruction); ok && c.Common().IsInvoke() && c.Common().Value == future {
				retarget(c, future, results.At(0).Type(), c.Common().Method.Name())
			}
		}
	}
	return dead
}

// retarget makes call a call of the named method of recv, which has type t. It reports
// whether t has a method that fits.
func retarget(call ssa.CallInstruction, recv ssa.Value, t types.Type, name string) bool {
	c := call.Common()
	obj, _, _ := types.LookupFieldOrMethod(t, false, nil, name)
	method, ok := obj.(*types.Func)
	if !ok || method.Signature().Params().Len() != len(c.Args) || method.Signature().Results().Len() != c.Signature().Results().Len() {
		return false
	}
	if types.IsInterface(t) {
		c.Value, c.Method = recv, method
	} else if fn := call.Parent().Prog.FuncValue(method); fn != nil {
		c.Value, c.Method, c.Args = fn, nil, append([]ssa.Value{recv}, c.Args...)
	} else {
		return false
	}
	if refs := recv.Referrers(); refs != nil && !slices.Contains(*refs, ssa.Instruction(call)) {
		*refs = append(*refs, call)
	}
	return true
}

// unwrap records the callee of a wrapped call as it would read without the wrapper.
func (ix *syntaxIndex) unwrap(call ssa.CallInstruction) {
	syntax := ix.calls[call.Pos()]
	if syntax == nil {
		return
	}
	if method, ok := syntax.Fun.(*ast.SelectorExpr); ok {
		if wrapper, ok := method.X.(*ast.CallExpr); ok {
			ix.unwrapped[call.Pos()] = exprText(&ast.SelectorExpr{X: wrapper.Args[len(wrapper.Args)-1], Sel: method.Sel})
		}
	}
}

// intercept describes the wrapper of c, or returns nil if it has none.
func (b *valueBuilder) intercept(c *ssa.CallCommon) *ir.Intercept {
	wrapper := b.wiring.wrappers[c]
	if wrapper == nil {
		return nil
	}
	out := &ir.Intercept{Package: ssax.PackageOf(wrapper.StaticCallee()), Context: b.of(wrapper.Args[0])}
	out.Route, _ = ssax.StringConst(wrapper.Args[1])
	return out
}

// outboxContext returns the result of c if c adds a transaction to a context for
// intercepted calls, and nil otherwise.
func (b *valueBuilder) outboxContext(c *ssa.CallCommon) *ir.Value {
	if len(c.Args) != 2 || b.wiring.role(c.StaticCallee()) != directive.RoleTx {
		return nil
	}
	return &ir.Value{Kind: ir.ValueWithValue, Name: ir.OutboxContext, Of: []*ir.Value{b.of(c.Args[0]), b.of(c.Args[1])}}
}
