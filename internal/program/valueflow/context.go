package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file answers questions about a value in a calling context, which is a path of calls that leads
// to the function of the value. Given
//
//	func handle(m Message) { save(m.ID) }
//	func seed()            { save("demo") }
//
// the parameter of save comes only from the message on the path through handle. A path is turned into a
// chain of frames, one for each function, and each linked to the frame of its caller.

// At returns the sources of a lineage in the last function of path. Parameters
// are resolved along path, and over all callers above its first function.
func (tr *Tracer) At(path []ir.Call, lineage *ir.Lineage) ir.Sources {
	return tr.traceAt(path, lineage, allCallers).sources
}

// SourcesWithin returns the sources of lineage at the end of path, without following the
// parameters of the path's first function to their callers.
func (tr *Tracer) SourcesWithin(path []ir.Call, lineage *ir.Lineage) ir.Sources {
	v := tr.traceAt(path, lineage, withinChain)
	if len(v.inputs) > 0 {
		return v.sources | ir.FromUnknown
	}
	return v.sources
}

// find returns the innermost frame of the named function among fr and its callers, or nil.
func (fr *frame) find(symbol string) *frame {
	for fr != nil && fr.f.Symbol != symbol {
		fr = fr.caller
	}
	return fr
}

// Inputs describes a value in terms of the parameters of the first function of a
// call chain, constants and other sources.
type Inputs struct {
	Params []ir.LineageRef // the parameters, or their fields, on which the value depends
	Consts []string
	Rest   ir.Sources // the sources that the value has apart from Params
}

// UsesReceiver reports whether the value depends on a field of the receiver of f, the first function of the chain.
func (in Inputs) UsesReceiver(f *ir.Func) bool {
	return f.Method && slices.ContainsFunc(in.Params, func(r ir.LineageRef) bool { return r.Index == 0 && r.Field != "" })
}

// InputsAt resolves lineage along path without considering the callers of its first
// function.
func (tr *Tracer) InputsAt(path []ir.Call, lineage *ir.Lineage) Inputs {
	v := tr.traceAt(path, lineage, withinChain)
	out := Inputs{Consts: tr.graph.consts(v), Rest: v.sources}
	for _, in := range v.inputs {
		if in.f == path[0].Func && in.ref.Kind == ir.RefParam {
			out.Params = append(out.Params, in.ref)
		} else {
			out.Rest |= ir.FromUnknown
		}
	}
	return out
}

// framesOf returns the frame of the last function of path, or an empty frame for an empty path.
func framesOf(path []ir.Call) *frame {
	frames := make([]frame, max(len(path), 1))
	for i, call := range path {
		frames[i].f = call.Func
		if i > 0 {
			frames[i].caller, frames[i].node = &frames[i-1], path[i-1].Node
		}
	}
	return &frames[len(frames)-1]
}

// CalleesAt returns the callees of the last call of path, given the functions
// that the earlier calls pass down.
func (tr *Tracer) CalleesAt(path []ir.Call) []string {
	return tr.calleesIn(framesOf(path), path[len(path)-1].Node)
}

// CalleesDependOnPath reports whether [Tracer.CalleesAt] may differ between two paths to the call n.
func CalleesDependOnPath(n *ir.Node) bool {
	v := n.Dynamic.Unwrap()
	return n.Static == "" && v != nil && (v.Kind == ir.ValueParam || v.Kind == ir.ValueFree)
}

// calleesIn returns the callees of n in frame fr. A function parameter resolves to
// the argument of that frame's call.
func (tr *Tracer) calleesIn(fr *frame, n *ir.Node) []string {
	if fn := fr.funcOf(n.Dynamic); fn != "" && n.Static == "" {
		return []string{fn}
	}
	return tr.Callees(fr.f, n)
}

// funcOf returns the function that v is bound to in frame fr, or "".
func (fr *frame) funcOf(v *ir.Value) string {
	switch v = v.Unwrap(); {
	case v == nil:
		return ""
	case v.Kind == ir.ValueFunc, v.Kind == ir.ValueClosure:
		return v.Name
	case v.Kind == ir.ValueParam, v.Kind == ir.ValueFree:
		bound, owner := fr.binding(v)
		return owner.funcOf(bound)
	}
	return ""
}

// binding returns the value bound to a parameter or captured variable and its
// frame, or nil if unknown.
func (fr *frame) binding(v *ir.Value) (*ir.Value, *frame) {
	if v.Kind == ir.ValueParam {
		switch {
		case fr.caller == nil, fr.node == nil: // the call is not known
			return nil, nil
		case v.Index >= len(fr.node.Args), fr.node.Entry != nil: // the arguments are for a function in between
			return nil, nil
		}
		return fr.node.Args[v.Index], fr.caller
	}
	parent := fr.caller.find(fr.f.Parent)
	if parent == nil {
		return nil, nil
	}
	return capturedValue(parent.f, fr.f, v.Index), parent
}
