package missinginbox

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// checkUnread records the calls in f that a handler reaches, and that may write although no
// write was found: those of an unread library, and queries whose text is unknown.
func (c *checker) checkUnread(f *ir.Func) {
	for n := range f.Calls() {
		at := ir.Call{Func: f, Node: n}
		library := cmp.Or(c.pass.UnreadLibrary(n), appendedEntry(n))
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
			if why.IsValid() && !verdict.FirstCase(s, c.neverRedelivered).IsValid() {
				c.pass.Add(s.checkedSite(), why)
			}
		}
	}
}

// appendedEntry returns a reason if n appends to a list or stream of Redis. The entry is
// either a message or a record that a redelivery doubles.
func appendedEntry(n *ir.Node) verdict.Reason {
	appends := func(e *ir.Effect) bool {
		return e.Kind == catalog.Publish && e.Broker == catalog.RedisBroker && !e.Transient
	}
	if !n.HasEffect(appends) {
		return verdict.Reason{}
	}
	if n.Entry != nil {
		name := n.Entry.Symbol.Name
		if catalog.CommandNamed(name).Kind != catalog.Publish && !catalog.CommandSenders.Has(name) {
			return verdict.Reason{} // a job queue on top of Redis stores no records
		}
	}
	return verdict.DuplicateEvent.With("a list or stream of Redis")
}
