package summary

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// ChannelKey returns the location key of the field or global that holds the channel
// v, or "".
func ChannelKey(v *ir.Value) string {
	if v = v.Unwrap(); v == nil || v.Kind != ir.ValueGlobal && v.Kind != ir.ValueField {
		return ""
	}
	return v.LocationKey("")
}

// ChannelPublishes reports whether values sent on channel v reach a broker, because
// it belongs to a client or one of its receivers publishes.
func (tab *Table) ChannelPublishes(f *ir.Func, v *ir.Value) bool {
	return slices.ContainsFunc(tab.values.DefinitionsIn(f, v, valueflow.Search{}), func(d valueflow.Definition) bool {
		return isClientChannel(d) || !d.InContext && tab.channels[ChannelKey(d.Value)]
	})
}

// SendsInProcess reports whether at is a send on a channel of the program, and not on that of a client.
// If it counts as a publish, that is inferred: the value is not traced to the receiver's message.
func (tab *Table) SendsInProcess(at ir.Call) bool {
	return at.Node.Kind == ir.NodeSend && tab.ChannelClient(at) == ""
}

// ChannelClient returns the import path of the client on whose channel at sends, or "".
func (tab *Table) ChannelClient(at ir.Call) string {
	if at.Node.Kind != ir.NodeSend {
		return ""
	}
	for _, v := range at.Node.Args {
		definitions := tab.values.DefinitionsIn(at.Func, v, valueflow.Search{})
		if i := slices.IndexFunc(definitions, isClientChannel); i >= 0 {
			return definitions[i].Call().Node.Entry.Symbol.Package
		}
	}
	return ""
}

func isClientChannel(d valueflow.Definition) bool {
	n := d.Call().Node
	return n != nil && n.Entry != nil && n.Entry.Kind == catalog.PublishChannel
}

// ChannelHasNoEffect reports whether channel v has known receivers and none of them
// has a durable or external effect.
func (tab *Table) ChannelHasNoEffect(v *ir.Value) bool {
	takers := tab.receivers[ChannelKey(v)]
	return len(takers) > 0 && !tab.AnyReaches(takers, ir.Writes|ir.Publishes|ir.WritesOutbox|ir.Transacts|ir.CallsExternal)
}

// HasDurableReader reports whether a function with a durable effect reads the
// channel or buffer that n adds to.
func (tab *Table) HasDurableReader(n *ir.Node) bool {
	readers := tab.receivers
	if n.Kind == ir.NodeBuffer {
		readers = tab.listReaders
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return tab.AnyReaches(readers[ChannelKey(v)], ir.Writes|ir.Publishes|ir.WritesOutbox|ir.Transacts)
	})
}

// markChannels records the receivers of each channel and finds the channels whose
// receivers publish. A receiver that ignores the value does not count.
func (tab *Table) markChannels() {
	clear(tab.receivers)
	for f := range tab.prog.All() {
		tab.recordReaders(f)
	}
	for k, receivers := range tab.receivers {
		if tab.AnyReaches(receivers, ir.Publishes) {
			tab.channels[k] = true
		}
	}
	tab.dropTokenChannels()
}

// dropTokenChannels unmarks the channels that act as a pool or lock rather than a
// queue: apart from constructors, every sender also receives.
func (tab *Table) dropTokenChannels() {
	givenBack, isQueue := map[string]bool{}, map[string]bool{}
	for f, n := range tab.prog.Nodes() {
		for i := range n.Sent() {
			k, sender := ChannelKey(n.Args[i]), tab.prog.Outermost(f)
			if slices.ContainsFunc(tab.receivers[k], func(s string) bool { return tab.prog.Outermost(tab.prog.Funcs[s]) == sender }) {
				givenBack[k] = true
			} else if sender.Method || !slices.ContainsFunc(sender.Results, func(t string) bool { return t != "error" }) { // not a constructor
				isQueue[k] = true
			}
		}
	}
	maps.DeleteFunc(tab.channels, func(k string, _ bool) bool { return givenBack[k] && !isQueue[k] })
}

// recordReaders records the channels and buffers that f reads.
func (tab *Table) recordReaders(f *ir.Func) {
	for _, k := range f.BuffersRead {
		tab.listReaders[k] = append(tab.listReaders[k], f.Symbol)
	}
	for n := range f.All() {
		for _, c := range n.Consumed() {
			if k := ChannelKey(c); k != "" && !slices.Contains(tab.receivers[k], f.Symbol) {
				tab.receivers[k] = append(tab.receivers[k], f.Symbol)
			}
		}
	}
}

// EffectAs returns the effect that the interface call n in f has if it dispatches
// to the library method e, or nil.
func EffectAs(n *ir.Node, e *catalog.Entry, f *ir.Func) *ir.Effect {
	out := new(classify.EffectOf(n, e))
	switch e.Kind {
	case catalog.Ignore, catalog.Consumer, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return nil
	case catalog.SQL:
		if !classify.ByMethod(out, e.Symbol.Name, "") {
			return nil
		}
	case catalog.Publish:
		out.Kind = classify.PublishKind(n, e, f)
	}
	return out
}
