package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ssax"
)

// joinsSentinel: errors.Join(ErrFatal, err) is no nil, and neither is that of an error
// which is known for none where it is joined.
func (b *builder) joinsSentinel(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	if fn == nil || fn.Pkg == nil || fn.Pkg.Pkg.Path() != "errors" || fn.Name() != "Join" {
		return false
	}
	errs, _ := ssax.ElementsOf(c.Call.Args[0])
	return slices.ContainsFunc(errs, func(v ssa.Value) bool { return ssax.VariableOf(v) != nil || ssax.Only(c.Block(), v, token.NEQ) })
}
