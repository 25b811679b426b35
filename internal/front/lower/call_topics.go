package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the topics that a call publishes or subscribes to. A client takes them in one of three ways:
//
//	nc.Publish("orders", data)                           // as the argument that the catalog names
//	w.WriteMessages(ctx, kafka.Message{Topic: "orders"}) // in a field of a message, a configuration or the client
//	kgo.NewClient(kgo.ConsumeTopics("orders"))           // from an option or a method, if it consumes

// topics returns the possible topics of the call c of e. An AMQP publish has the topic exchange/key.
func (ix *funcIndex) topics(e *catalog.Entry, c *ssa.CallCommon) []ir.Text {
	if e.Kind != catalog.Publish && !classify.TakesConsumerSettings(e) {
		return nil
	}
	r := topicReader{funcIndex: ix, consumes: e.Kind != catalog.Publish, seen: map[defs.Value]bool{}, named: map[*ssa.Call]bool{}}
	if topic := argAt(c, e.Topic); topic != nil {
		r.addTopics(defs.Local(topic))
	}
	if key := argAt(c, e.Key); key != nil && catalog.ExchangeBrokers.Has(e.Broker) {
		r.appendRoutingKey(key)
	}
	// The receiver comes last, since the topic of a message overrides that of its client.
	for _, operand := range slices.Backward(ssax.OperandsOf(c)) {
		if len(r.found) == 0 {
			r.searchOperand(defs.Local(operand))
		}
	}
	return r.found
}

// A topicReader collects the topics of one call.
type topicReader struct {
	*funcIndex
	consumes bool
	found    []ir.Text
	// seen holds the values whose contents were searched, and named the calls whose arguments were added.
	seen  map[defs.Value]bool
	named map[*ssa.Call]bool
}

// addTopics adds v, which is a topic or holds some, as a list or a TopicPartition does.
func (r *topicReader) addTopics(v defs.Value) {
	if !ssax.IsString(typeutil.Dereference(v.SSA.Type())) {
		r.searchContents(v, r.addTopics)
		return
	}
	for _, text := range r.texts(v) {
		r.found = ir.AddText(r.found, text)
	}
}

// searchOperand adds the topics in v if that is a value of a library, such as a message or a client.
func (r *topicReader) searchOperand(v defs.Value) {
	if r.types.isLibraryType(v.SSA.Type()) {
		r.searchContents(v, r.searchOperand)
	}
}

// searchContents adds the topics in the fields of v and in the calls that configure it. It passes
// each element of v to addElement.
func (r *topicReader) searchContents(v defs.Value, addElement func(defs.Value)) {
	if r.seen[v] {
		return
	}
	r.seen[v] = true
	contents := r.tracer.Contents(v)
	if contents.Unbound { // it depends on the caller, so take those of all callers
		contents = r.tracer.Contents(defs.InAnyCall(v.SSA))
	}
	before := len(r.found)
	for _, m := range contents.Members {
		switch {
		case catalog.TopicOptions.Has(m.Field): // Topic: "orders"
			r.addTopics(m.Value)
		case m.Field == "", catalog.TopicOptions.Has(m.Field + ".Topic"): // a message of a batch, or TopicPartition: tp
			addElement(m.Value)
		}
	}
	if r.consumes {
		r.addArguments(contents.Defs, catalog.ConsumedTopics) // kgo.ConsumeTopics("orders")
		r.addArguments(contents.Methods, catalog.TopicAdders) // consumer.Subscribe("orders", nil)
	}
	if contents.Incomplete && len(r.found) > before { // there may be others
		r.found = ir.AddText(r.found, ir.UnknownText())
	}
}

// addArguments adds the strings, and the lists of them, that are passed to the functions in namers.
func (r *topicReader) addArguments(calls []defs.Value, namers catalog.List) {
	for _, def := range calls {
		call, ok := def.SSA.(*ssa.Call)
		if !ok || !namers.Has(ssax.CalleeName(&call.Call)) || r.named[call] {
			continue
		}
		r.named[call] = true
		for _, arg := range call.Call.Args {
			if !ssax.IsString(ssax.ItemType(arg.Type())) {
				continue
			}
			before := len(r.found)
			r.addTopics(defs.InAnyCall(arg))
			if len(r.found) == before { // a list that is computed
				r.found = ir.AddText(r.found, ir.UnknownText())
			}
		}
	}
}

// appendRoutingKey turns the only topic, which is an exchange, into exchange/key for each value of key.
func (r *topicReader) appendRoutingKey(key ssa.Value) {
	if len(r.found) != 1 || !ssax.IsString(key.Type()) {
		return
	}
	exchange := r.found[0].Concat(ir.ConstText("/"))
	r.found = nil
	for _, routingKey := range r.texts(defs.Local(key)) {
		r.found = append(r.found, exchange.Concat(routingKey))
	}
}
