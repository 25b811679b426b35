package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Kinds are the constants that the message is compared with where it comes to the call at a
// level of a way: the kinds of event that are handled there.
func (w *Finder) Kinds(way *paths.Way, level int) []string {
	l := way.Path[level]
	g, at := cfg.NewReaching(l.Func), way.UpTo(l.Func)
	n := g.BlockOf(l.Node)
	asks := func(b *ir.Block) bool {
		return b.Fork != nil && b.Fork.Op == "==" && len(b.Fork.Consts) == 1 && at.Sources(b.Fork.From).Has(ir.FromMessage)
	}
	var out []string
	for c := range l.Func.Blocks {
		b := &l.Func.Blocks[c]
		if len(b.Succs) != 2 || !g.LeadsTo(c, 0, n) || g.LeadsTo(c, 1, n) || !asks(b) {
			continue
		}
		for i := range l.Func.Blocks { // case "a", "b":
			if x := &l.Func.Blocks[i]; len(x.Succs) == 2 && x.Succs[0] == b.Succs[0] && asks(x) && !slices.Contains(out, x.Fork.Consts[0]) {
				out = append(out, x.Fork.Consts[0])
			}
		}
	}
	return out
}
