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

// This file finds the answer that a sender really gets after a failure: the status that a
// framework sends in the end, or what it reads from the result of a handler.

// respond interprets a call that sets a status. The path goes on while a later call can replace it:
//
//	if err != nil { c.Status(500) }; c.JSON(200, body) // Gin and Fiber send 200
func (d delivery) respond(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch {
	case slices.ContainsFunc(slices.Concat(d.path, e.Path()), followsSuccessStatus):
		return marks | forgotten, true
	case isIn(catalog.ErrorNotes, n) && d.answersNotedErrors():
		return marks | noted, false
	case isIn(catalog.ErrorNotes, n), isIn(catalog.StatusReaders, n):
		return marks, false
	case marks&refused != 0 && confirmsByBody(n) && len(e.Numbers()) == 0: // a body alone keeps the status
		return marks, !isIn(catalog.PendingStatuses, n)
	}
	marks &^= refused | mayBeForgotten
	if isIn(catalog.PendingStatuses, n) {
		return marks | response(e)&^forgotten, false // a success takes effect when the handler returns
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

// mayAnswerNotedErrors reports whether some code may turn an error that a handler only notes into a status:
//
//	c.Next(); if len(c.Errors) > 0 { c.Status(500) }
func mayAnswerNotedErrors(prog *ir.Program) bool {
	setsStatus := func(n *ir.Node) bool {
		return n.Response != ir.NoResponse && !isIn(catalog.ErrorNotes, n) && !isIn(catalog.StatusReaders, n)
	}
	hasRouter := false
	for f := range prog.All() {
		answersAfterNext := func(next *ir.Node) bool {
			passesOn := heuristic.NextHandler.Matches(heuristic.Unqualified(next.Text)) && isCalledOnResponse(f, next)
			return passesOn && f.Any(func(n *ir.Node) bool { return setsStatus(n) && cfg.GraphOf(f).Precedes(next, n) })
		}
		switch {
		case f.Exchange.UsesUnreadMiddleware:
			return true
		case f.Exchange.ReadsNotedErrors && (len(f.Results) > 0 || f.Any(setsStatus)): // it does more than log them
			return true
		case classify.CanRespond(f) && f.Any(answersAfterNext):
			return true
		}
		hasRouter = hasRouter || f.Any(func(n *ir.Node) bool { return catalog.NotingRouters.Has(n.Static) })
	}
	return !hasRouter || !prog.Whole // the middleware is installed in code that was not read
}
