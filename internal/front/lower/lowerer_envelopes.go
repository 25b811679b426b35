package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An envelope is a user-defined struct that carries messages through a channel,
// such as a task for a worker pool. A value received from a channel of this type
// counts as a delivered message. Because the type decides, the analysis does not
// need to know where the channel is created or stored.

// findEnvelopes finds the structs that are built from messages and sent on
// channels. It iterates because one envelope may wrap another.
func (p *Lowerer) findEnvelopes() {
	for known := -1; known < len(p.types.envelopes); {
		known = len(p.types.envelopes)
		for _, fn := range p.declared {
			p.inFunc(fn, p.findEnvelopesIn)
		}
	}
}

// withClosures returns fn and all function literals nested in it.
func withClosures(fn *ssa.Function) []*ssa.Function {
	out := []*ssa.Function{fn}
	for _, a := range fn.AnonFuncs {
		out = append(out, withClosures(a)...)
	}
	return out
}

func (p *Lowerer) findEnvelopesIn(fn *ssa.Function) {
	for instr := range ssax.AllInstrs(fn) {
		for _, op := range ssax.ChanOps(instr) {
			if op.Dir == types.SendOnly {
				p.recordEnvelope(fn, op.Send)
			}
		}
	}
}

// recordEnvelope records the type of the sent value v if it is a user-defined
// struct built from a message, or an interface around a struct that holds one.
func (p *Lowerer) recordEnvelope(fn *ssa.Function, v ssa.Value) {
	n, ok := types.Unalias(typeutil.Dereference(v.Type())).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || p.Catalog.HasPackage(n.Obj().Pkg().Path()) || p.types.Of(n) != "" {
		return
	}
	_, isStruct := n.Underlying().(*types.Struct)
	broker, holdsMessage := p.types.holdsMessages(ssax.Unbox(v).Type())
	if !isStruct && !(types.IsInterface(n) && holdsMessage) {
		return
	}
	key := types.TypeString(n.Origin(), nil)
	_, known := p.types.envelopes[n.Origin()]
	if known && slices.Contains(p.out.Feeders[key], ssax.FuncSymbol(fn)) {
		return
	}
	if isStruct {
		if broker, holdsMessage = p.messageIn(v); !holdsMessage {
			return
		}
	}
	if !known {
		p.types.envelopes[n.Origin()] = broker
	}
	p.out.Feeders[key] = append(p.out.Feeders[key], ssax.FuncSymbol(fn))
}

// messageIn reports whether v is computed from a message in its function, and
// returns the broker of that message.
func (p *Lowerer) messageIn(v ssa.Value) (broker string, found bool) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		if found {
			return 0
		}
		broker, found = p.types.deliveryOf(v.Type())
		if call, ok := v.(*ssa.Call); ok && !found {
			if e := p.entries.of(&call.Call); e != nil {
				broker, found = e.Broker, e.Kind == catalog.Receive
				return 0
			}
		}
		return defs.AllEdges
	}, v)
	return broker, found
}
