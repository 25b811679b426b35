package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// maxRetryDepth bounds the calls from what is tried again down to a write.
const maxRetryDepth = 4

// Retry is a write in what is tried again until it succeeds: Path[0] is the call
// that is, the last level the write's.
type Retry struct {
	Path   []paths.Level
	Effect *ir.Effect
	ways   *Finder
}

// Remade is the key of the inserted row that each try makes anew, "" for none.
func (r *Retry) Remade() string {
	calls := make([]ir.Call, 0, len(r.Path))
	for _, l := range r.Path[1:] {
		calls = append(calls, ir.Call(l))
	}
	return r.ways.prog.Store.Remade(r.ways.from, calls, r.Effect)
}

// Guarded says what makes a second try harmless, "" for nothing that is seen.
func (r *Retry) Guarded() string {
	way := paths.Way{Path: r.Path, From: r.ways.from}
	return r.ways.Guarded(&way)
}

// Retries are the writes that a function tries again, below the calls in it.
func (w *Finder) Retries(f *ir.Func) []Retry {
	var out []Retry
	for _, n := range f.Nodes {
		if n == nil || n.Kind != ir.NodeCall || n.Entry != nil {
			continue
		}
		if triedAgain(f, n) || retriesLiteral(n) {
			w.writesBelow([]paths.Level{{Func: f, Node: n}}, func(path []paths.Level, e *ir.Effect) {
				out = append(out, Retry{path, e, w})
			})
		}
	}
	return out
}

func (w *Finder) writesBelow(path []paths.Level, do func([]paths.Level, *ir.Effect)) {
	last := path[len(path)-1]
	if len(path) > maxRetryDepth {
		return
	}
	for _, g := range w.Below(last.Func, last.Node) {
		if paths.OnPath(path, g) {
			continue
		}
		for _, n := range g.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			next := append(slices.Clone(path), paths.Level{Func: g, Node: n})
			for i := range n.Effects {
				if paths.IsWrite(&n.Effects[i]) {
					do(next, &n.Effects[i])
				}
			}
			if n.Entry == nil {
				w.writesBelow(next, do)
			}
		}
	}
}

// triedAgain: the call is made once more in a loop while it fails, whatever the
// error is, and the loop is left when it succeeds.
func triedAgain(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(cfg.AgainBlocks(f, n), func(bad int) bool { return !tellsErrors(f, bad, cfg.Innermost(f, f.BlockOf(n))) })
}

// tellsErrors: on the branch of the failure one error is told from others; there
// the tries go on for those of which it is known that nothing was stored.
func tellsErrors(f *ir.Func, block, head int) bool {
	for block != head {
		b := &f.Blocks[block]
		if b.Cond != nil && b.Cond.Kind || b.Fork != nil || len(b.Asks) > 0 {
			return true
		}
		if len(b.Succs) != 1 {
			return false
		}
		block = b.Succs[0]
	}
	return false
}

// retriesLiteral: a library calls a function literal until it succeeds.
func retriesLiteral(n *ir.Node) bool {
	pkg, name := n.Static, n.Static
	if i := strings.LastIndexByte(n.Static, '.'); i >= 0 {
		pkg, name = n.Static[:i], n.Static[i+1:]
	}
	switch {
	case strings.Contains(pkg, "/backoff"):
		return strings.HasPrefix(name, "Retry")
	case strings.HasSuffix(strings.TrimRight(pkg, "/v0123456789"), "/retry-go"):
		return strings.HasPrefix(name, "Do")
	}
	return false
}
