package txregion

import (
	"cmp"
	"go/ast"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A Region is code around which the caller begins a unit.
type Region struct {
	// Write is a call in the region.
	Write *edit.Site
	Nodes []ast.Node
	// Context names the variable that carries the unit.
	Context string
	// IsRelease reports whether a statement only undoes a write after an error, as the
	// rollback now does.
	IsRelease func(*edit.File, ast.Stmt) bool
}

// Joined describes a region that runs in a unit.
type Joined struct {
	Assumptions []string
	// Pool spells the pool of the statements at the start of the region. It is "" if only
	// a callee can name the pool.
	Pool string
	// Handovers are set in that case, if the program's startup code holds the pool.
	Handovers []Handover
}

// Join makes the SQL statements of a region and of its callees run in its unit.
// The region must not publish, and the caller judges its requests to other services.
func Join(c *edit.Change, r Region) (Joined, error) {
	w := newWalker(c, r.Write.File)
	if w.dbtx == nil {
		return Joined{}, errNoRuntime
	}
	f := w.walkJoined(r)
	if err := cmp.Or(w.result(), facts.MayJoin(r.Write, w.region)); err != nil {
		return Joined{}, err
	}
	joined := Joined{Assumptions: w.assumptions, Pool: f.poolName(r.Nodes)}
	if joined.Pool == "" {
		joined.Handovers = f.handovers()
	}
	return joined, nil
}

// walkJoined walks a region whose transaction the caller has begun, and returns its frame.
func (w *walker) walkJoined(r Region) *frame {
	w.region, w.release = edit.SpanOf(r.Nodes), r.IsRelease
	f := w.regionFrame(r.Write.File, w.region, r.Context)
	f.carrier = r.Write.Object(r.Context, w.region.Pos())
	for _, n := range r.Nodes {
		f.walk(n)
	}
	f.checkForgiven(r.Write, w.region, map[ast.Node]bool{})
	f.checkCallers()
	return f
}
