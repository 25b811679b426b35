package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

// Innermost is the head of the innermost loop that a block is in, -1 without one.
func Innermost(f *ir.Func, block int) int {
	loops := f.Blocks[block].Loops
	if len(loops) == 0 {
		return -1
	}
	return loops[len(loops)-1]
}
