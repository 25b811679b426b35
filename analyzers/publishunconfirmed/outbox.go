package publishunconfirmed

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes the publishes that are part of an outbox.

// storedCalls is a path rule that records, for each client call that an outbox intercepts,
// whether it stores its message on every path.
type storedCalls map[*ir.Node]bool

func (storedCalls) Options() paths.Options { return paths.Options{} }

func (s storedCalls) Handle(_ *paths.Path, ev paths.Event) {
	if ev.Effect != nil && ev.Node != nil && ev.Node.Intercept != nil {
		stored, seen := s[ev.Node]
		s[ev.Node] = (stored || !seen) && ev.Effect.Kind == catalog.OutboxWrite
	}
}

// isStored reports whether the message of r goes to an outbox instead of the broker.
func (c *checker) isStored(r route) bool {
	if r.Node.Intercept == nil {
		return false
	}
	root := c.prog.IR.Outermost(r.path[0].Func)
	if len(r.path) > 1 && c.isUnusedForwarder(root, r.path[1].Func) {
		root = r.path[1].Func
	}
	if c.stores(root, r.Node) {
		return true
	}
	// The function may get the transaction from each caller.
	stored := false
	for _, symbol := range c.prog.Calls.Callers(root.Symbol) {
		caller := c.prog.IR.Funcs[symbol]
		if caller == nil || c.isUnusedForwarder(caller, root) {
			continue
		}
		if stored = c.stores(c.prog.IR.Outermost(caller), r.Node); !stored {
			break
		}
	}
	return stored
}

// isUnusedForwarder reports whether f has no callers and is a method wrapper, or what a fix
// left behind when it gave variant a context parameter.
func (c *checker) isUnusedForwarder(f, variant *ir.Func) bool {
	return (f.Synthetic || f.Symbol+"Context" == variant.Symbol) && len(c.prog.Calls.Callers(f.Symbol)) == 0
}

// stores reports whether the client call n stores its message on every path from root.
func (c *checker) stores(root *ir.Func, n *ir.Node) bool {
	if c.stored[root] == nil {
		// A shared walker would reuse its summary of the publisher and skip the events.
		c.stored[root] = storedCalls{}
		c.pass.NewWalker(c.stored[root]).WalkFunc(root.Symbol)
	}
	return c.stored[root][n]
}

// isRelayed reports whether a relay sends its rows through r.
func (c *checker) isRelayed(r route) bool { return c.relayed()[r.path[0]] }

// findRelayed returns the calls that lead from a relay to its publishes.
func (c *checker) findRelayed() map[ir.Call]bool {
	calls := map[ir.Call]bool{}
	for _, relay := range c.prog.Recovery.Relays() {
		for _, send := range relay.Sends() {
			for _, call := range send.Path {
				calls[call] = true
			}
		}
	}
	return calls
}
