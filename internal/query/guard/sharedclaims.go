package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds two consumers of one topic that claim its messages under one key. Each gets every
// message, but only the faster one does its work:
//
//	CREATE UNIQUE INDEX ON inbox (event_id)
//	claim(tx, "billing", e.ID) // in one consumer
//	claim(tx, "mail", e.ID)    // in the other

// SharesKey reports whether another consumer may take the row of c, a claim in an inbox, for the same message.
func (fd *claimFinder) SharesKey(c *Claim) bool {
	lacksConsumer := func(key []ir.FieldLineage) bool {
		return !slices.ContainsFunc(key, func(part ir.FieldLineage) bool { return !c.Chain.Sources(part.Of).IsOnlyMessage() })
	}
	if !slices.ContainsFunc(fd.prog.Store.KeyValues(c.Effect), lacksConsumer) {
		return false
	}
	return slices.ContainsFunc(fd.Claims(), func(other *Claim) bool {
		return other.IsInbox && other.Effect.TableID().IsLikelyOrBothUnknown(c.Effect.TableID()) && fd.getSameMessages(c, other)
	})
}

// getSameMessages reports whether a and b are made by different subscribers to one known topic. The
// handlers behind one dispatcher divide its messages, and two programs may each have their own database.
func (fd *claimFinder) getSameMessages(a, b *Claim) bool {
	f, g := a.Chain.Path[0].Func, b.Chain.Path[0].Func
	switch h := &a.Chain.Handler; {
	case f == g:
		return false
	case h.RunsJobs(), catalog.ExchangeBrokers.Has(h.Broker): // the consumers of one queue compete for its messages
		return false
	case !fd.prog.Calls.BinariesOf(f.Package).Intersects(fd.prog.Calls.BinariesOf(g.Package)):
		return false
	}
	subscribers := map[string]int{} // by topic
	for symbol := range cfg.Reachable(fd.callersBelowRoot, f.Symbol, g.Symbol) {
		if _, isRoot := fd.prog.Handlers.Root(symbol); !isRoot {
			continue
		}
		for _, topic := range fd.prog.Handlers.Topics(symbol) {
			if name, isKnown := topic.Const(); isKnown {
				if subscribers[name]++; subscribers[name] > 1 {
					return true
				}
			}
		}
	}
	return false
}

// callersBelowRoot returns the functions through which a delivery reaches fn, unless it starts there.
func (fd *claimFinder) callersBelowRoot(fn string) []string {
	if _, isRoot := fd.prog.Handlers.Root(fn); isRoot {
		return nil
	}
	return slicex.Map(fd.HandlerCallers(fd.prog.IR.Funcs[fn]), func(at ir.Call) string { return at.Func.Symbol })
}
