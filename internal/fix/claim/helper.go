package claim

import (
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// InOwnTransaction returns the fix that runs the code's own check, writes and record in the module's
// transaction helper, or nil. It needs no generated code, but the record must fail for a duplicate.
func InOwnTransaction(r Request) []finding.Fix {
	s, id := r.Write, keyID(r.Write, r.Key)
	if id == nil || inCallerTransaction(s, map[ast.Node]bool{}) {
		return nil
	}
	region, declined := chooseRegion(r, id)
	helpers := helpersAt(s)
	if declined != nil || len(helpers) != 1 || facts.EffectsOf(s.Package, region).Any(facts.CallsOut) {
		return nil
	}
	helper, ctx := helpers[0], contextFor(s, region)
	if !token.IsIdentifier(ctx) {
		return nil
	}
	callback := txregion.Region{Write: s, Nodes: region.nodes, Context: ctx}
	assumptions, err := txregion.CheckHelper(callback, helper.body, helper.field)
	if err != nil {
		return nil
	}
	change := s.Change()
	e := change.In(s.File)
	region.open(e, s, helper.name+"("+ctx+", ", ctx)
	region.close(e, s)
	return fix.Offered(change.Unsafe("record the message in the transaction of its writes", append(assumptions,
		helper.name+" uses the database of these statements, and rolls back if they return an error",
		"no write has to stay when that code returns an error",
		"the mocks in tests run the callback of "+helper.name)...))
}

// A helper is a method of the module that runs a callback in a transaction.
type helper struct {
	name string // with its receiver
	body *edit.Func
	// field holds the receiver, or is nil.
	field *types.Var
}

// helpersAt returns the helpers of the variable through which s writes, and of its fields.
func helpersAt(s *edit.Site) (list []helper) {
	root := s.Var(edit.Root(s.Call.Fun))
	if root == nil {
		return nil
	}
	add := func(recv facts.Operand, field *types.Var) {
		for _, selection := range typeutil.IntuitiveMethodSet(recv.Type, nil) {
			method := selection.Obj().(*types.Func)
			if body := helperBody(s.Module, method); body != nil {
				list = append(list, helper{recv.Text + "." + method.Name(), body, field})
			}
		}
	}
	add(facts.Operand{Text: root.Name(), Type: root.Type()}, nil)
	for _, field := range edit.FieldsOf(root.Type()) {
		if x, ok := facts.Select(s.Package, root, field.Name()); ok && !field.Embedded() && !facts.IsNeverSet(s.Module, field) {
			add(x, field)
		}
	}
	return list
}

// helperBody returns the only implementation of a method that the module calls to run a callback
// in a transaction that may write, or nil.
func helperBody(m *edit.Module, method *types.Func) *edit.Func {
	for _, site := range facts.CallsOf(m, method) {
		call, _ := site.Call()
		if len(call.Args) != 2 || !edit.Is[*ast.FuncLit](call.Args[1]) || !facts.RunsTransaction(site.Pkg, call) {
			continue
		}
		if callees := facts.Callees(site.Pkg, call); len(callees) == 1 && facts.EffectsOf(site.Pkg, call).Any(facts.WritesStore) {
			return callees[0]
		}
	}
	return nil
}
