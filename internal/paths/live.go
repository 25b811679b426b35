package paths

import (
	"maps"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// live tells for each block the keys that it or a later block looks at.
func (w *Walker) live(f *ir.Func) []map[ir.Key]bool {
	if l, ok := w.cache.live[f.Symbol]; ok {
		return l
	}
	l := make([]map[ir.Key]bool, len(f.Blocks))
	free := map[ir.Key]bool{} // the creator of a closure reads them after it
	for i := range f.Blocks {
		l[i] = cfg.Used(f, &f.Blocks[i])
		for k := range l[i] {
			if k.Kind == 'f' {
				free[k] = true
			}
		}
	}
	for i := range f.Blocks {
		maps.Copy(l[i], free)
	}
	for changed := true; changed; {
		changed = false
		for i := len(f.Blocks) - 1; i >= 0; i-- {
			for _, s := range f.Blocks[i].Succs {
				for k := range l[s] {
					if !l[i][k] {
						l[i][k] = true
						changed = true
					}
				}
			}
		}
	}
	w.cache.live[f.Symbol] = l
	return l
}
