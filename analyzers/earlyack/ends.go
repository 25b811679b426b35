package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// This file says what becomes of a delivery where a function, a request or a round of a
// loop ends.

// Returned: a function that returns no error after a failure hides it.
func (r rule) Returned(p *paths.Path, f *ir.Func, err ir.Outcome) {
	if p.ErrorExpected() {
		p.ClearLocal(failed | swallowed)
	}
	if p.Local&received != 0 { // what it took, it has settled
		p.Clear(received | acked | refused | auto | left | stored)
	}
	if err == ir.Yes || err == ir.Unknown && f.ErrResult >= 0 {
		return
	}
	if f.ErrResult < 0 && r.tellsOtherwise(f) {
		return
	}
	if p.Local&failed != 0 && p.OnErrorPath() {
		p.Adopt(failed, swallowed, counts)
	}
	if err == ir.No || f.ErrResult < 0 {
		p.ClearLocal(failed)
	}
	h, handles := r.p.Handlers.Root(f.Symbol)
	plain := f.ErrResult == 0 && len(f.Results) == 1
	handles = handles && h.Ack == ir.AckReturn && plain || r.p.Handlers.RespondsToWebhook(f) && (plain || len(f.Results) == 0)
	if handles && !p.Has(refused|acked) {
		p.ReportEach(beforeEffect, handed, false)
		p.ReportEach(beforeEffect, kept, false)
		p.ReportEach(beforeEffect, spawned, false)
	}
	if p.Local&swallowed == 0 || p.Has(refused|applied|acked) {
		return
	}
	if handles {
		p.ReportEach(onFailure, swallowed, false)
	}
	if r.p.Handlers.AcksIndividually(f) {
		p.Clear(swallowed) // it has not acked
	}
}

// Replied: a provider sends again what was not accepted, and anybody believes that what was
// accepted will be done.
func (r rule) Replied(p *paths.Path, f *ir.Func, n *ir.Node) {
	if !r.p.Handlers.RespondsToWebhook(f) {
		if n.Response == ir.ResponseAccepted && !p.Has(refused|applied|stored) && !p.ErrorExpected() {
			p.ReportEach(onFailure, failed, true)
		}
		if !lower.IsSuccess(n.Response) { // the first answer is the one that is sent
			p.Clear(failed)
		}
		return
	}
	if p.Has(refused) {
		return
	}
	if !lower.IsSuccess(n.Response) {
		p.Clear(failed | swallowed)
		p.Set(refused)
		return
	}
	if !p.ErrorExpected() && !p.Has(applied) {
		p.ReportEach(onFailure, failed, true)
		p.ReportEach(onFailure, swallowed, false)
	}
	p.Clear(failed | swallowed)
}

// tellsOtherwise: a deferred literal tells of a failure by a variable of its parent,
// and so does a function that is given the place of an error, or returns one in a struct.
func (r rule) tellsOtherwise(f *ir.Func) bool {
	if _, ok := r.p.Handlers.Root(f.Symbol); ok {
		return false
	}
	if f.HasErrorField {
		return true
	}
	if parent := r.p.IR.Funcs[f.Parent]; parent != nil && slices.ContainsFunc(parent.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeDefer && n.Static == f.Symbol
	}) {
		return true
	}
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Type == "error" })
}

// counts: the loss of what fails loses something.
func counts(w paths.Witness) bool { return !loggingName(w).OK() }

// NextRound: where an ack passes all that was read before, reading on after a
// failure drops it, unless the delivery is in a list for another time.
func (r rule) NextRound(p *paths.Path, f *ir.Func, broker string) {
	root, _ := r.p.Handlers.Root(f.Symbol)
	none := root.Ack == ir.AckNone
	if broker == "kafka" && !none && !p.Has(refused|applied|acked|auto) && !p.ErrorExpected() && !p.Appended() {
		if p.Local&failed != 0 && p.OnErrorPath() {
			p.Adopt(failed, swallowed, counts)
		}
		p.ReportEach(onFailure, swallowed, false)
	}
	p.Clear(failed | swallowed)
}
