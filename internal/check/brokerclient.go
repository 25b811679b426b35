package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// addBrokerClient sets the fields of f that describe the client which publishes at s. For an early
// acknowledgement they describe the receiving client, since a handler may publish with another.
func (p *Pass) addBrokerClient(f *finding.Finding, s Site) {
	entryOf := func(n *ir.Node, kinds ...catalog.Kind) *catalog.Entry {
		if entry := cmp.Or(n.Entry, p.Prog.Calls.Resolve(n).Entry); entry != nil && slices.Contains(kinds, entry.Kind) {
			return entry
		}
		return nil
	}
	var call *catalog.Entry
	switch {
	case p.rule == rulename.EarlyAck:
		for _, at := range s.frames() {
			if h, ok := p.Prog.Handlers.HandlerFor(at.Func.Symbol); ok && h.Receive != nil {
				call = cmp.Or(call, entryOf(h.Receive, catalog.Receive))
			}
			call = cmp.Or(call, entryOf(at.Node, catalog.Receive, catalog.Ack, catalog.Nack))
		}
	case len(s.Calls) > 0:
		at := s.Calls[len(s.Calls)-1]
		call = entryOf(at.Node, catalog.Publish)
		f.BrokerClient = p.Prog.Summary.ChannelClient(at)
	}
	if call != nil {
		f.BrokerClient = call.Symbol.Package
		// The name of each command for streams starts with X.
		f.IsOnRedisStream = call.Broker == catalog.RedisBroker && strings.HasPrefix(call.Symbol.Name, "X")
	}
}
