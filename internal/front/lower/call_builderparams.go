package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A repository may run all of its query builders through one helper:
//
//	func exec(ctx context.Context, b sq.Sqlizer) error { text, args, _ := b.ToSql(); ... }
//
// The builder then stands for its SQL text, as in call_sqlparams.go.

// builderParam returns the parameter from whose ToSql method the text v comes, or nil.
func (ix *funcIndex) builderParam(v ssa.Value) *ir.Value {
	call, _ := ssax.CallOf(v)
	if call == nil || !catalog.SQLRenderers.Has(ssax.CalleeName(&call.Call)) {
		return nil
	}
	recv, _ := ssax.ReceiverAndArgs(&call.Call)
	return ix.asTextParam(recv)
}

// asTextParam returns v as a parameter that holds SQL, or nil if it is no parameter.
func (ix *funcIndex) asTextParam(v ssa.Value) *ir.Value {
	if narrowed, ok := v.(*ssa.ChangeInterface); ok {
		v = narrowed.X
	}
	if param, ok := ssax.Unbox(v).(*ssa.Parameter); ok {
		return &ir.Value{Kind: ir.ValueParam, Index: ix.paramIndex(param), Type: classify.StringType}
	}
	return nil
}

// recordBuilderArg replaces the query builder that c passes to analyzed code with its text.
// A callee that returns a builder only extends it.
func (b *funcBuilder) recordBuilderArg(n *ir.Node, c *ssa.CallCommon) {
	if ssax.BuiltinName(c) != "" || isLibraryCall(c) && b.p.out.Whole {
		return
	}
	i := slices.IndexFunc(c.Args, func(arg ssa.Value) bool { return isBuilder(arg.Type()) })
	if results := c.Signature().Results(); i < 0 || results.Len() > 0 && isBuilder(results.At(0).Type()) {
		return
	}
	at := len(n.Args) - len(c.Args) + i
	if param := b.asTextParam(c.Args[i]); param != nil {
		n.Args[at] = param
		return
	}
	if query := b.queries.squirrelValue(defs.Local(c.Args[i]), c); query != nil {
		text, params := query.statement()
		n.Args[at], n.Edit().SQLArgs = &ir.Value{Kind: ir.ValueSQL, Name: classify.JoinSQL(text)}, params
	}
}

func isBuilder(t types.Type) bool { return renderMethod(t) != nil }

// renderMethod returns the method by which a builder of type t yields its text, or nil.
func renderMethod(t types.Type) *types.Func {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return nil
	}
	if !types.IsInterface(t) && ssax.TypeSymbol(t).Package != catalog.SquirrelPackage {
		return nil
	}
	for m := range ssax.Methods(named) {
		if catalog.SQLRenderers.Has(m.Name()) {
			return m
		}
	}
	return nil
}
