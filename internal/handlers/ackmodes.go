package handlers

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// configure lets the configuration of a consumer decide what acks.
func (p *Set) configure(h *Handler, makers []ir.Call) {
	for _, c := range makers {
		p.configureBy(h, c.Node)
		if h.Early && h.Mode.Node == nil {
			h.Mode = c
		}
	}
}

func (p *Set) configureBy(h *Handler, n *ir.Node) {
	e := n.Entry
	path, name := e.Symbol.Package, e.Symbol.Name
	switch {
	case strings.HasSuffix(path, "amqp091-go") || strings.HasSuffix(path, "streadway/amqp"):
		p.amqp(n, h, name)
	case strings.HasSuffix(path, "segmentio/kafka-go"):
		kafkaGo(n, h, name)
	case strings.Contains(path, "confluent-kafka-go"):
		confluent(n, h, name)
	case strings.HasSuffix(path, "franz-go/pkg/kgo"):
		franz(n, h, name)
	case strings.HasSuffix(path, "nats.go"):
		nats(n, h)
	case strings.HasSuffix(path, "nats.go/jetstream"):
		jetstream(n, h)
	case strings.HasSuffix(path, "azservicebus"):
		deleting(n, h)
	case name == "XReadGroup":
		if v, _ := n.SettingOf("NoAck"); v == "true" {
			h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Drop, true
		}
	case strings.HasSuffix(strings.ToLower(name), "pop") && e.Broker == "redis":
		h.Early = h.Ack == ir.AckAuto // what is popped is gone
	case strings.HasSuffix(path, "stan.go"):
		manual(n, h, "SetManualAckMode")
	}
}

// amqp: the autoAck argument.
func (p *Set) amqp(n *ir.Node, h *Handler, name string) {
	arg := map[string]string{"Consume": "#2", "ConsumeWithContext": "#3", "Get": "#1"}[name]
	if arg == "" {
		return
	}
	given, _ := n.SettingOf(arg)
	switch v := p.values.Constant(given); {
	case !n.Has(arg) || v == "" && given != "":
		h.Ack, h.OnError = "", "" // a variable tells
	case v == "true":
		h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Drop, true
	default:
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	}
}

// kafkaGo: ReadMessage commits before it returns, if there is a group.
func kafkaGo(n *ir.Node, h *Handler, name string) {
	if name == "ReadMessage" && n.Entry.Symbol.Type == "Reader" {
		h.Ack, h.OnError = "", "" // the constructor tells
		return
	}
	if name != "NewReader" {
		return
	}
	switch v, known := n.SettingOf("GroupID"); {
	case n.Has("GroupID") && v != "":
		if h.Ack == "" {
			h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Skip, true
		}
	case known && v == "":
		h.Ack, h.OnError, h.Early = ir.AckNone, ir.Skip, false
	}
}

// confluent: enable.auto.commit is on unless it is switched off; with
// enable.auto.offset.store off, only what is stored is committed.
func confluent(n *ir.Node, h *Handler, name string) {
	if name != "NewConsumer" {
		h.Ack = ""
		return
	}
	commit, known := n.SettingOf("enable.auto.commit")
	store, storeKnown := n.SettingOf("enable.auto.offset.store")
	switch {
	case isFalse(commit), isFalse(store) && storeKnown:
		h.Ack = ir.AckOffset
	case known && !n.Has("enable.auto.commit"), strings.EqualFold(commit, "true"):
		h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Skip, true
	}
}

func isFalse(v string) bool { return strings.EqualFold(v, "false") }

// franz: a client with a group commits at a poll what the poll before returned,
// unless an option says otherwise.
func franz(n *ir.Node, h *Handler, name string) {
	if name != "NewClient" {
		h.Ack = ""
		return
	}
	switch {
	case n.Has("DisableAutoCommit"), n.Has("AutoCommitMarks"):
		h.Ack = ir.AckOffset
	case !n.Complete():
	case n.Has("ConsumerGroup"):
		h.Ack, h.OnError = ir.AckAuto, ir.Skip
	default:
		h.Ack, h.OnError = ir.AckNone, ir.Skip
	}
}

// deleting: a receiver of Service Bus whose mode is ReceiveAndDelete, 1 in the
// enumeration.
func deleting(n *ir.Node, h *Handler) {
	if v, _ := n.SettingOf("ReceiveMode"); v == "1" {
		h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Drop, true
	}
}

// nats: of JetStream's callbacks, returning acks unless ManualAck is given.
func nats(n *ir.Node, h *Handler) {
	switch {
	case n.Entry.Symbol.Type == "Conn" || n.Entry.Symbol.Type == "EncodedConn":
		h.Ack, h.OnError = ir.AckAuto, ir.Drop
	case n.Has("AckNone"):
		h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Drop, true
	case n.Entry.Symbol.Type == "JetStream" && strings.HasSuffix(n.Entry.Symbol.Name, "Subscribe") && !strings.Contains(n.Entry.Symbol.Name, "Chan") && !strings.Contains(n.Entry.Symbol.Name, "Pull"):
		manual(n, h, "ManualAck")
	}
	if n.Has("AckAll") {
		h.Cumulative = true
	}
}

// manual: returning from the callback acks unless an option leaves that to it.
func manual(n *ir.Node, h *Handler, option string) {
	switch {
	case n.Has(option):
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	case n.Complete():
		h.Ack, h.OnError = ir.AckReturn, ir.Drop
	default:
		h.Ack, h.OnError = "", ""
	}
}

// jetstream: the policy of the consumer's configuration; explicit is 0, none 2
// and all 1 in the enumeration.
func jetstream(n *ir.Node, h *Handler) {
	switch v, _ := n.SettingOf("AckPolicy"); v {
	case "1":
		h.Cumulative = true
	case "2":
		h.Ack, h.OnError, h.Early = ir.AckAuto, ir.Drop, true
	}
	if n.Entry.Symbol.Name == "OrderedConsumer" {
		h.Ack, h.OnError = ir.AckAuto, ir.Drop
	}
}
