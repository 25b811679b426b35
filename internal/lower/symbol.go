package lower

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/ssax"
)

// isRecord reports whether a type is a struct of the program's own, or a pointer or a
// list of it.
func (p *Lowerer) isRecord(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || !p.Own(n.Obj().Pkg()) {
		return false
	}
	_, ok := n.Underlying().(*types.Struct)
	return ok
}
