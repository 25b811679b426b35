package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// onResponded treats a successful webhook response, or any 202, as an acknowledgement.
func (r rule) onResponded(p *paths.Path, f *ir.Func, n *ir.Node) {
	switch success := classify.IsSuccess(n.Response); {
	case !r.answersWebhook(f):
		if n.Response == ir.ResponseAccepted && !p.Has(nacked|applied|stored) && !p.ErrorExpected() {
			p.ReportEach(onFailure, failed, true)
		}
		if !success { // only the first response is sent
			p.Clear(failed)
		}
	case p.Has(nacked):
	case success:
		if !p.ErrorExpected() && !p.Has(applied) {
			p.ReportEach(onFailure, failed, true)
			p.ReportEach(onFailure, swallowed, false)
		}
		p.Clear(failed | swallowed)
		if settle.SendsSuccess(n) {
			p.Set(answered)
		}
	case p.Has(answered):
	case n.Response == ir.ResponseError, p.Has(failed|swallowed|handedOff) && r.mayRefuse(n):
		p.Clear(failed | swallowed)
		p.Set(nacked)
	}
}

// answersWebhook reports whether f is a webhook endpoint, or a function to which only
// such endpoints pass their response writer.
func (r rule) answersWebhook(f *ir.Func) bool {
	webhook := func(s string) bool { return r.p.Handlers.RespondsToWebhook(r.p.IR.Funcs[s]) }
	return !cfg.Reaches(func(s string) bool {
		return !webhook(s) && (!classify.CanRespond(r.p.IR.Funcs[s]) || len(r.p.Calls.DirectCallers(s)) == 0)
	}, func(s string) []string {
		if webhook(s) {
			return nil
		}
		return r.p.Calls.DirectCallers(s)
	}, f.Symbol)
}

// mayRefuse reports whether n may send an error status that the walk has not seen.
func (r rule) mayRefuse(n *ir.Node) bool {
	isWalked := func(f *ir.Func) bool { return r.messages.WorksWithin(f) && r.answersWebhook(f) }
	return cfg.Reaches(func(n *ir.Node) bool {
		return n.Response == ir.ResponseError || n.Response == ir.ResponseUnknown && len(r.pass.Callees(n)) == 0
	}, func(n *ir.Node) (inner []*ir.Node) {
		for _, f := range r.pass.Callees(n) {
			if n.Response == ir.ResponseUnknown && !isWalked(f) {
				inner = slices.AppendSeq(inner, f.All())
			}
		}
		return inner
	}, n)
}

// returnsResponse reports whether a webhook returns only the error of sending its response, as in
// return c.JSON(body). The sender never learns of that error.
func (r rule) returnsResponse(f *ir.Func, ret *ir.Node) bool {
	if f.ErrResult < 0 || !r.p.Handlers.RespondsToWebhook(f) {
		return false
	}
	isOther := func(n *ir.Node) bool {
		writesBody := n.Response == ir.NoResponse && settle.IsCalledOnResponse(f, n) && !r.messages.DoesWork(ir.Call{Func: f, Node: n})
		return !classify.IsSuccess(n.Response) && !writesBody
	}
	sources := cfg.Sources(f, ret.Err.Key)
	return len(sources) > 0 && !slices.ContainsFunc(sources, isOther)
}

// isLateRefusal reports whether a call sends an error status after one of 2xx, so that it has no effect.
func isLateRefusal(at ir.Call) bool {
	return at.Node.Response == ir.ResponseError && settle.FollowsSuccessStatus(at)
}
