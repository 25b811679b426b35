package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file describes the calls of a producer and the uses of their results.

// setClientCall sets n.Client if the call publishes through a client of the catalog or
// controls its confirmations.
func (b *funcBuilder) setClientCall(n *ir.Node, i ssa.CallInstruction) {
	c := i.Common()
	recv, _ := ssax.ReceiverAndArgs(c)
	if recv == nil {
		return
	}
	e, method := n.Entry, ssax.CalleeName(c)
	if e == nil {
		e = b.entries.mirroredPublish(c)
	}
	spec := b.entries.findClient(pointeeName(recv), func(c *catalog.Client) bool { return c.Controls(method) })
	if e != nil && e.Client != nil {
		spec = e.Client
	}
	if spec == nil {
		return
	}
	traced := b.tracer.Trace(defs.InAnyCall(recv))
	n.Client = &ir.ClientCall{Name: spec.Name, Method: method, Incomplete: traced.Incomplete}
	for _, def := range traced.Defs {
		if def.SSA.Parent() != nil {
			n.Client.Clients = append(n.Client.Clients, b.clientID(def.SSA))
		} else if !ssax.IsNil(def.SSA) {
			n.Client.Incomplete = true
		}
	}
	if e != nil && e.Client != nil {
		b.describePublish(n, *e, i)
	}
}

// mirroredPublish returns the library method that a call through a user-defined
// interface may run, judging by its name and the type of its message, or nil.
func (r *entryResolver) mirroredPublish(c *ssa.CallCommon) *catalog.Entry {
	if !c.IsInvoke() {
		return nil
	}
	for i, a := range c.Args {
		if t := ssax.NamedOf(a.Type()); t != nil && r.findClient(t.Obj(), func(*catalog.Client) bool { return true }) != nil {
			if e := r.cat.PublishMethod(t.Obj().Pkg().Path(), c.Method.Name()); e != nil && e.Payload == i {
				return e
			}
		}
	}
	return nil
}

func (b *funcBuilder) describePublish(n *ir.Node, e catalog.Entry, i ssa.CallInstruction) {
	c, spec := *i.Common(), e.Client
	if e.Kind == catalog.PublishChannel { // treat p.Input() <- m as p.Input(m)
		e.Kind, e.Payload = catalog.Publish, 0
		if sent, nonBlocking := sentOn(i.Value()); sent != nil {
			c.Args, n.Client.NonBlocking = append(slices.Clip(c.Args), sent), nonBlocking
		}
	}
	if n.Topics() == nil {
		n.Edit().Topics = b.topics(&e, &c)
	}
	if callback := argAt(&c, spec.Callback); callback != nil {
		n.Client.Result = b.callbackUse(callback)
	} else if call := i.Value(); call != nil && (spec.Future || len(spec.Failures) > 0) {
		n.Client.Result = resultUse(call, spec.Failures, map[ssa.Value]bool{})
		if spec.TimedWait != "" && n.Client.Result == ir.ResultRead {
			n.Client.Result = b.awaitedUse(call, spec.TimedWait)
		}
	} else if call != nil && spec.Status != "" {
		n.Client.Result = resultUse(call, []string{spec.Status}, map[ssa.Value]bool{})
	}
	if qos := argAt(&c, spec.QoS); qos != nil {
		level, _ := b.constant(defs.InAnyCall(qos))
		n.Client.AtMostOnce = level == "0"
	}
	if payload := argAt(&c, e.Payload); payload != nil && spec.Reply != "" {
		n.Client.Request = slices.ContainsFunc(b.tracer.Contents(defs.InAnyCall(payload)).Members, func(m defs.Member) bool { return m.Field == spec.Reply })
	}
	if spec.HasKey() {
		n.Client.Keys = b.orderingKeys(&e, &c, i.Block())
		n.Client.KeyValue = b.deps.orderingKey(&e, &c)
	}
}

// sentOn returns a value that the function sends on the channel that call returns.
func sentOn(call *ssa.Call) (sent ssa.Value, nonBlocking bool) {
	if call == nil {
		return nil, false
	}
	for _, use := range *call.Referrers() {
		switch use := use.(type) {
		case *ssa.Send:
			return use.X, false
		case *ssa.Select:
			for _, state := range use.States {
				if state.Chan == call {
					return state.Send, !use.Blocking
				}
			}
		}
	}
	return nil, false
}

