package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file follows a reference of an [ir.Lineage] one step into another function:
//
//   - from a parameter to the argument of a call,
//   - from a captured variable to the value that the enclosing function binds,
//   - from a result or mutated argument of a call to what the callee returns or stores,
//   - from a variable to what a closure stores in it.
//
// A step to a caller follows the chain of frames (see context.go) if that has the call, and otherwise
// leads to all callers.

// framedLineage is a lineage together with the frame that it belongs to.
type framedLineage struct {
	frame   *frame
	lineage *ir.Lineage
}

// resolveRef returns the lineages in other functions that ref refers to. An empty
// result means unknown.
func (tr *Tracer) resolveRef(fr *frame, ref ir.LineageRef) []framedLineage {
	switch ref.Kind {
	case ir.RefParam, ir.RefFree:
		return tr.resolveInput(fr, input{f: fr.f, ref: ref})
	case ir.RefCall, ir.RefMutation:
		return tr.resolveCall(fr, ref)
	case ir.RefCapture:
		return tr.closureWrite(fr, ref)
	}
	return nil
}

// resolveInput returns the value of in on the call chain of fr, or else for all callers.
func (tr *Tracer) resolveInput(fr *frame, in input) []framedLineage {
	if bound, ok := tr.bind(fr, in); ok {
		return []framedLineage{bound}
	}
	switch in.ref.Kind {
	case ir.RefFree:
		if parent := tr.graph.prog.Funcs[in.f.Parent]; parent != nil {
			return []framedLineage{captured(&frame{f: parent}, in)}
		}
	case ir.RefParam:
		if tr.graph.handlers.IsMessageParam(in.f, in.ref.Index) {
			return nil // the message is a source, and is traced no further
		}
		if args := tr.argumentsOfCallers(in); len(args) > 0 {
			return args
		}
		return tr.iteratedValues(in.f) // only a library calls the function
	}
	return nil
}

// bind returns the value of in, and whether the call chain of fr determines it.
func (tr *Tracer) bind(fr *frame, in input) (framedLineage, bool) {
	if in.ref.Kind == ir.RefFree {
		if parent := fr.find(in.f.Parent); parent != nil {
			return captured(parent, in), true
		}
		if in.f == fr.f && fr.caller != nil && fr.caller.createsOnce(in.f) { // the receiver of a method value
			return captured(fr.caller, in), true
		}
	} else if in.f == fr.f {
		return tr.argument(fr, in.ref)
	}
	return framedLineage{}, false
}

// argument returns the argument that the call of frame fr passes for parameter ref,
// and whether that call is known.
func (tr *Tracer) argument(fr *frame, ref ir.LineageRef) (framedLineage, bool) {
	if fr.node == nil || fr.caller == nil {
		return framedLineage{}, false
	}
	isCertain := fr.node.Static == fr.f.Symbol || fr.caller.funcOf(fr.node.Dynamic) == fr.f.Symbol
	if !isCertain && !tr.graph.calls.MayCall(fr.caller.f, fr.node, fr.f.Symbol) {
		return framedLineage{}, false
	}
	return framedLineage{frame: fr.caller, lineage: argumentOf(fr.node, ref)}, true
}

// argumentsOfCallers returns what each caller passes for param.
func (tr *Tracer) argumentsOfCallers(param input) (args []framedLineage) {
	for _, call := range tr.Callers(param.f) {
		ref := param.ref
		if ref.Field != "" && tr.graph.descends(call, param) {
			ref.Field = "" // in a recursion such as walk(node.Left), the field path would grow with each call
		}
		caller, lost := &frame{f: call.Func}, ir.Sources(0)
		if ref.Field, lost = tr.graph.shorten(call.Node, ref.Field); lost != 0 {
			args = append(args, framedLineage{frame: caller, lineage: &ir.Lineage{Sources: lost}})
		}
		args = append(args, framedLineage{frame: caller, lineage: argumentOf(call.Node, ref)})
	}
	return args
}

// iteratedValues returns the collections whose elements a library passes to body. It returns nil unless
// every use of body is an iteration over a known collection.
func (tr *Tracer) iteratedValues(body *ir.Func) (out []framedLineage) {
	for _, at := range tr.graph.calls.Handovers(body.Symbol) {
		var collection *ir.Lineage
		switch source := iterationSource(at); {
		case source == nil:
			return nil
		case source.Entry != nil && source.Entry.Kind == catalog.Receive:
			collection = &ir.Lineage{Sources: ir.FromMessage}
		case source.Entry != nil, source.Static == "": // a client or an unknown callee may fetch the elements
			return nil
		case len(source.ArgLineage) == 0, source.ArgLineage[0].IsEmpty(): // it is given no collection
			return nil
		default:
			collection = source.ArgLineage[0].Flatten()
		}
		out = append(out, framedLineage{frame: &frame{f: at.Func}, lineage: collection})
	}
	return out
}

