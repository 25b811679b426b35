package claim

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"iter"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
)

// InOwnTransaction moves the code's own check, writes and record into the module's transaction helper.
func InOwnTransaction(change *edit.Change, r Request) (assumptions []string, err error) {
	s, helpers := r.Write, helpersAt(r.Write)
	if len(helpers) != 1 || facts.DropsPanic(helpers[0].body.File, helpers[0].body.Node) || facts.MayBeInTx(s) {
		return nil, errors.New("no single helper can begin a transaction here")
	}
	var message *types.Var // the last one that the check needs
	for _, v := range s.VarsIn(r.Include[0]) {
		if edit.Declares(s.Function(), v) && (message == nil || v.Pos() > message.Pos()) {
			message = v
		}
	}
	if message == nil {
		return nil, errors.New("the check does not depend on the message")
	}
	region, err := r.Callback(message)
	if err != nil {
		return nil, err
	}
	helper, ctx := helpers[0], contextFor(s, region)
	if !token.IsIdentifier(ctx) || facts.EffectsOf(s.Package, region).Any(facts.CallsOut) {
		return nil, errors.New("the work has no context, or calls another service")
	}
	assumptions, err = txregion.CheckHelper(txregion.Region{Write: s, Nodes: region.Nodes, Context: ctx}, helper.body, helper.field)
	if err != nil {
		return nil, err
	}
	e := change.In(s.File)
	region.Open(e, s, helper.name+"("+ctx+", ", ctx)
	region.Close(e, s)
	return append(assumptions,
		helper.name+" uses the database of these statements, and rolls back if they return an error",
		"an error may roll back all of these writes",
		"the mocks in tests run the callback of "+helper.name), nil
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
	for recv, field := range withFields(s, root) {
		for _, selection := range typeutil.IntuitiveMethodSet(recv.Type, nil) {
			method := selection.Obj().(*types.Func)
			if body := txHelperBody(s.Module, method); body != nil {
				list = append(list, helper{recv.Text + "." + method.Name(), body, field})
			}
		}
	}
	return list
}

// withFields yields v, and then each of its fields that has a value, with that field.
func withFields(s *edit.Site, v *types.Var) iter.Seq2[facts.Operand, *types.Var] {
	return func(yield func(facts.Operand, *types.Var) bool) {
		more := yield(facts.Operand{Text: v.Name(), Type: v.Type()}, nil)
		for _, field := range edit.FieldsOf(v.Type()) {
			if x, ok := facts.Select(s.Package, v, field.Name()); more && ok && !field.Embedded() && !origin.IsNeverSet(s.Module, field) {
				more = yield(x, field)
			}
		}
	}
}

// txHelperBody returns the only implementation of a method that the module calls to run a callback
// in a transaction that may write, or nil.
func txHelperBody(m *edit.Module, method *types.Func) *edit.Func {
	for _, site := range origin.CallsOf(m, method) {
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
