package lower

import (
	"go/token"
	"go/types"
	"strconv"
	"time"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// recordRetryOptions sets Func.RetryOptions. Options are found by the field, key or
// function that sets them. Only idempotency keys are followed to the calls that use them.
func (b *funcBuilder) recordRetryOptions() {
	for instr := range ssax.AllInstrs(b.fn) {
		switch i := instr.(type) {
		case *ssa.Store:
			if field, ok := i.Addr.(*ssa.FieldAddr); ok {
				b.setOption(fieldSymbol(field.X, field.Field), i.Val, i)
			} else if fn, ok := i.Val.(*ssa.Function); ok { // in a list of functional options
				b.setOption(ssax.ObjectSymbol(fn.Object()), nil, i)
			}
		case *ssa.MapUpdate:
			b.setOption(keySymbol(i.Key), i.Value, i)
		case *ssa.FieldAddr:
			b.testOption(fieldSymbol(i.X, i.Field), i)
		case *ssa.Field:
			b.testOption(fieldSymbol(i.X, i.Field), i)
		case *ssa.Lookup:
			b.testOption(keySymbol(i.Index), i)
		case *ssa.Call:
			b.callOptions(i)
		case *ssa.Return:
			if len(i.Results) == 1 && b.types.isLibraryType(i.Results[0].Type()) {
				b.setOption(ssax.TypeSymbol(i.Results[0].Type()), returnedValue(i.Block(), i.Results[0]), i)
			}
		}
	}
}

func fieldSymbol(owner ssa.Value, index int) catalog.Symbol {
	if s := ssax.StructOf(owner.Type()); s != nil {
		return ssax.ObjectSymbol(s.Field(index))
	}
	return catalog.Symbol{}
}

func keySymbol(key ssa.Value) catalog.Symbol {
	name, _ := ssax.StringConst(key)
	return catalog.Symbol{Name: name}
}

func (b *funcBuilder) callOptions(call *ssa.Call) {
	callee := calleeSymbol(&call.Call)
	b.testOption(callee, call)
	_, args := ssax.ReceiverAndArgs(&call.Call)
	if s := b.p.shapeOf(&call.Call); s != nil && s.Kind == catalog.SideEffect {
		for _, i := range s.data {
			if name := s.paramName(i); heuristic.IdempotencyKeyName.Matches(name) || heuristic.UniqueMessageField.Matches(name) || name == "key" {
				b.setOption(catalog.Symbol{Name: "idempotencyKey"}, args[i], call)
			}
		}
	}
	switch o, known := catalog.FindRetryOption(callee.Package, callee.Name); {
	case o.Purpose == catalog.DeclaresQueue:
		if e := b.entries.of(&call.Call); e != nil && e.Symbol.IsOlderForm() {
			o.Queue = e.Topic
		}
		b.setOption(callee, argAt(&call.Call, o.Queue), call)
	case len(args) == 0:
	case len(args) == 1 && keySymbol(args[0]).Name != "" && heuristic.LookupFunc.Matches(callee.Name): // header.Get(key)
		b.testOption(keySymbol(args[0]), call)
	case known:
		b.setOption(callee, args[len(args)-1], call)
	case !heuristic.SetterFunc.Matches(callee.Name):
	case len(args) == 2 && keySymbol(args[0]).Name != "": // header.Set(key, value)
		b.setOption(keySymbol(args[0]), args[1], call)
	default:
		b.setOption(callee, args[len(args)-1], call)
	}
}

// isNamedLikeKey reports whether an unlisted option appears to carry an idempotency key. A header,
// which has no package, may also be the ID by which its receiver recognizes a repeated delivery.
func isNamedLikeKey(option catalog.Symbol) bool {
	isHeader := option.Package == ""
	return heuristic.IdempotencyKeyName.Matches(option.Name) || isHeader && heuristic.DeliveryIDHeader.Matches(option.Name)
}

// setOption records that instr sets the named option, if it is one. The value may be nil.
func (b *funcBuilder) setOption(name catalog.Symbol, value ssa.Value, instr ssa.Instruction) {
	o, known := catalog.FindRetryOption(name.Package, name.Name)
	if !known && value != nil && isNamedLikeKey(name) {
		o.Purpose = catalog.IdempotencyKey
	}
	if o.Purpose == "" || o.Purpose == catalog.AttemptCount {
		return
	}
	use := ir.RetryOption{Purpose: o.Purpose, Broker: o.Broker, Name: name.Name, ByName: !known, Pos: b.syntax.position(instr.Pos())}
	if o.Purpose == catalog.IdempotencyKey || o.Purpose == catalog.MessageKey {
		use.Value = b.deps.lineage(value)
		b.linkKey(&use, instr)
	} else if value != nil {
		if texts := b.texts(defs.InAnyCall(ssax.Unbox(value))); len(texts) == 1 {
			use.Text = texts[0]
		}
	}
	if o.Value != "" && use.Const() != o.Value && (use.Const() != "" || o.Purpose == catalog.RequeueResult) {
		return
	}
	if n, err := strconv.ParseInt(use.Const(), 10, 64); err == nil && o.Unit != 0 {
		use.Text = ir.ConstText((time.Duration(n) * o.Unit).String())
	}
	b.out.RetryOptions = append(b.out.RetryOptions, use)
}

// testOption records v if it is an attempt count that may affect a decision.
func (b *funcBuilder) testOption(name catalog.Symbol, v ssa.Value) {
	o, known := catalog.FindRetryOption(name.Package, name.Name)
	countsAttempts := o.Purpose == catalog.AttemptCount || !known && mayBeCount(name, v) && heuristic.AttemptCounter.Matches(name.Name)
	if countsAttempts && mayDecide(v) {
		b.out.RetryOptions = append(b.out.RetryOptions, ir.RetryOption{
			Purpose: catalog.AttemptCount, Broker: o.Broker, Name: name.Name, ByName: !known, Pos: b.syntax.position(v.Pos()),
		})
	}
}

// mayBeCount reports whether v is a map entry, an integer or the address of one.
func mayBeCount(name catalog.Symbol, v ssa.Value) bool {
	t, ok := typeutil.Dereference(v.Type()).Underlying().(*types.Basic)
	return name.Package == "" || ok && t.Info()&types.IsInteger != 0
}

// mayDecide reports whether v reaches a comparison, a branch, a result or a call that
// can act on it, as opposed to being only logged or stored.
func mayDecide(v ssa.Value) bool {
	uses := func(i ssa.Instruction) []ssa.Instruction {
		if x, ok := i.(ssa.Value); ok && x.Referrers() != nil {
			return *x.Referrers()
		}
		return nil
	}
	return cfg.Reaches(func(i ssa.Instruction) bool {
		switch i := i.(type) {
		case *ssa.If, *ssa.Return:
			return true
		case *ssa.BinOp:
			return ssax.IsBool(i.Type())
		case *ssa.UnOp:
			return i.Op == token.NOT
		case *ssa.Call:
			return hasBody(i)
		}
		return false
	}, uses, *v.Referrers()...)
}
