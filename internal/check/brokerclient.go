package check

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// brokerClient returns the import path of the client that publishes at s, or "". For an early
// acknowledgement it is that of the receiving client, since a handler may publish with another.
func (p *Pass) brokerClient(s Site) string {
	clientOf := func(n *ir.Node, kinds ...catalog.Kind) string {
		if entry := cmp.Or(n.Entry, p.Prog.Calls.Resolve(n).Entry); entry != nil && slices.Contains(kinds, entry.Kind) {
			return entry.Symbol.Package
		}
		return ""
	}
	if p.rule != rulename.EarlyAck {
		if len(s.Calls) == 0 {
			return ""
		}
		at := s.Calls[len(s.Calls)-1]
		return cmp.Or(clientOf(at.Node, catalog.Publish), p.Prog.Summary.ChannelClient(at))
	}
	var client string
	for _, at := range s.frames() {
		if h, ok := p.Prog.Handlers.HandlerFor(at.Func.Symbol); ok && h.Receive != nil {
			client = cmp.Or(client, clientOf(h.Receive, catalog.Receive))
		}
		client = cmp.Or(client, clientOf(at.Node, catalog.Receive, catalog.Ack, catalog.Nack))
	}
	return client
}
