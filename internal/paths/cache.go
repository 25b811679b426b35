package paths

import (
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// A codeCache memoizes properties of the code that do not depend on a path.
type codeCache struct {
	live         map[string][]cfg.KeySet
	ignoresError map[*ir.Node]bool
	statements   map[statementKey][]ir.Effect
	tracer       *valueflow.Tracer // created on first use
}

func newCodeCache() codeCache {
	return codeCache{
		live:         map[string][]cfg.KeySet{},
		ignoresError: map[*ir.Node]bool{},
		statements:   map[statementKey][]ir.Effect{},
	}
}

// liveness returns the live keys of each block of f.
func (c codeCache) liveness(f *ir.Func) []cfg.KeySet {
	live, ok := c.live[f.Symbol]
	if !ok {
		live = cfg.Liveness(f)
		c.live[f.Symbol] = live
	}
	return live
}

// ChainFor returns a chain for tracing values at the end of path.
func (w *Walker) ChainFor(path []Frame) *Chain {
	if w.cache.tracer == nil {
		w.cache.tracer = valueflow.NewTracer(w.Prog.Values)
	}
	return &Chain{Path: path, Tracer: w.cache.tracer}
}
