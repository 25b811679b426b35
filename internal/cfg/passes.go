package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

// Failed is the side of a branch on which a call has failed, -1 for branches that ask
// something else.
func (r *Reaching) Failed(block int) int {
	b := &r.F.Blocks[block]
	if b.Cond == nil || len(b.Succs) != 2 || b.Cond.Key.Kind == 0 || b.Cond.Key.Bool || b.Cond.Kind || b.Cond.Text {
		return -1
	}
	switch {
	case b.Cond.OnTrue == ir.Yes:
		return 0
	case b.Cond.OnFalse == ir.Yes:
		return 1
	}
	return -1
}
