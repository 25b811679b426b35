package facts

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/summary"
)

// ownDeclares are what the package itself declares, for its table.
func (p *Package) ownDeclares(below *tables) []summary.Declares {
	var out []summary.Declares
	for _, key := range slices.Sorted(maps.Keys(p.lowerer.Declares)) {
		if below.declares[key] == nil {
			out = append(out, summary.Declares{Key: key, Says: p.lowerer.Declares[key]})
		}
	}
	return out
}