// iterationSource returns the call that supplies the elements for the function that handover passes
// to a library, or nil if handover is no iteration. That call is slices.Values or EachTopic in:
//
//	for x := range slices.Values(batch) { body }
//	batch.EachTopic(body)
func iterationSource(handover ir.Call) *ir.Node {
	n := handover.Node
	if seq := n.Dynamic.Unwrap(); seq != nil && seq.Kind == ir.ValueCall {
		return handover.Func.Node(seq.Index)
	}
	switch callback := n.Callback(); {
	case callback.Runs == catalog.ForEach:
		return n
	case callback.Library == "" && heuristic.IterationFunc.Matches(n.Text): // outside the catalog, the name decides
		return n
	}
	return nil
}

// createsOnce reports whether the function of fr creates the method value f, such as s.handle, exactly once.
// A method value captures its receiver like a closure, but has no enclosing function.
func (fr *frame) createsOnce(f *ir.Func) bool {
	count := 0
	for _, closure := range fr.f.Closures {
		count += ir.Btoi(closure.Symbol == f.Symbol)
	}
	return count == 1
}

// captured returns the value that parent binds to a captured variable of its closure.
func captured(parent *frame, in input) framedLineage {
	for _, closure := range parent.f.Closures {
		if closure.Symbol == in.f.Symbol {
			variable := ir.LineageRef{Result: in.ref.Index, Field: in.ref.Field} // selectRef indexes by Result
			return framedLineage{frame: parent, lineage: selectRef(closure.Captures, variable)}
		}
	}
	return framedLineage{frame: parent}
}

// closureWrite returns the data that a closure stores in a captured variable, if the closure is known.
func (tr *Tracer) closureWrite(fr *frame, ref ir.LineageRef) []framedLineage {
	if ref.Index < len(fr.f.Closures) {
		if g := tr.graph.prog.Funcs[fr.f.Closures[ref.Index].Symbol]; g != nil {
			return []framedLineage{{frame: &frame{f: g, caller: fr}, lineage: selectRef(g.FreeWrites, ref)}}
		}
	}
	return nil
}

// resolveCall returns the lineages on which ref, a result or mutated argument of a call, depends in
// each callee. The result is empty if no callee is known.
func (tr *Tracer) resolveCall(fr *frame, ref ir.LineageRef) []framedLineage {
	n := fr.f.Node(ref.Index)
	if n == nil {
		return nil
	}
	callees := tr.graph.prog.Lookup(tr.calleesIn(fr, n)...)
	if !slices.ContainsFunc(callees, func(callee *ir.Func) bool { return !forwardsToInterface(callee, n) }) {
		return nil
	}
	var out []framedLineage
	if ref.Kind == ir.RefCall && readsMessage(n) {
		// The library implements the interface too, and its method returns a part of the message.
		out = append(out, framedLineage{frame: fr, lineage: n.ArgLineage[0]})
	}
	for _, callee := range callees {
		outputs := callee.ResultLineage
		if ref.Kind == ir.RefMutation {
			outputs = callee.ParamWrites
		}
		output := selectRef(outputs, ref)
		out = append(out, framedLineage{frame: &frame{f: callee, node: n, caller: fr}, lineage: output})
		if ref.Kind != ir.RefCall {
			continue
		}
		// A callee that returns one of several constants is assumed to choose by its arguments.
		if len(output.Constants()) > 1 && output.IsConstant() {
			for _, arg := range n.ArgLineage {
				out = append(out, framedLineage{frame: fr, lineage: arg})
			}
		}
		if tr.controlDeps && ref.Result == callee.BoolResult { // a predicate depends on what it tests
			out = append(out, tr.branchInputs(&frame{f: callee, node: n, caller: fr})...)
		}
	}
	return out
}

// forwardsToInterface reports whether g, a callee of n, is only promoted from the interface
// that n calls. Such a method says nothing about the result:
//
//	type traced struct{ jetstream.Msg }
func forwardsToInterface(g *ir.Func, n *ir.Node) bool {
	repeatsCall := func(m *ir.Node) bool { return m.Iface == n.Iface && m.Method == n.Method }
	return n.Iface != "" && g.Synthetic && g.Any(repeatsCall)
}

// readsMessage reports whether n calls a method of a library's interface for messages.
func readsMessage(n *ir.Node) bool {
	if n.Iface == "" || len(n.ArgLineage) == 0 {
		return false
	}
	receiver := n.Arg(catalog.ReceiverArg)
	return receiver != nil && receiver.Class == catalog.Message
}

// branchInputs returns the data that a function without durable effects branches
// on, excluding existence tests.
func (tr *Tracer) branchInputs(fr *frame) []framedLineage {
	const durable = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal
	if tr.graph.summary.Reach(fr.f.Symbol)&durable != 0 {
		return nil
	}
	var out []framedLineage
	for i := range fr.f.Blocks {
		if fork := fr.f.Blocks[i].DataTest(); fork != nil && fork.Found == ir.SideEither {
			out = append(out, framedLineage{frame: fr, lineage: fork.From})
		}
	}
	return out
}
