package ssax

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// IsError: nil says that a call has succeeded. Many modules hand back an error type of their
// own (*AppError, RestErr), with an Error method or told by its name.
func IsError(t types.Type) bool {
	t = types.Unalias(t)
	if p, ok := t.(*types.Pointer); ok {
		n, ok := types.Unalias(p.Elem()).(*types.Named)
		_, record := p.Elem().Underlying().(*types.Struct)
		return ok && record && (heuristic.NamesError(n) || SaysError(n))
	}
	n, ok := t.(*types.Named)
	if !ok {
		return false
	}
	if n.Obj().Pkg() == nil {
		return n.Obj().Name() == "error"
	}
	i, ok := n.Underlying().(*types.Interface)
	return ok && (heuristic.NamesError(n) || SaysError(i))
}

// SaysError: there is a method Error() string.
func SaysError(t interface {
	NumMethods() int
	Method(int) *types.Func
}) bool {
	for i := range t.NumMethods() {
		if m := t.Method(i); m.Name() == "Error" {
			s := m.Signature()
			return s.Params().Len() == 0 && s.Results().Len() == 1 && types.Identical(s.Results().At(0).Type(), types.Typ[types.String])
		}
	}
	return false
}
