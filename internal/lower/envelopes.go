package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// findCarriers finds the structs that are made from deliveries and sent through
// channels. One may be made from another.
func (p *Lowerer) findCarriers() {
	var fns []*ssa.Function
	for _, u := range p.Units {
		if pkg := p.SSA.Package(u.Types); pkg != nil {
			for _, fn := range p.DeclaredIn(pkg) {
				fns = append(fns, WithLiterals(fn)...)
			}
		}
	}
	for range 3 {
		known := len(p.Classes.Carriers)
		for _, fn := range fns {
			p.carriersIn(fn)
		}
		if len(p.Classes.Carriers) == known {
			return
		}
	}
}

func WithLiterals(fn *ssa.Function) []*ssa.Function {
	out := []*ssa.Function{fn}
	for _, a := range fn.AnonFuncs {
		out = append(out, WithLiterals(a)...)
	}
	return out
}

func (p *Lowerer) carriersIn(fn *ssa.Function) {
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			switch i := instr.(type) {
			case *ssa.Send:
				p.carrier(fn, i.X)
			case *ssa.Select:
				for _, s := range i.States {
					if s.Dir == types.SendOnly {
						p.carrier(fn, s.Send)
					}
				}
			}
		}
	}
}

// carrier notes the type of a value that is sent, if it is a struct that no library of
// the catalog has, and made from a delivery.
func (p *Lowerer) carrier(fn *ssa.Function, v ssa.Value) {
	n, ok := types.Unalias(ssax.PointedTo(v.Type())).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || p.Catalog.HasPackage(n.Obj().Pkg().Path()) || p.Classes.Of(n) != "" {
		return
	}
	if _, ok := n.Underlying().(*types.Struct); !ok {
		return
	}
	known := p.Classes.Carriers[n.Origin()]
	if known != nil && slices.Contains(known.Feeders, ssax.SymbolOf(fn)) {
		return
	}
	m := &material{p: p, seen: map[ssa.Value]bool{}}
	if !m.delivered(v, 14) {
		return
	}
	if known == nil {
		known = &ssax.Carrier{Broker: m.broker}
		p.Classes.Carriers[n.Origin()] = known
	}
	known.Feeders = append(known.Feeders, ssax.SymbolOf(fn))
	key := types.TypeString(n.Origin(), nil)
	p.out.Feeders[key] = append(p.out.Feeders[key], ssax.SymbolOf(fn))
}

// material looks for a delivery among what a value is made from, within a function.
type material struct {
	p      *Lowerer
	seen   map[ssa.Value]bool
	broker string
}

func (m *material) delivered(v ssa.Value, depth int) bool {
	if v == nil || depth == 0 || m.seen[v] {
		return false
	}
	m.seen[v] = true
	if m.of(v.Type()) {
		return true
	}
	switch x := v.(type) {
	case *ssa.Const, *ssa.Function, *ssa.Global, *ssa.Parameter, *ssa.FreeVar, *ssa.Builtin:
		return false
	case *ssa.Call:
		return m.called(x, depth)
	case *ssa.Alloc:
		return m.stored(x, depth)
	}
	i, ok := v.(ssa.Instruction)
	if !ok {
		return false
	}
	for _, op := range i.Operands(nil) {
		if m.delivered(*op, depth-1) {
			return true
		}
	}
	return false
}

// of: a value of a delivery's type.
func (m *material) of(t types.Type) bool {
	broker, ok := deliveryOf(m.p.Classes, t)
	if ok {
		m.broker = broker
	}
	return ok
}

// called: what a library is asked for, or what is made from an argument.
func (m *material) called(c *ssa.Call, depth int) bool {
	b := &builder{p: m.p, cat: m.p.Catalog, classes: m.p.Classes, fn: c.Parent()}
	if e := b.entryOf(&c.Call); e != nil {
		if e.Kind == catalog.Receive {
			m.broker = e.Broker
		}
		return e.Kind == catalog.Receive
	}
	return m.any(ssax.OperandsOf(&c.Call), depth-1)
}

func (m *material) any(vs []ssa.Value, depth int) bool {
	for _, v := range vs {
		if m.delivered(v, depth) {
			return true
		}
	}
	return false
}

// stored: what is stored in a variable, in its fields, or through its address by
// what is given a delivery too, as json.Unmarshal is.
func (m *material) stored(a ssa.Value, depth int) bool {
	for _, r := range *a.Referrers() {
		switch x := r.(type) {
		case *ssa.Store:
			if x.Addr == a && m.delivered(x.Val, depth-1) {
				return true
			}
		case *ssa.FieldAddr:
			if depth > 1 && m.stored(x, depth-1) {
				return true
			}
		case *ssa.MakeInterface:
			if depth > 1 && m.stored(x, depth-1) {
				return true
			}
		case *ssa.Call:
			if m.any(ssax.OperandsOf(&x.Call), depth-1) {
				return true
			}
		}
	}
	return false
}

// deliveryOf tells the types of deliveries, and of what carries them, with their
// broker where the type tells.
func deliveryOf(c *ssax.Classes, t types.Type) (broker string, ok bool) {
	if c.Of(t) == catalog.Message {
		return brokerOf(c, t), true
	}
	if k := carrierOf(c, t); k != nil {
		return k.Broker, true
	}
	return "", false
}

func carrierOf(c *ssax.Classes, t types.Type) *ssax.Carrier {
	if n, ok := types.Unalias(ssax.PointedTo(t)).(*types.Named); ok {
		return c.Carriers[n.Origin()]
	}
	return nil
}

func brokerOf(c *ssax.Classes, t types.Type) string {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return ""
	}
	e, _ := c.Cat.Type(n.Obj().Pkg().Path(), n.Obj().Name())
	return e.Broker
}

// holdsDeliveries: a list of deliveries, or a struct of the program's own with one
// in a field, and their broker.
func (p *Lowerer) holdsDeliveries(t types.Type) (broker string, ok bool) {
	if s, ok := t.Underlying().(*types.Slice); ok {
		return brokerOf(p.Classes, s.Elem()), p.Classes.Of(s.Elem()) == catalog.Message
	}
	n, ok := types.Unalias(ssax.PointedTo(t)).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || !p.Own(n.Obj().Pkg()) {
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
