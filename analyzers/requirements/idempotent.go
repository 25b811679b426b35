package requirements

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// checkHandlers requires a proof for each write and external call of a handler. It takes the
// outcomes of the rules about duplicates, for which a guess or a doubt is a reason not to report.
func (c *checker) checkHandlers() (places []place) {
	observed := map[*ir.Func]bool{}
	add := func(s check.Site, why verdict.Reason) {
		handler := c.handlerOf(s)
		switch {
		case !why.IsValid():
			return
		case c.isDeclaredIdempotent(s), why.Code == verdict.ConflictRequeued: // a duplicate that fails changes nothing
			why = met
		case handler == nil && len(s.Calls) > 0 && s.Kind != verdict.Receive: // a retry loop repeats it, not a delivery
			return
		}
		observed[handler] = true
		// A setting settles all doubts about one symbol. The others are kept apart by table, so
		// that accepting one does not cover a write that loses its protection later.
		cause := cmp.Or(why.Symbol, cmp.Or(handler, s.At.Func).Symbol+" "+tableOf(s))
		places = append(places, place{Site: s, why: why, cause: cause})
	}
	c.observe(missinginbox.Run, add)
	c.observe(effectunkeyed.Run, add)
	c.observe(earlyack.Run, func(s check.Site, why verdict.Reason) {
		if why.Code == verdict.NoHandler || why.Code == verdict.UnreadSubscribe || why.Code == verdict.CalleeUnresolved {
			add(s, why)
		}
	})
	for symbol := range c.Handlers.AllRoots() {
		if f := c.IR.Funcs[symbol]; f != nil && !observed[f] { // it has no effect of its own to repeat
			places = append(places, place{Site: declarationOf(f), why: met})
		}
	}
	return places
}

// tableOf returns the table or entity that the last call of s writes, or "".
func tableOf(s check.Site) string {
	at := s.At
	if len(s.Calls) > 0 {
		at = last(s.Calls)
	}
	for i := range at.Node.Effects {
		if e := &at.Node.Effects[i]; paths.IsWrite(e) {
			return cmp.Or(e.TableNames()...)
		}
	}
	return ""
}

func (c *checker) observe(rule func(*check.Pass), each func(check.Site, verdict.Reason)) {
	pass := check.NewPass(Name, c.Result)
	pass.Observe = each
	rule(pass)
}

// handlerOf returns the first handler among the callers of s, or nil.
func (c *checker) handlerOf(s check.Site) *ir.Func {
	for _, at := range s.Calls {
		if _, ok := c.Handlers.HandlerFor(at.Func.Symbol); ok {
			return at.Func
		}
	}
	return nil
}

func (c *checker) isDeclaredIdempotent(s check.Site) bool {
	return slices.ContainsFunc(append(slices.Clip(s.Calls), s.At), func(at ir.Call) bool {
		return summary.Annotation(c.IR.Outermost(at.Func), directive.Idempotent) != nil
	})
}
