package valueflow

import "github.com/deliverylint/deliverylint/internal/ir"

// Within is what a value at the last of the calls of a path is made from by the
// functions that the first of them enters; what is handed to these is from
// elsewhere.
func (a *Provenance) Within(path []ir.Call, o *ir.Lineage) ir.Sources {
	a.steps = 0
	c := chain(path)
	for up := c; up != nil; up = up.up {
		up.alone = true
	}
	return a.eval(c, o, 0)
}
