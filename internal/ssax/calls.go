package ssax

import "golang.org/x/tools/go/ssa"

// Builtin is the name of the predeclared function that is called, "" for any other.
func Builtin(c *ssa.CallCommon) string {
	if b, ok := c.Value.(*ssa.Builtin); ok {
		return b.Name()
	}
	return ""
}

// ReceiverAndArgs are the receiver of a call, nil without one, and its arguments.
func ReceiverAndArgs(c *ssa.CallCommon) (recv ssa.Value, args []ssa.Value) {
	switch {
	case c.IsInvoke():
		return c.Value, c.Args
	case c.Signature().Recv() != nil && len(c.Args) > 0:
		return c.Args[0], c.Args[1:]
	}
	return nil, c.Args
}

// OperandsOf are the receiver and the arguments of a call.
func OperandsOf(c *ssa.CallCommon) []ssa.Value {
	if c.IsInvoke() {
		return append([]ssa.Value{c.Value}, c.Args...)
	}
	return c.Args
}
