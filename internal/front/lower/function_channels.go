package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

func (b *funcBuilder) sendNode(i *ssa.Send) *ir.Node {
	n := &ir.Node{Pos: b.syntax.position(i.Pos()), Text: b.syntax.sendText(i.Pos()), Origins: b.originsOf(i.X)}
	if !isSignalChan(i.Chan) {
		n.Args = []*ir.Value{b.values.of(i.Chan), b.values.of(i.X)}
		n.ArgLineage = b.deps.lineages([]ssa.Value{i.Chan, i.X})
		n.Edit().Sent = n.Args[1:]
	}
	return n
}

// selectNode lowers a select statement to one node that covers all of its cases.
func (b *funcBuilder) selectNode(i *ssa.Select) *ir.Node {
	n := &ir.Node{Pos: b.syntax.position(i.Pos()), Text: "select"}
	received := 0
	for _, s := range i.States {
		if s.Dir == types.SendOnly {
			n.Pos, n.Text = b.syntax.position(s.Pos), b.syntax.sendText(s.Pos)
			n.Edit().TriesSend = true // a select with a single case is built as a plain send
			if !isSignalChan(s.Chan) {
				n.Args = append(n.Args, b.values.of(s.Chan))
				n.ArgLineage = append(n.ArgLineage, b.deps.lineages([]ssa.Value{s.Send})...)
				n.Edit().Sent = append(n.Sent(), b.values.of(s.Send))
			}
			continue
		}
		c := b.values.of(s.Chan)
		n.Edit().Received = append(n.Received(), c)
		b.markReceive(n, s.Chan.Type())
		if isResultUsed(i, received+2) { // after the index and ok
			n.Edit().Consumed = append(n.Consumed(), c)
		}
		received++
	}
	return n
}

func (b *funcBuilder) receiveNode(i *ssa.UnOp) *ir.Node {
	n := &ir.Node{Pos: b.syntax.position(i.Pos()), Args: []*ir.Value{b.values.of(i.X)}}
	b.markReceive(n, i.X.Type())
	if isResultUsed(i, 0) {
		n.Edit().Consumed = n.Args
	}
	return n
}

// isSignalChan reports whether ch is a channel of struct{}, bools, times or durations. It wakes its
// receiver or moves a timer, but carries no data.
func isSignalChan(ch ssa.Value) bool {
	c, ok := ch.Type().Underlying().(*types.Chan)
	if !ok {
		return false
	}
	s, empty := c.Elem().Underlying().(*types.Struct)
	return empty && s.NumFields() == 0 || ssax.IsBool(c.Elem()) || ssax.TypeSymbol(c.Elem()).Package == "time"
}

// isResultUsed reports whether v is used or, if v is a tuple, its element at index.
func isResultUsed(v ssa.Value, index int) bool {
	if _, tuple := v.Type().(*types.Tuple); !tuple {
		return len(*v.Referrers()) > 0
	}
	return ssax.HasUse(v, func(e *ssa.Extract) bool { return e.Index == index && len(*e.Referrers()) > 0 })
}

// markReceive records in n whether the channel type t yields messages or timer
// ticks.
func (b *funcBuilder) markReceive(n *ir.Node, t types.Type) {
	if b.types.isMessageChan(t) {
		n.Delivery = true
		elem := t.Underlying().(*types.Chan).Elem()
		n.Unfed = b.p.abstract.arrivesFromOutside(elem)
		n.Edit().Broker, _ = b.types.deliveryOf(elem)
		if _, ok := b.types.envelopeBroker(elem); ok {
			n.Edit().Envelope = types.TypeString(ssax.NamedOf(elem).Origin(), nil)
		}
	}
	if c, ok := t.Underlying().(*types.Chan); ok && ssax.IsTime(c.Elem()) {
		n.WaitsOnTimer = true
	}
}

// recordChannelOrigins records where the channel of op, a send or receive of n, is made.
func (b *funcBuilder) recordChannelOrigins(n *ir.Node, op *ssa.SelectState) {
	for _, made := range channelOrigins(b.tracer, op.Chan) {
		use := ir.ChannelUse{Made: b.syntax.position(made.Pos()), Sends: op.Dir == types.SendOnly}
		n.Edit().Channels = append(n.Channels(), use)
	}
}

// channelOrigins returns the places where ch may be made.
func channelOrigins(tracer *defs.Tracer, ch ssa.Value) (origins []*ssa.MakeChan) {
	if call, isCall := ch.(*ssa.Call); isCall && !hasBody(call) && !call.Call.IsInvoke() {
		return nil // such as time.After(d)
	}
	for _, def := range tracer.Trace(defs.InAnyCall(ch)).Defs {
		if made, ok := def.SSA.(*ssa.MakeChan); ok {
			origins = append(origins, made)
		}
	}
	return origins
}

// findFedChannels records the channels on which fn sends a body, a batch or other data of a
// message. Unlike that of an envelope, their type does not show it.
func (lw *Lowerer) findFedChannels(fn *ssa.Function) {
	for instr := range ssax.AllInstrs(fn) {
		for _, op := range ssax.ChanOps(instr) {
			if op.Send == nil || lw.types.hasNoLineage(op.Send.Type()) || isSignalChan(op.Chan) {
				continue
			}
			if _, isFed := lw.messageIn(op.Send); isFed {
				lw.fedChannels = append(lw.fedChannels, channelOrigins(lw.defs.NewTracer(func() {}), op.Chan)...)
			}
		}
	}
}

// carriesMessages reports whether the values of the channel ch derive from messages.
func (ix *funcIndex) carriesMessages(ch ssa.Value) bool {
	if ix.types.isMessageChan(ch.Type()) {
		return true
	}
	isFed := func(made *ssa.MakeChan) bool { return slices.Contains(ix.fedChannels, made) }
	return len(ix.fedChannels) > 0 && slices.ContainsFunc(channelOrigins(ix.tracer, ch), isFed)
}