// resultUse returns the strongest use of v, or of its first result. Calling a method or
// selecting one of the fields reads it.
func resultUse(v ssa.Value, fields []string, seen map[ssa.Value]bool) ir.ResultUse {
	if seen[v] {
		return ir.ResultUnused
	}
	seen[v] = true
	strongest := ir.ResultUnused
	for _, instr := range *v.Referrers() {
		use := ir.ResultPassed
		switch x := instr.(type) {
		case *ssa.Extract:
			if x.Index != 0 {
				continue
			}
			use = resultUse(x, fields, seen)
		case *ssa.Phi, *ssa.UnOp, *ssa.MakeClosure:
			use = resultUse(x.(ssa.Value), fields, seen)
		case *ssa.Store:
			if variable := allocOf(x.Addr); variable != nil {
				use = resultUse(variable, fields, seen)
			}
		case *ssa.BinOp:
			continue
		case *ssa.FieldAddr:
			if slices.Contains(fields, ssax.FieldName(x.X.Type(), x.Field)) {
				use = ir.ResultRead
			} else if len(fields) > 0 {
				continue
			} else if ssax.StructOf(x.X.Type()).Field(x.Field).Embedded() { // as for a promoted method
				use = resultUse(x, fields, seen)
			}
		case *ssa.Go:
			use = ir.ResultDetached
		case *ssa.Call:
			if recv, _ := ssax.ReceiverAndArgs(&x.Call); recv == v && len(fields) == 0 {
				if x.Call.Signature().Results().Len() > 0 && len(*x.Referrers()) == 0 {
					continue // it waits, but discards the answer
				}
				use = ir.ResultRead
			}
		}
		strongest = max(strongest, use)
	}
	return strongest
}

// callbackUse classifies the function or channel to which a publish sends its outcome.
func (ix *funcIndex) callbackUse(v ssa.Value) ir.ResultUse {
	traced := ix.tracer.Trace(defs.InAnyCall(v))
	if traced.Incomplete || len(traced.Defs) != 1 {
		return ir.ResultPassed
	}
	def := traced.Defs[0].SSA
	if closure, ok := def.(*ssa.MakeClosure); ok {
		def = closure.Fn
	}
	switch def := def.(type) {
	case *ssa.Const:
		return ir.ResultUnused
	case *ssa.Function:
		if slices.ContainsFunc(def.Params, func(p *ssa.Parameter) bool { return ssax.IsError(p.Type()) && len(*p.Referrers()) == 0 }) && len(def.Blocks) > 0 {
			return ir.ResultUnused
		}
	case *ssa.MakeChan:
		if len(*def.Referrers()) == 1 && def == v {
			return ir.ResultUnused
		}
		if def.Parent() == ix.fn && slices.ContainsFunc(*def.Referrers(), usesReceived) {
			return ir.ResultRead
		}
	}
	return ir.ResultPassed
}

// usesReceived reports whether instr is a select, or a receive whose value is used.
func usesReceived(instr ssa.Instruction) bool {
	_, isSelect := instr.(*ssa.Select)
	receive, ok := instr.(*ssa.UnOp)
	return isSelect || ok && receive.Op == token.ARROW && isResultUsed(receive, 0)
}

// errorEscapes reports whether the error result of call, or a value made from it, may
// be returned, sent, thrown or stored outside the function's own variables.
func errorEscapes(call *ssa.Call) bool {
	if call == nil {
		return false
	}
	_, tuple := call.Type().(*types.Tuple)
	values := []ssa.Value{call}
	for i := 0; i < len(values); i++ {
		for _, use := range *values[i].Referrers() {
			next, _ := use.(ssa.Value)
			switch use := use.(type) {
			case *ssa.Return, *ssa.Send, *ssa.Select, *ssa.Panic, *ssa.MakeClosure:
				return true
			case *ssa.Store:
				next = use.Addr
				if field, ok := next.(*ssa.FieldAddr); ok {
					next = field.X
				}
				if baseAlloc(next) == nil {
					return true
				}
				next = baseAlloc(next)
			case *ssa.MapUpdate:
				if _, local := use.Map.(*ssa.MakeMap); !local {
					return true
				}
				next = use.Map
			}
			mayHoldError := next != nil && (i > 0 || !tuple || ssax.IsError(next.Type()))
			if mayHoldError && !slices.Contains(values, next) {
				values = append(values, next)
			}
		}
	}
	return false
}
