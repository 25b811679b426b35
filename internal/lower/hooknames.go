package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"
)

// takesPush: a pointer to an envelope with a message and the subscription it comes from.
func takesPush(v ssa.Value) bool {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	ptr, ok := v.Type().Underlying().(*types.Pointer)
	if !ok {
		return false
	}
	s, ok := ptr.Elem().Underlying().(*types.Struct)
	if !ok || s.NumFields() > 4 {
		return false
	}
	message, subscription := false, false
	for f := range s.Fields() {
		message = message || f.Name() == "Message"
		subscription = subscription || f.Name() == "Subscription" && isString(f.Type())
	}
	return message && subscription
}
