package check

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// ackStyle returns the way in which the message of s is acknowledged. The first handler on the
// site's calls decides, or else a call that receives or acknowledges messages.
func (p *Pass) ackStyle(s Site) finding.AckStyle {
	var ofCall finding.AckStyle
	for _, at := range s.frames() {
		switch h, ok := p.Prog.Handlers.HandlerFor(at.Func.Symbol); {
		case !ok, h.Presumed:
			ofCall = cmp.Or(ofCall, ackStyleOfCall(at.Node))
		case h.IsWebhook():
			return finding.AckByResponse
		case h.Ack == ir.AckReturn && h.OnError == ir.Redeliver:
			return finding.AckByResult
		case h.Receive != nil:
			return cmp.Or(ackStyleOfBroker(h.Broker, h.Ack), ackStyleOfCall(h.Receive))
		default:
			return ackStyleOfBroker(h.Broker, h.Ack)
		}
	}
	return ofCall
}

func ackStyleOfCall(n *ir.Node) finding.AckStyle {
	switch e := n.Entry; {
	case e == nil: // only the catalog knows the broker
	case e.Kind == catalog.Ack, e.Kind == catalog.Nack:
		return ackStyleOfBroker(e.Broker, ir.AckExplicit)
	case e.Kind != catalog.Receive: // a write or a publish says nothing of the consumer
	case e.Broker == catalog.RedisBroker && catalog.ListTakers.Has(e.Symbol.Name):
		return ackStyleOfList(e.Symbol.Name)
	default:
		return ackStyleOfBroker(e.Broker, e.Ack)
	}
	return ""
}

// ackStyleOfList returns the style for a command that takes from a list. That of LMove is in its arguments, and not known.
func ackStyleOfList(command string) finding.AckStyle {
	switch {
	case strings.Contains(command, "RPop"):
		return finding.AckByRightPop
	case strings.Contains(command, "LPop"):
		return finding.AckByLeftPop
	}
	return ""
}

func ackStyleOfBroker(broker, ack string) finding.AckStyle {
	switch {
	case ack == ir.AckReturn: // a framework makes the calls
		return ""
	case broker == catalog.KafkaBroker:
		return finding.AckByOffset
	case broker == catalog.AMQPBroker:
		return finding.AckByAMQP
	case broker == catalog.NATSBroker && ack == ir.AckExplicit: // core NATS has no acknowledgements
		return finding.AckByJetStream
	}
	return ""
}
