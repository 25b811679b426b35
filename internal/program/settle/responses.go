package settle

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

// Respond is like [Mode.Watch] for a call on the response that follows the last call of path. answersNotes
// gives the result of [MayAnswerNotedErrors]. It stops the path once the status is final:
//
//	if err != nil { c.Status(500) }; c.JSON(200, body) // Gin and Fiber send 200
func Respond(path []ir.Call, answersNotes func() bool, e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch {
	case slices.ContainsFunc(slices.Concat(path, e.Path()), FollowsSuccessStatus): // 2xx was already sent
		return marks | Forgotten, true
	case isIn(catalog.ErrorNotes, n) && answersNotes():
		return marks | Noted, false
	case isIn(catalog.ErrorNotes, n), isIn(catalog.StatusReaders, n): // the status is unchanged
		return marks, false
	case marks&Refused != 0 && ConfirmsByBody(n) && len(e.Numbers()) == 0: // a body alone keeps the status
		return marks, !IsPending(n)
	}
	marks &^= Refused | MayBeForgotten // n replaces any pending status
	if IsPending(n) {
		return marks | (answerOfResponse(e).marks() &^ Forgotten), false // a success takes effect when the handler returns
	}
	return marks | answerOfResponse(e).marks(), true
}

// FollowsSuccessStatus reports whether the function of a call has already sent a status of 2xx,
// which a later one cannot change. Writing the body sends one too.
func FollowsSuccessStatus(at ir.Call) bool {
	f, g := at.Func, cfg.GraphOf(at.Func)
	hasOtherStatus := func(body *ir.Node) bool {
		return f.Any(func(n *ir.Node) bool { return n.Response != ir.NoResponse && (n == body || g.Precedes(n, body)) })
	}
	return f.Any(func(n *ir.Node) bool {
		sends := SendsSuccess(n) || SendsBody(n) && !hasOtherStatus(n)
		return sends && n.Kind == ir.NodeCall && g.AlwaysPrecedes(n, at.Node)
	})
}

// ConfirmsByBody reports whether n writes a body that reports a success, as some senders require.
func ConfirmsByBody(n *ir.Node) bool { return n.Response == ir.ResponseConfirmed }

// IsPending reports whether n sets a status that a later call may replace.
func IsPending(n *ir.Node) bool { return isIn(catalog.PendingStatuses, n) }

// isIn reports whether the function or interface method that n calls is in the list.
func isIn(list catalog.List, n *ir.Node) bool {
	if n.Iface != "" {
		return list.Has("(" + n.Iface + ")." + n.Method)
	}
	return list.Has(ir.WithoutTypeArgs(n.Static))
}

// SendsSuccess reports whether n sends a status of 2xx that no later call can replace.
func SendsSuccess(n *ir.Node) bool {
	return classify.IsSuccess(n.Response) && isIn(catalog.FinalStatuses, n) && !IsPending(n)
}

// SendsBody reports whether n writes the body, and so sends the status that has been set.
func SendsBody(n *ir.Node) bool { return n.WritesBody() && !IsPending(n) }

// MayAnswerNotedErrors reports whether a middleware may turn an error note into a status:
//
//	c.Next(); if len(c.Errors) > 0 { c.Status(500) }
func MayAnswerNotedErrors(prog *ir.Program) bool {
	hasRouter := false
	for f := range prog.All() {
		switch {
		case f.Exchange.UsesUnreadMiddleware:
			return true
		case f.Exchange.ReadsNotedErrors && (len(f.Results) > 0 || f.Any(SetsStatus)): // it does more than log them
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
		runsNext := heuristic.NextHandler.Matches(heuristic.Unqualified(next.Text)) && IsCalledOnResponse(f, next)
		return runsNext && f.Any(func(n *ir.Node) bool { return SetsStatus(n) && cfg.GraphOf(f).Precedes(next, n) })
	})
}

// SetsStatus reports whether n may set a pending or final status.
func SetsStatus(n *ir.Node) bool {
	return n.Response != ir.NoResponse && !isIn(catalog.ErrorNotes, n) && !isIn(catalog.StatusReaders, n)
}

// IsCalledOnResponse reports whether the receiver of n is the request of f, or the result of
// a call that sets its status.
func IsCalledOnResponse(f *ir.Func, n *ir.Node) bool {
	switch recv := n.Arg(catalog.ReceiverArg).Unwrap(); {
	case recv == nil:
		return false
	case recv.Kind == ir.ValueParam:
		return f.Params[recv.Index].Request
	}
	return f.Any(func(m *ir.Node) bool { return classify.IsSuccess(m.Response) && n.IsCalledOnResult(m.ID) })
}
