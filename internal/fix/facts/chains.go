package facts

import (
	"errors"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the handlers that lead to a call. A chain is a handler with one path of calls from it.
//
// One handler may call another, as when a consumer dispatches by the type of a message:
//
//	consume -> onOrderPaid -> db.Exec
//
// The chains of the rules begin at onOrderPaid. Those of this file begin at consume, since a redelivery
// runs that function too.

// instancesOf returns the call at s. A generic function has one for each instance.
func (p *Program) instancesOf(s *edit.Site) []ir.Call {
	return p.callsEndingAt(s.Fset.Position(s.Call.End()))
}

// chainsTo returns the chains to the call at s. It returns an error if there are none, or too many.
func (p *Program) chainsTo(s *edit.Site) ([]paths.Chain, error) {
	switch list, isComplete := p.chainsToCalls(p.instancesOf(s)); {
	case !isComplete:
		return nil, errors.New("too many call chains lead to " + s.CalleeName(s.Call))
	case list == nil:
		return nil, errors.New("no call chain from a handler to " + s.CalleeName(s.Call) + " was found")
	default:
		return list, nil
	}
}

// chainsToCalls returns the chains to any of the calls, and reports whether it stayed within its limit.
//
// It starts with the chains of the rules. A chain whose handler is called from other handlers is
// replaced by the longer chains from those, until no chain can be extended.
func (p *Program) chainsToCalls(calls []ir.Call) (list []paths.Chain, isComplete bool) {
	chains := paths.NewChains(p.prog.Program)
	isComplete = true
	chainsTo := func(c ir.Call) []paths.Chain {
		found, exceeded := chains.Search(c.Func, c.Node)
		isComplete = isComplete && exceeded == 0
		return found
	}
	var work []paths.Chain
	for _, c := range calls {
		work = append(work, chainsTo(c)...)
	}
	for i := 0; i < len(work); i++ {
		if i == limit.CallChains.Max() {
			return list, false
		}
		chain, isExtended := work[i], false
		for _, caller := range chains.HandlerCallers(chain.Path[0].Func) {
			switch {
			case chain.Handler.Loop != nil: // a receive loop does not get its messages from its caller
				continue
			case paths.OnPath(chain.Path, caller.Func): // recursion
				continue
			}
			for _, outer := range chainsTo(caller) {
				outer.Path = slices.Concat(outer.Path, chain.Path)
				work = append(work, outer)
				isExtended = true
			}
		}
		if !isExtended {
			list = append(list, chain)
		}
	}
	return list, isComplete
}

// redeliveredChains returns the chains to the call at s from the handlers that may get a message again.
// They include the handlers whose way of acknowledging is unknown.
func (p *Program) redeliveredChains(s *edit.Site) ([]paths.Chain, error) {
	chains, isComplete := p.chainsToCalls(operationOf(s))
	if !isComplete {
		return nil, errors.New("too many call chains lead to " + s.CalleeName(s.Call))
	}
	isDeliveredOnce := func(c paths.Chain) bool { return c.Handler.Ack != "" && !paths.Redelivered(&c.Handler) }
	return slices.DeleteFunc(chains, isDeliveredOnce), nil
}

// SenderOf returns the properties that the senders of all messages that reach s have in common.
// It returns the zero value if no sender is known.
func SenderOf(s *edit.Site) (sender catalog.Sender) {
	p := Of(s.Package)
	if !p.prog.Handlers.HasKnownSender() { // most programs need no search
		return sender
	}
	chains, _ := p.chainsTo(s)
	for i, chain := range chains {
		if i == 0 {
			sender = chain.Handler.Sender()
		}
		sender = sender.Or(chain.Handler.Sender())
	}
	return sender
}
