package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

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
	for range 3 {
		known := len(p.Classes.Envelopes)
		for _, fn := range fns {
			p.findEnvelopesIn(fn)
		}
		if len(p.Classes.Envelopes) == known {
			return
		}
	}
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
	n, ok := types.Unalias(ssax.Deref(v.Type())).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || p.Catalog.HasPackage(n.Obj().Pkg().Path()) || p.Classes.Of(n) != "" {
		return
	}
	if _, ok := n.Underlying().(*types.Struct); !ok {
		return
	}
	known := p.Classes.Envelopes[n.Origin()]
	if known != nil && slices.Contains(known.Senders, ssax.FuncSymbol(fn)) {
		return
	}
	m := &messageSearch{p: p, seen: map[ssa.Value]bool{}}
	if !m.visit(v, 14) {
		return
	}
	if known == nil {
		known = &ssax.Envelope{Broker: m.broker}
		p.Classes.Envelopes[n.Origin()] = known
	}
	known.Senders = append(known.Senders, ssax.FuncSymbol(fn))
	key := types.TypeString(n.Origin(), nil)
	p.out.Feeders[key] = append(p.out.Feeders[key], ssax.FuncSymbol(fn))
}

// messageSearch searches the values that a value is computed from for a message,
// within one function.
type messageSearch struct {
	p      *Lowerer
	seen   map[ssa.Value]bool
	broker string
}

func (m *messageSearch) visit(v ssa.Value, depth int) bool {
	if v == nil || depth == 0 || m.seen[v] {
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
	broker, ok := deliveryOf(m.p.Classes, t)
	if ok {
		m.broker = broker
	}
	return ok
}

// visitCall reports whether c receives a message, or is not in the catalog and
// takes one.
func (m *messageSearch) visitCall(c *ssa.Call, depth int) bool {
	b := &funcBuilder{p: m.p, cat: m.p.Catalog, classes: m.p.Classes, fn: c.Parent()}
	if e := b.entryOf(&c.Call); e != nil {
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
			if depth > 1 && m.visitStores(x, depth-1) {
				return true
			}
		case *ssa.MakeInterface:
			if depth > 1 && m.visitStores(x, depth-1) {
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

// deliveryOf reports whether t is a message or envelope type, and returns its
// broker if known.
func deliveryOf(c *ssax.Classifier, t types.Type) (broker string, ok bool) {
	if c.Of(t) == catalog.Message {
		return brokerOf(c, t), true
	}
	if k := envelopeOf(c, t); k != nil {
		return k.Broker, true
	}
	return "", false
}

// envelopeOf returns the envelope that t is or points to, or nil.
func envelopeOf(c *ssax.Classifier, t types.Type) *ssax.Envelope {
	if n, ok := types.Unalias(ssax.Deref(t)).(*types.Named); ok {
		return c.Envelopes[n.Origin()]
	}
	return nil
}

// brokerOf returns the broker that the catalog lists for t, or "".
func brokerOf(c *ssax.Classifier, t types.Type) string {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return ""
	}
	e, _ := c.Cat.Type(n.Obj().Pkg().Path(), n.Obj().Name())
	return e.Broker
}

// holdsMessages reports whether t is a slice of messages or a user-defined struct
// with a message field, and returns their broker.
func (p *Lowerer) holdsMessages(t types.Type) (broker string, ok bool) {
	if s, ok := t.Underlying().(*types.Slice); ok {
		return brokerOf(p.Classes, s.Elem()), p.Classes.Of(s.Elem()) == catalog.Message
	}
	n, ok := types.Unalias(ssax.Deref(t)).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || !p.IsAnalyzed(n.Obj().Pkg()) {
		return "", false
	}
	if s, ok := n.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if p.Classes.Of(f.Type()) == catalog.Message {
				return brokerOf(p.Classes, f.Type()), true
			}
		}
	}
	return "", false
}
