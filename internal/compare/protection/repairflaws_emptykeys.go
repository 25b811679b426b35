package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file finds the keys of a duplicate check that may be empty. All such messages then count as
// duplicates of the first, or else none is checked.

// EmptyKey says why the key that protects the write at pos may be empty, or returns "".
func EmptyKey(flows []Flow, pos token.Position) string {
	for _, s := range protectorsAt(flows, pos) {
		if s.Handled && s.Emptiness != "" {
			return fmt.Sprintf("the key of %s comes from %s", s, s.Emptiness)
		}
	}
	for _, write := range stepsAt(flows, pos) {
		if why := write.step.EmptinessOfDo; why != "" {
			return "the ID of the inbox comes from " + why
		}
	}
	return ""
}

// emptinessOfDo is like emptinessOf for the ID of the innermost call on path of a generated inbox's Do, which is no step itself.
func (x *extractor) emptinessOfDo(path []ir.Call) string {
	const messageID = 2 // Do(ctx, consumer, messageID, apply)
	for i, c := range slices.Backward(path) {
		if guard.IsInboxDo(x.IR.Funcs[c.Node.Static]) && len(c.Node.ArgLineage) > messageID {
			return x.emptinessOf(path[:i+1], c.Node.ArgLineage[messageID])
		}
	}
	return ""
}

// emptinessOf computes [KeyFacts.Emptiness] for the key that consists of the values at the end of path.
func (x *extractor) emptinessOf(path []ir.Call, values ...*ir.Lineage) string {
	var fields []valueflow.Origin
	var funcs []*ir.Func
	for _, value := range values {
		origins := x.values.OriginsAt(path, value)
		fields, funcs = append(fields, partsOf(origins)...), append(funcs, origins.Funcs...)
	}
	for _, field := range fields {
		if !field.IsStored && slices.ContainsFunc(funcs, func(f *ir.Func) bool { return skipsInDecoding(f, field) }) {
			return "the field " + nameOf(field) + ", which the decoder does not set"
		}
	}
	isHeader := func(field valueflow.Origin) bool { return x.isOptional(field, path, funcs) }
	// A field beside the header helps only if it identifies the message itself, unlike a topic or an account.
	tellsApart := func(field valueflow.Origin) bool {
		return !isHeader(field) && (mayIdentifyMessage(field) || isIdentity(field) || catalog.BodyFields.Has(nameOf(field)))
	}
	if !slices.ContainsFunc(fields, isHeader) || slices.ContainsFunc(fields, tellsApart) {
		return ""
	}
	for _, c := range path {
		funcs = append(funcs, c.Func)
	}
	if slices.ContainsFunc(funcs, func(f *ir.Func) bool { return x.failsWithout(path, f, isHeader) }) {
		return ""
	}
	return "a header that a message may lack, and an empty key is no error"
}

// partsOf returns the fields of a value, and the headers and body that it gets from methods, as from those of jetstream.Msg.
func partsOf(origins valueflow.Origins) []valueflow.Origin {
	parts := origins.Fields
	for _, name := range origins.Getters {
		if catalog.HeaderFields.Has(name) || catalog.BodyFields.Has(name) {
			parts = append(parts, valueflow.Origin{Path: name})
		}
	}
	return parts
}

// skipsInDecoding reports whether field belongs to a struct that f uses, and a decoder leaves it alone.
func skipsInDecoding(f *ir.Func, field valueflow.Origin) bool {
	return slices.ContainsFunc(f.Payloads, func(p *ir.Payload) bool {
		return slices.ContainsFunc(p.Undecoded, func(name string) bool { return strings.HasSuffix("."+field.Path, "."+name) })
	})
}

// isOptional reports whether field is a part of the envelope that only the sender sets. funcs are those that pass it to the end of path.
func (x *extractor) isOptional(field valueflow.Origin, path []ir.Call, funcs []*ir.Func) bool {
	if field.IsStored {
		return false
	}
	parts := strings.Split(field.Path, ".")
	if i := slices.IndexFunc(parts, catalog.HeaderFields.Has); i >= 0 {
		isOfBody := func(f *ir.Func) bool {
			return slices.ContainsFunc(f.Payloads, func(p *ir.Payload) bool { return slices.Contains(p.Fields, parts[i]) })
		}
		return !slices.ContainsFunc(funcs, isOfBody)
	}
	if field.InBody || field.Path != "MessageId" && field.Path != "CorrelationId" {
		return false
	}
	getsDelivery := func(f *ir.Func) bool {
		h, _ := x.Handlers.HandlerFor(f.Symbol)
		return f.MessageBroker == catalog.AMQPBroker || h.Broker == catalog.AMQPBroker
	}
	return slices.ContainsFunc(funcs, getsDelivery) || slices.ContainsFunc(path, func(c ir.Call) bool { return getsDelivery(c.Func) })
}

// failsWithout reports whether f tests a value that comes from a header, and then fails or refuses the message.
// f need not be on path.
func (x *extractor) failsWithout(path []ir.Call, f *ir.Func, isHeader func(valueflow.Origin) bool) bool {
	upToF := []ir.Call{{Func: f}}
	if level := slices.IndexFunc(path, func(c ir.Call) bool { return c.Func == f }); level >= 0 {
		upToF = path[:level+1]
	}
	refuses := func(n *ir.Node) bool {
		isNack := func(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }
		return n.CreatesError() || n.HasEffect(isNack) || n.Response != ir.NoResponse
	}
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		test := b.DataTest()
		if test == nil || test.TestsError() || !isEmptyConst(test.Consts) {
			return false
		}
		tested := partsOf(x.values.OriginsAt(upToF, test.From))
		return slices.ContainsFunc(tested, isHeader) && !slices.ContainsFunc(tested, func(o valueflow.Origin) bool { return o.IsStored }) &&
			slices.ContainsFunc(b.Succs, func(next int) bool { return cfg.HasNode(f, next, refuses) })
	})
}
