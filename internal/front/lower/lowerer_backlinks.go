package lower

import (
	"go/token"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Functions returns the lowered functions by symbol. Of several equivalent wrappers
// with one symbol, it returns any.
func (p *Lowerer) Functions() map[string]*ssa.Function {
	out := map[string]*ssa.Function{}
	for fn := range p.seen {
		out[ssax.FuncSymbol(fn)] = fn
	}
	return out
}

// Position returns the position that the IR gives to the instruction at pos.
func (p *Lowerer) Position(pos token.Pos) ir.Position { return p.syntax.position(pos) }
