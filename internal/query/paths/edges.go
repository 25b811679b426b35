package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// follow moves s along the given side of block from. It returns false if the edge is infeasible.
func (w *Walker) follow(act *activation, s *State, from, side int) bool {
	b := &act.f.Blocks[from]
	if !w.assumeCond(act, s, from, side) || !s.assumeMatch(b, side) {
		return false
	}
	if b.If.Is(ir.TestsContextDone) && side == 0 && w.opts.ClassifyErrors {
		s.expected = true // shutting down: no later commit can skip the failed delivery
	}
	to := b.Succs[side]
	if len(s.loops)+len(act.f.Blocks[from].Loops)+len(act.f.Blocks[to].Loops) > 0 {
		s.exitLoops(act.f, to)
		if slices.Contains(b.Loops, to) {
			w.emitNextDelivery(act, s, from, to)
			w.dropSkippedItem(act, s, to)
		}
		s.advanceLoops(act.f, from, to, w.opts.PerIteration)
	}
	s.assignPhis(&act.f.Blocks[to], from)
	return true
}

// assumeCond records in s the outcome that the given side of a block implies. It
// returns false if a handle in s contradicts that outcome.
func (w *Walker) assumeCond(act *activation, s *State, block, side int) bool {
	b := &act.f.Blocks[block]
	c := b.If
	if c == nil {
		return true
	}
	want, have := c.Outcome(side), s.outcomeOf(c.Key)
	switch {
	case c.Jump != ir.NoJump:
		return s.assumeJump(c.Jump, side)
	case c.Handle != nil:
		return !w.excludes(act, s, c.Handle, want)
	case want == ir.Unknown:
		return true
	}
	s.setOutcome(c.Key, want)
	switch {
	case c.Key.Bool:
	case want == ir.Yes && have == ir.Yes && s.expected && cfg.HasErrorOfKnownKind(act.f, block):
		// The earlier test has classified the path.
	case want == ir.Yes:
		// The latest error classifies the path.
		specific := c.Is(ir.TestsErrorKind, ir.TestsErrorCode, ir.TestsErrorText)
		if w.opts.ClassifyErrors {
			s.failed, s.expected = true, specific
		} else {
			// An error matched by its text is used as a result, not as a failure.
			s.failed, s.expected = !c.Is(ir.TestsErrorText), c.Is(ir.TestsErrorKind)
		}
	case c.Key.Kind == ir.KeyCall: // a call succeeded
		if have == ir.Unknown {
			s.clearOnSuccess(c.Key.Index, w.opts.ClearOnSuccess)
		}
		s.clearRetried(act.f, b.Succs[side], c.Key.Index, w.opts.ClearOnSuccess|w.opts.ClearOnRetry)
	}
	return true
}

// excludes reports whether the abstract value of the handle v contradicts a nil test. The
// outcome want is Yes on the side where v is present.
func (w *Walker) excludes(act *activation, s *State, v *ir.Value, want ir.Outcome) bool {
	if v.Kind == ir.ValueTxOf {
		is := w.isTx(act, s, v.Of[0])
		return is != ir.Unknown && want != ir.Unknown && is != want
	}
	switch h := w.eval(act, s, v); want {
	case ir.Yes:
		return isAbsent(act, s, v, h)
	case ir.No:
		return isPresent(act, s, v, h)
	}
	return false
}

// isAbsent reports whether the handle v, whose value is h, is nil on this path.
func isAbsent(act *activation, s *State, v *ir.Value, h value) bool {
	if isTxLookup(v, h) && len(s.Txs) == 0 {
		// It finds no transaction if the function is prepared for that, and falls back to
		// a pool or begins one. Otherwise a caller that the walk did not see has one.
		return managesWithoutTx(act.f)
	}
	return h.kind == nilHandle
}

// isPresent reports whether the handle v, whose value is h, is not nil on this path.
func isPresent(act *activation, s *State, v *ir.Value, h value) bool {
	switch {
	case h.handle().kind == txHandle:
		return true
	case isTxLookup(v, h): // a function that would begin a transaction joins the open one
		return v.Class == catalog.Tx && len(s.Txs) > 0 && beginsTx(act.f)
	case v.Kind == ir.ValueParam && !act.root && v.Index < len(act.params): // the caller has passed a pool
		return act.params[v.Index].kind == pool
	}
	return false
}

// isTxLookup reports whether v looks for a transaction, in a context or through a helper,
// and its value h is unknown.
func isTxLookup(v *ir.Value, h value) bool {
	if v.Kind == ir.ValueCell || v.Kind == ir.ValueChoice { // the variable is reused for the result of Begin
		return len(v.Of) > 0 && !slices.ContainsFunc(v.Of, func(x *ir.Value) bool { return !isTxLookup(x, h) })
	}
	return !h.known() && (v.Kind == ir.ValueCtxValue || v.Kind == ir.ValueCall && v.Class == catalog.Tx)
}
