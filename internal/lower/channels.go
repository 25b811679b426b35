package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

func (b *builder) sendNode(i *ssa.Send) *ir.Node {
	n := &ir.Node{Pos: b.p.position(i.Pos()), Text: b.p.sent(i.Pos()), Origins: b.originsOf(i.X)}
	if !wakesUp(i.Chan) {
		n.Args = []*ir.Value{b.value(i.Chan, valueDepth), b.value(i.X, valueDepth)}
		n.From = b.lineages([]ssa.Value{i.Chan, i.X})
		n.Sent = n.Args[1:]
	}
	return n
}

// selectNode is the sends of a select; which one is taken is not known.
func (b *builder) selectNode(i *ssa.Select) *ir.Node {
	n := &ir.Node{Pos: b.p.position(i.Pos()), Text: "select"}
	received := 0
	for _, s := range i.States {
		if s.Dir == types.SendOnly {
			n.Pos, n.Text = b.p.position(s.Pos), b.p.sent(s.Pos)
			if !wakesUp(s.Chan) {
				n.Args = append(n.Args, b.value(s.Chan, valueDepth))
				n.From = append(n.From, b.lineages([]ssa.Value{s.Send})...)
				n.Sent = append(n.Sent, b.value(s.Send, valueDepth))
			}
			continue
		}
		c := b.value(s.Chan, valueDepth)
		n.Received = append(n.Received, c)
		delivers(n, b, s.Chan.Type())
		if uses(i, received+2) { // after the index and ok
			n.Taken = append(n.Taken, c)
		}
		received++
	}
	return n
}

func (b *builder) receiveNode(i *ssa.UnOp) *ir.Node {
	n := &ir.Node{Pos: b.p.position(i.Pos()), Args: []*ir.Value{b.value(i.X, valueDepth)}}
	delivers(n, b, i.X.Type())
	if uses(i, 0) {
		n.Taken = n.Args
	}
	return n
}

// wakesUp: what is sent on a channel of struct{} or bool says no more than that
// there is something to look for; the receiver finds it elsewhere.
func wakesUp(ch ssa.Value) bool {
	c, ok := ch.Type().Underlying().(*types.Chan)
	if !ok {
		return false
	}
	s, empty := c.Elem().Underlying().(*types.Struct)
	return empty && s.NumFields() == 0 || ssax.IsBool(c.Elem())
}

// uses reports whether a received value is looked at, where it is one of several
// results the one at an index.
func uses(v ssa.Value, index int) bool {
	if v.Referrers() == nil {
		return false
	}
	_, tuple := v.Type().(*types.Tuple)
	for _, r := range *v.Referrers() {
		if e, ok := r.(*ssa.Extract); !tuple || ok && e.Index == index && e.Referrers() != nil && len(*e.Referrers()) > 0 {
			return true
		}
	}
	return false
}
