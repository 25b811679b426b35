package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds publishes whose body is empty or constant, and so cannot carry the data of an event:
//
//	writer.WriteMessages(ctx, kafka.Message{Key: row.Key, Value: []byte("{}")})

// hasFixedBody reports whether the publish at the end of path appears to send no data in its body.
// A struct that sets only other fields does not count, since one of them may be a body of an unknown name.
// A constant default for the body of a message from elsewhere does count, and leaves a repair unproven.
func hasFixedBody(path []ir.Call) bool {
	message := payloadLineage(last(path).Node)
	if message == nil {
		return false
	}
	if len(message.Fields) == 0 { // the argument is the body itself
		return isLiteral(path, message)
	}
	isBody := func(f ir.FieldLineage) bool { return catalog.BodyFields.Has(f.Name) }
	hasData := func(f ir.FieldLineage) bool { return isBody(f) && !isLiteral(path, f.Of) }
	return slices.ContainsFunc(message.Fields, isBody) && !slices.ContainsFunc(message.Fields, hasData)
}

// payloadLineage returns the origin of the message that the publish n sends, or nil if it is not known.
func payloadLineage(n *ir.Node) *ir.Lineage {
	if n.Entry == nil || n.Entry.Payload < 0 {
		return nil
	}
	i := n.Entry.Payload + ir.Btoi(n.Recv) // ArgLineage starts with the receiver
	if i >= len(n.ArgLineage) {
		return nil
	}
	return n.ArgLineage[i]
}

// isLiteral reports whether v, a value in the last function of path, is a constant or a parameter
// for which the callers on path pass one. It does not use a valueflow.Tracer, which may see only the
// zero value of a field that a row is scanned into, and take the field for a constant.
func isLiteral(path []ir.Call, v *ir.Lineage) bool {
	switch {
	case v == nil:
		return false
	case v.Sources&^ir.FromConst != 0: // it has a source that is no constant
		return false
	case len(v.Fields) > 0, len(v.Refs) > 1: // it is made of several values
		return false
	case len(v.Refs) == 0:
		return v.Sources == ir.FromConst
	}
	ref, callers := v.Refs[0], path[:len(path)-1]
	isWholeParameter := ref.Kind == ir.RefParam && ref.Field == ""
	if !isWholeParameter || len(callers) == 0 {
		return false
	}
	// A callback does not get its parameters from the arguments of the call above it on the path.
	call := last(callers).Node
	isDirect := call.Static == last(path).Func.Symbol || call.Iface != ""
	return isDirect && isLiteral(callers, call.ArgumentLineage(ref))
}
