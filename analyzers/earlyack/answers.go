package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file works out which HTTP status the sender of a webhook gets after a failure. A status of 2xx
// acknowledges the message, and an error status asks for a redelivery. The first status that a handler
// sets is not always the one that is sent, so the catalog distinguishes these calls, shown here for Gin:
//
//	c.JSON(200, body) // a final status: later calls cannot change it
//	c.Status(500)     // a pending status: a later call may replace it
//	c.Error(err)      // an error note: it sets no status, but a middleware may do so for it
//
// results.go handles the frameworks that take the status from the result of the handler.

// respond is the part of [delivery.watch] for a call on the response. It returns the new marks of the
// path, which delivery.go defines, and stops the path once the status is final:
//
//	if err != nil { c.Status(500) }; c.JSON(200, body) // Gin and Fiber send 200
func (d delivery) respond(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch {
	case slices.ContainsFunc(slices.Concat(d.path, e.Path()), followsSuccessStatus): // 2xx was already sent
		return marks | forgotten, true
	case isIn(catalog.ErrorNotes, n) && d.answersNotedErrors():
		return marks | noted, false
	case isIn(catalog.ErrorNotes, n), isIn(catalog.StatusReaders, n): // the status is unchanged
		return marks, false
	case marks&refused != 0 && confirmsByBody(n) && len(e.Numbers()) == 0: // a body alone keeps the status
		return marks, !isIn(catalog.PendingStatuses, n)
	}
	marks &^= refused | mayBeForgotten // n replaces any pending status
	if isIn(catalog.PendingStatuses, n) {
		return marks | (response(e) &^ forgotten), false // a success takes effect when the handler returns
	}
	return marks | response(e), true
}

// isIn reports whether the function or interface method that n calls is in the list.
func isIn(list catalog.List, n *ir.Node) bool {
	if n.Iface != "" {
		return list.Has("(" + n.Iface + ")." + n.Method)
	}
	return list.Has(n.Static)
}

// sendsSuccess reports whether n sends a status of 2xx that no later call can replace.
func sendsSuccess(n *ir.Node) bool {
	return classify.IsSuccess(n.Response) && isIn(catalog.FinalStatuses, n) && !isIn(catalog.PendingStatuses, n)
}

// sendsBody reports whether n writes the body, and so sends the status that has been set.
func sendsBody(n *ir.Node) bool { return n.WritesBody() && !isIn(catalog.PendingStatuses, n) }

// mayAnswerNotedErrors reports whether a middleware may turn an error note into a status:
//
//	c.Next(); if len(c.Errors) > 0 { c.Status(500) }
func mayAnswerNotedErrors(prog *ir.Program) bool {
	hasRouter := false
	for f := range prog.All() {
		switch {
		case f.Exchange.UsesUnreadMiddleware:
			return true
		case f.Exchange.ReadsNotedErrors && (len(f.Results) > 0 || f.Any(setsStatus)): // it does more than log them
			return true
		case classify.CanRespond(f) && setsStatusAfterNext(f):
			return true
		}
		hasRouter = hasRouter || f.Any(func(n *ir.Node) bool { return catalog.NotingRouters.Has(n.Static) })
	}
	return !hasRouter || !prog.Whole // a middleware may be installed in code that was not read
}

// setsStatusAfterNext reports whether f runs the next handler, as c.Next does, and may then set a status.
func setsStatusAfterNext(f *ir.Func) bool {
	return f.Any(func(next *ir.Node) bool {
		runsNext := heuristic.NextHandler.Matches(heuristic.Unqualified(next.Text)) && isCalledOnResponse(f, next)
		return runsNext && f.Any(func(n *ir.Node) bool { return setsStatus(n) && cfg.GraphOf(f).Precedes(next, n) })
	})
}

// setsStatus reports whether n may set a pending or final status.
func setsStatus(n *ir.Node) bool {
	return n.Response != ir.NoResponse && !isIn(catalog.ErrorNotes, n) && !isIn(catalog.StatusReaders, n)
}
