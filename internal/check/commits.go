package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Commits finds the transactions that a function begins and does not commit.
type Commits struct {
	// Begins finds the calls that begin a transaction.
	Begins   *Probe
	possible *Probe
}

// NewCommits returns a Commits for the program of p.
func (p *Pass) NewCommits() *Commits {
	return &Commits{p.NewProbe(HasEffect(catalog.Begin)), p.NewProbe(p.mayCommit)}
}

// Pending returns the begin, up to the call at, of a transaction that only a later call of the same
// function can commit, or nil.
func (c *Commits) Pending(at ir.Call) *ir.Node {
	f := at.Func
	if f.StoresTx || !c.Begins.Within(f) {
		return nil
	}
	g := cfg.GraphOf(f)
	for begin := range f.Calls() {
		holds := func(v *ir.Value) bool { return v.Type != "error" && v.HoldsCall(begin.ID) }
		commitsOutOfOrder := func(n *ir.Node) bool {
			inNextIteration := n.InLoop && !begin.InLoop
			return (n.Kind != ir.NodeCall || inNextIteration) && c.MayCommit(f, n)
		}
		hasCommitted := func(n *ir.Node) bool {
			return g.Before(begin, n) && g.Before(n, at.Node) && c.mayEnd(f, n, begin)
		}
		switch {
		case !begin.DataResult && begin.Entry == nil, !c.Begins.At(ir.Call{Func: f, Node: begin}):
		case begin != at.Node && !g.Precedes(begin, at.Node):
		case slices.ContainsFunc(f.Returns, holds): // the caller commits
		case c.MayCommit(f, begin), c.MayCommit(f, at.Node), f.Any(commitsOutOfOrder), f.Any(hasCommitted):
		default:
			return begin
		}
	}
	return nil
}

// Missing reports whether a transaction is pending at the call, and no commit can follow.
func (c *Commits) Missing(at ir.Call) bool {
	f, begin := at.Func, c.Pending(at)
	return begin != nil && !f.Any(func(n *ir.Node) bool {
		follows := at.Node.Kind == ir.NodeDefer || cfg.GraphOf(f).Precedes(at.Node, n)
		return follows && c.mayEnd(f, n, begin)
	})
}

// mayEnd reports whether the node n of f may commit the transaction that begin has opened. The commit
// of a savepoint within that transaction makes nothing durable.
func (c *Commits) mayEnd(f *ir.Func, n, begin *ir.Node) bool {
	releasesSavepoint := func(e *ir.Effect) bool {
		h := e.Handle
		return e.Kind == catalog.Commit && h != nil && h.Kind == ir.ValueCall && h.Index != begin.ID && f.Node(h.Index).Savepoint()
	}
	return c.MayCommit(f, n) && !n.HasEffect(releasesSavepoint)
}

// MayCommit reports whether the node n of f may lead to a commit.
func (c *Commits) MayCommit(f *ir.Func, n *ir.Node) bool {
	return n.IsCall() && c.possible.At(ir.Call{Func: f, Node: n})
}

// mayCommit reports whether a call commits, or is out of sight and may do so.
func (p *Pass) mayCommit(at ir.Call) bool {
	isTx := func(v *ir.Value) bool { return v != nil && v.Class == catalog.Tx }
	switch n := at.Node; {
	case n.Method == "Commit": // behind an interface
		return true
	case n.Entry != nil, len(p.Callees(n)) > 0, n.CallsParameter(), n.Static == "context.WithValue":
		return HasEffect(catalog.Commit)(at)
	case n.Dynamic != nil && n.ErrResult: // such as the function that a helper returns with its transaction
		return true
	case n.Recv && n.DataResult && !n.ErrResult: // it builds a statement on its receiver
		return slices.ContainsFunc(n.Args[min(1, len(n.Args)):], isTx)
	}
	return slices.ContainsFunc(at.Node.Args, isTx)
}
