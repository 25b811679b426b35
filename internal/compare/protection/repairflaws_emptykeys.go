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
	return ""
}

// emptinessOf computes [KeyFacts.Emptiness] for the key that consists of the values at the end of path.
func (x *extractor) emptinessOf(path []ir.Call, values ...*ir.Lineage) string {
	var fields []valueflow.Origin
	var funcs []*ir.Func
	for _, value := range values {
		origins := x.values.OriginsAt(path, value)
		fields, funcs = append(fields, origins.Fields...), append(funcs, origins.Funcs...)
	}
	for _, field := range fields {
		if !field.IsStored && slices.ContainsFunc(funcs, func(f *ir.Func) bool { return skipsInDecoding(f, field) }) {
			return "the field " + nameOf(field) + ", which the decoder does not set"
		}
	}
	isHeader := func(field valueflow.Origin) bool { return isOptional(field, funcs) }
	tellsApart := func(field valueflow.Origin) bool { return !isHeader(field) && !catalog.SourceFields.Has(nameOf(field)) }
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

// skipsInDecoding reports whether field belongs to a struct that f uses, and a decoder leaves it alone.
func skipsInDecoding(f *ir.Func, field valueflow.Origin) bool {
	return slices.ContainsFunc(f.Payloads, func(p *ir.Payload) bool {
		return slices.ContainsFunc(p.Undecoded, func(name string) bool { return strings.HasSuffix("."+field.Path, "."+name) })
	})
}

// isOptional reports whether field is a part of the envelope that only the sender sets. funcs are those that pass it on.
func isOptional(field valueflow.Origin, funcs []*ir.Func) bool {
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
	takesDelivery := func(f *ir.Func) bool { return f.MessageBroker == "amqp" }
	return !field.InBody && (field.Path == "MessageId" || field.Path == "CorrelationId") && slices.ContainsFunc(funcs, takesDelivery)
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
		tested := x.values.OriginsAt(upToF, test.From).Fields
		return slices.ContainsFunc(tested, isHeader) && !slices.ContainsFunc(tested, func(o valueflow.Origin) bool { return o.IsStored }) &&
			slices.ContainsFunc(b.Succs, func(next int) bool { return cfg.HasNode(f, next, refuses) })
	})
}
