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

// topics returns the topics that a call publishes or subscribes to: its topic
// argument, or else a field of a message, a configuration or the client. A consumer may also
// get them from an option or a method of its client. An AMQP publish has the topic exchange/key.
func (ix *funcIndex) topics(e *catalog.Entry, c *ssa.CallCommon) []ir.Text {
	if e.Kind != catalog.Publish && !classify.TakesConsumerSettings(e) {
		return nil
	}
	var out []ir.Text
	seen, named := map[defs.Value]bool{}, map[*ssa.Call]bool{}
	var add func(v defs.Value, isTopic bool)
	addNamed := func(calls []defs.Value, namers catalog.List) {
		for _, def := range calls {
			call, ok := def.SSA.(*ssa.Call)
			if !ok || e.Kind == catalog.Publish || !namers.Has(ssax.CalleeName(&call.Call)) || named[call] {
				continue
			}
			named[call] = true
			for _, arg := range call.Call.Args {
				if !ssax.IsString(ssax.ItemType(arg.Type())) {
					continue
				}
				before := len(out)
				if add(defs.InAnyCall(arg), true); len(out) == before { // a list that is computed
					out = ir.AddText(out, ir.UnknownText())
				}
			}
		}
	}
	add = func(v defs.Value, isTopic bool) {
		if t := v.SSA.Type(); isTopic && ssax.IsString(typeutil.Dereference(t)) {
			for _, text := range ix.texts(v) {
				out = ir.AddText(out, text)
			}
		} else if !seen[v] && (isTopic || ix.types.isLibraryType(t)) {
			seen[v] = true
			contents := ix.tracer.Contents(v)
			if contents.Unbound {
				contents = ix.tracer.Contents(defs.InAnyCall(v.SSA))
			}
			before := len(out)
			for _, m := range contents.Members {
				if isOption := catalog.TopicOptions.Has(m.Field); isOption || m.Field == "" || catalog.TopicOptions.Has(m.Field+".Topic") {
					add(m.Value, isOption || isTopic)
				}
			}
			addNamed(contents.Defs, catalog.ConsumedTopics)
			addNamed(contents.Methods, catalog.TopicAdders)
			if contents.Incomplete && len(out) > before {
				out = ir.AddText(out, ir.UnknownText())
			}
		}
	}
	if topic := argAt(c, e.Topic); topic != nil {
		add(defs.Local(topic), true)
	}
	if key := argAt(c, e.Key); catalog.ExchangeBrokers.Has(e.Broker) && len(out) == 1 && key != nil && ssax.IsString(key.Type()) {
		exchange := out[0].Concat(ir.ConstText("/"))
		out = nil
		for _, routingKey := range ix.texts(defs.Local(key)) {
			out = append(out, exchange.Concat(routingKey))
		}
	}
	for _, operand := range slices.Backward(ssax.OperandsOf(c)) {
		if len(out) == 0 {
			add(defs.Local(operand), false)
		}
	}
	return out
}
