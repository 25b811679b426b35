package handlers

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// configureAckMode sets the acknowledgement mode of h from the calls that create
// its consumer.
func (p *Set) configureAckMode(h *Handler, makers []ir.Call) {
	for _, c := range makers {
		p.configureFromCall(h, c.Node)
		if h.AcksEarly && h.ModeCall.Node == nil {
			h.ModeCall = c
		}
	}
}

func (p *Set) configureFromCall(h *Handler, n *ir.Node) {
	e := n.Entry
	path, name := e.Symbol.Package, e.Symbol.Name
	switch {
	case strings.HasSuffix(path, "amqp091-go") || strings.HasSuffix(path, "streadway/amqp"):
		p.configureAMQP(n, h, name)
	case strings.HasSuffix(path, "segmentio/kafka-go"):
		configureKafkaGo(n, h, name)
	case strings.Contains(path, "confluent-kafka-go"):
		configureConfluent(n, h, name)
	case strings.HasSuffix(path, "franz-go/pkg/kgo"):
		configureFranz(n, h, name)
	case strings.HasSuffix(path, "nats.go"):
		configureNATS(n, h)
	case strings.HasSuffix(path, "nats.go/jetstream"):
		configureJetStream(n, h)
	case strings.HasSuffix(path, "azservicebus"):
		configureServiceBus(n, h)
	case name == "XReadGroup":
		if v, _ := n.SettingOf("NoAck"); v == "true" {
			h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Drop, true
		}
	case strings.HasSuffix(strings.ToLower(name), "pop") && e.Broker == "redis":
		h.AcksEarly = h.Ack == ir.AckAuto // a pop removes the message
	case strings.HasSuffix(path, "stan.go"):
		configureManualAck(n, h, "SetManualAckMode")
	}
}

// configureAMQP applies the autoAck argument.
func (p *Set) configureAMQP(n *ir.Node, h *Handler, name string) {
	arg := map[string]string{"Consume": "#2", "ConsumeWithContext": "#3", "Get": "#1"}[name]
	if arg == "" {
		return
	}
	switch v, known := n.SettingOf(arg); {
	case !n.HasSetting(arg) || !known:
		h.Ack, h.OnError = "", "" // not a constant
	case v == "true":
		h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Drop, true
	default:
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	}
}

// configureKafkaGo applies the rule that ReadMessage commits before it returns if
// the reader has a group.
func configureKafkaGo(n *ir.Node, h *Handler, name string) {
	if name == "ReadMessage" && n.Entry.Symbol.Type == "Reader" {
		h.Ack, h.OnError = "", "" // decided by the constructor
		return
	}
	if name != "NewReader" {
		return
	}
	switch v, known := n.SettingOf("GroupID"); {
	case n.HasSetting("GroupID") && v != "":
		if h.Ack == "" {
			h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Skip, true
		}
	case known && v == "":
		h.Ack, h.OnError, h.AcksEarly = ir.AckNone, ir.Skip, false
	}
}

// configureConfluent applies enable.auto.commit, which defaults to true. If
// enable.auto.offset.store is false, only explicitly stored offsets are committed.
func configureConfluent(n *ir.Node, h *Handler, name string) {
	if name != "NewConsumer" {
		h.Ack = ""
		return
	}
	commit, known := n.SettingOf("enable.auto.commit")
	store, storeKnown := n.SettingOf("enable.auto.offset.store")
	switch {
	case isFalse(commit), isFalse(store) && storeKnown:
		h.Ack = ir.AckOffset
	case known && !n.HasSetting("enable.auto.commit"), strings.EqualFold(commit, "true"):
		h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Skip, true
	}
}

func isFalse(v string) bool { return strings.EqualFold(v, "false") }

// configureFranz applies the franz-go options. By default a group client commits
// the records of the previous poll.
func configureFranz(n *ir.Node, h *Handler, name string) {
	if name != "NewClient" {
		h.Ack = ""
		return
	}
	switch {
	case n.HasSetting("DisableAutoCommit"), n.HasSetting("AutoCommitMarks"):
		h.Ack = ir.AckOffset
	case !n.SettingsComplete():
	case n.HasSetting("ConsumerGroup"):
		h.Ack, h.OnError = ir.AckAuto, ir.Skip
	default:
		h.Ack, h.OnError = ir.AckNone, ir.Skip
	}
}

// configureServiceBus applies ReceiveModeReceiveAndDelete, whose value is 1.
func configureServiceBus(n *ir.Node, h *Handler) {
	if v, _ := n.SettingOf("ReceiveMode"); v == "1" {
		h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Drop, true
	}
}

// configureNATS applies the subscription options. A JetStream callback acknowledges
// on return unless ManualAck is set.
func configureNATS(n *ir.Node, h *Handler) {
	switch {
	case n.Entry.Symbol.Type == "Conn" || n.Entry.Symbol.Type == "EncodedConn":
		h.Ack, h.OnError = ir.AckAuto, ir.Drop
	case n.HasSetting("AckNone"):
		h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Drop, true
	case n.Entry.Symbol.Type == "JetStream" && strings.HasSuffix(n.Entry.Symbol.Name, "Subscribe") && !strings.Contains(n.Entry.Symbol.Name, "Chan") && !strings.Contains(n.Entry.Symbol.Name, "Pull"):
		configureManualAck(n, h, "ManualAck")
	}
	if n.HasSetting("AckAll") {
		h.Cumulative = true
	}
}

// configureManualAck selects explicit acknowledgement if option is set, and
// acknowledgement on return if it is known to be absent.
func configureManualAck(n *ir.Node, h *Handler, option string) {
	switch {
	case n.HasSetting(option):
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	case n.SettingsComplete():
		h.Ack, h.OnError = ir.AckReturn, ir.Drop
	default:
		h.Ack, h.OnError = "", ""
	}
}

// configureJetStream applies the consumer's AckPolicy: 0 is explicit, 1 is all and
// 2 is none.
func configureJetStream(n *ir.Node, h *Handler) {
	switch v, _ := n.SettingOf("AckPolicy"); v {
	case "1":
		h.Cumulative = true
	case "2":
		h.Ack, h.OnError, h.AcksEarly = ir.AckAuto, ir.Drop, true
	}
	if n.Entry.Symbol.Name == "OrderedConsumer" {
		h.Ack, h.OnError = ir.AckAuto, ir.Drop
	}
}
