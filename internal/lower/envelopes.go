package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// An envelope is a user-defined struct that carries messages through a channel,
// such as a task for a worker pool. A value received from a channel of this type
// counts as a delivered message. Because the type decides, the analysis does not
// need to know where the channel is created or stored.
type envelope struct {
	broker  string
	senders []string // symbols of the functions that send the type
}

// findEnvelopes finds the structs that are built from messages and sent on
// channels. It iterates because one envelope may wrap another.
func (p *Lowerer) findEnvelopes() {
	var fns []*ssa.Function
	for _, u := range p.Units {
		if pkg := p.SSA.Package(u.Types); pkg != nil {
			for _, fn := range p.DeclaredIn(pkg) {
				fns = append(fns, WithClosures(fn)...)
			}
		}
	}
	for range limit.EnvelopeNesting.Max() {
		known := len(p.types.envelopes)
		for _, fn := range fns {
			p.findEnvelopesIn(fn)
		}
		if len(p.types.envelopes) == known {
			return
		}
	}
	p.out.Limits.Record(limit.EnvelopeNesting, "")
}

// WithClosures returns fn and all function literals nested in it.
func WithClosures(fn *ssa.Function) []*ssa.Function {
	out := []*ssa.Function{fn}
	for _, a := range fn.AnonFuncs {
		out = append(out, WithClosures(a)...)
	}
	return out
}

func (p *Lowerer) findEnvelopesIn(fn *ssa.Function) {
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			switch i := instr.(type) {
			case *ssa.Send:
				p.recordEnvelope(fn, i.X)
			case *ssa.Select:
				for _, s := range i.States {
					if s.Dir == types.SendOnly {
						p.recordEnvelope(fn, s.Send)
					}
				}
			}
		}
	}
}

// recordEnvelope records the type of the sent value v if it is a user-defined
// struct built from a message.
func (p *Lowerer) recordEnvelope(fn *ssa.Function, v ssa.Value) {
	n, ok := types.Unalias(typeutil.Dereference(v.Type())).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || p.Catalog.HasPackage(n.Obj().Pkg().Path()) || p.types.Of(n) != "" {
		return
	}
	if _, ok := n.Underlying().(*types.Struct); !ok {
		return
	}
	known := p.types.envelopes[n.Origin()]
	if known != nil && slices.Contains(known.senders, ssax.FuncSymbol(fn)) {
		return
	}
	m := &messageSearch{p: p, seen: map[ssa.Value]bool{}}
	if !m.visit(v, limit.EnvelopeDepth.Max()) {
		if m.truncated {
			p.out.Limits.Record(limit.EnvelopeDepth, ssax.FuncSymbol(fn))
		}
		return
	}
	if known == nil {
		known = &envelope{broker: m.broker}
		p.types.envelopes[n.Origin()] = known
	}
	known.senders = append(known.senders, ssax.FuncSymbol(fn))
	key := types.TypeString(n.Origin(), nil)
	p.out.Feeders[key] = append(p.out.Feeders[key], ssax.FuncSymbol(fn))
}

// messageSearch searches the values that a value is computed from for a message,
// within one function.
type messageSearch struct {
	p         *Lowerer
	seen      map[ssa.Value]bool
	broker    string
	truncated bool // the search reached its depth limit
}

func (m *messageSearch) exhausted(depth int) bool {
	m.truncated = m.truncated || depth <= 0
	return depth <= 0
}

func (m *messageSearch) visit(v ssa.Value, depth int) bool {
	if v == nil || m.seen[v] || m.exhausted(depth) {
		return false
	}
	m.seen[v] = true
	if m.isMessage(v.Type()) {
		return true
	}
	switch x := v.(type) {
	case *ssa.Const, *ssa.Function, *ssa.Global, *ssa.Parameter, *ssa.FreeVar, *ssa.Builtin:
		return false
	case *ssa.Call:
		return m.visitCall(x, depth)
	case *ssa.Alloc:
		return m.visitStores(x, depth)
	}
	i, ok := v.(ssa.Instruction)
	if !ok {
		return false
	}
	for _, op := range i.Operands(nil) {
		if m.visit(*op, depth-1) {
			return true
		}
	}
	return false
}

// isMessage reports whether t is a message or envelope type, and records its
// broker.
func (m *messageSearch) isMessage(t types.Type) bool {
	broker, ok := m.p.types.deliveryOf(t)
	if ok {
		m.broker = broker
	}
	return ok
}

// visitCall reports whether c receives a message, or is not in the catalog and
// takes one.
func (m *messageSearch) visitCall(c *ssa.Call, depth int) bool {
	if e := m.p.entries.of(&c.Call); e != nil {
		if e.Kind == catalog.Receive {
			m.broker = e.Broker
		}
		return e.Kind == catalog.Receive
	}
	return m.visitAll(ssax.OperandsOf(&c.Call), depth-1)
}

func (m *messageSearch) visitAll(vs []ssa.Value, depth int) bool {
	for _, v := range vs {
		if m.visit(v, depth) {
			return true
		}
	}
	return false
}

// visitStores reports whether message data is stored in variable a or its fields,
// directly or by a call such as json.Unmarshal.
func (m *messageSearch) visitStores(a ssa.Value, depth int) bool {
	for _, r := range *a.Referrers() {
		switch x := r.(type) {
		case *ssa.Store:
			if x.Addr == a && m.visit(x.Val, depth-1) {
				return true
			}
		case *ssa.FieldAddr:
			if !m.exhausted(depth-1) && m.visitStores(x, depth-1) {
				return true
			}
		case *ssa.MakeInterface:
			if !m.exhausted(depth-1) && m.visitStores(x, depth-1) {
				return true
			}
		case *ssa.Call:
			if m.visitAll(ssax.OperandsOf(&x.Call), depth-1) {
				return true
			}
		}
	}
	return false
}
