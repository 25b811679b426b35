package missinginbox

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// checkUnread records the calls in f that a handler reaches, and that may write although no
// write was found: those of an unread library, and queries whose text is unknown.
func (c *checker) checkUnread(f *ir.Func) {
	for n := range f.Calls() {
		at := paths.Frame{Func: f, Node: n}
		library := cmp.Or(c.pass.UnreadLibrary(n), c.unconsumedEntry(n))
		if n.Dynamic != nil && n.Dynamic.Kind == ir.ValueCall { // such as a handler from a sync.Map
			library = c.pass.Unresolved(at)
		}
		if !library.IsValid() && !n.HasEffect((*ir.Effect).IsUnreadQuery) || !c.pass.Prog.Handlers.Handles(f, n) {
			continue
		}
		for _, chain := range c.pass.ChainsTo(c.guards.Chains, at, &ir.Effect{}) {
			s := &candidate{chain: chain, level: len(chain.Path) - 1}
			why := library
			if !why.IsValid() {
				why = c.pass.UnreadQuery(&chain)
			}
			if why.IsValid() && !verdict.FirstCase(s, neverRedelivered).IsValid() {
				c.pass.Add(s.checkedSite(), why)
			}
		}
	}
}

// unconsumedEntry returns a reason if n appends to a list or stream of Redis, and the program receives from
// none. The entry is then a message for another service, or else a record that a redelivery doubles.
func (c *checker) unconsumedEntry(n *ir.Node) verdict.Reason {
	appends := func(e *ir.Effect) bool {
		return e.Kind == catalog.Publish && e.Broker == catalog.RedisBroker && !e.Transient
	}
	if !n.HasEffect(appends) || c.receivesFromRedis() {
		return verdict.Reason{}
	}
	return verdict.DuplicateEvent.With("a list or stream of Redis")
}

func isRedisReceive(n *ir.Node) bool {
	return n.Entry != nil && n.Entry.Kind == catalog.Receive && n.Entry.Broker == catalog.RedisBroker
}
