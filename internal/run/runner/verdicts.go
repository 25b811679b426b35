package runner

import (
	"cmp"
	"fmt"
	"go/token"
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/compare"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Handler is a function of a target package that processes messages.
type Handler struct {
	handlers.Handler
	Func *ir.Func
	// Dispatched reports whether it gets its messages from another handler.
	Dispatched bool
}

// Handlers returns the handlers of p in no particular order. The instances of a
// generic function are listed separately.
func Handlers(p *engine.Result) []Handler {
	var list []Handler
	for i, seq := range []iter.Seq2[string, handlers.Handler]{p.Handlers.AllRoots(), p.Handlers.AllDispatched(), p.Handlers.AllDelegates()} {
		for symbol, h := range seq {
			activity := h.Broker == catalog.TemporalBroker || h.Broker == catalog.CadenceBroker // retried, but takes no message
			if f := p.IR.Funcs[symbol]; f != nil && !f.Synthetic && p.IsTarget(f) && !activity {
				list = append(list, Handler{h, f, i > 0 && h.Receive == nil && h.Discovery != handlers.ByWebhook})
			}
		}
	}
	return list
}

// addVerdicts adds the sites and handlers of one job for which wanted holds.
func (o *outcome) addVerdicts(p *engine.Result, sites []verdict.Result, wanted func(pkg, file string) bool) {
	for _, r := range sites {
		if wanted(r.Package, r.Site.Filename) {
			o.Sites = append(o.Sites, r)
		}
	}
	for _, h := range Handlers(p) {
		if wanted(h.Func.Package, h.Func.Pos.File) {
			o.Handlers = append(o.Handlers, h.Func.Pos)
		}
	}
	o.UsesBroker = slices.ContainsFunc(p.IR.Order, func(symbol string) bool {
		return p.IR.Own[p.IR.Funcs[symbol].Package] && (p.Summary.Reach(symbol)&messaging != 0 || p.Handlers.Reaches(symbol))
	})
}

// setWords completes the footprints of the sites from their source.
func setWords(sites []verdict.Result, files textfile.Overlay) {
	var sources memo.Map[string, []string]
	read := func(name string) []string {
		data, _ := files.Read(name, 16*textfile.MiB) // without words, sites are matched in order
		return strings.Split(string(data), "\n")
	}
	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for i, s := range sites {
		lines := memo.Get(&sources, s.Site.Filename, read)
		if s.Site.Line == 0 || s.End.Line < s.Site.Line || s.End.Line > len(lines) {
			continue
		}
		lines = slices.Clone(lines[s.Site.Line-1 : s.End.Line])
		offset := func(line string, column int) int { return min(max(column-1, 0), len(line)) }
		last := &lines[len(lines)-1]
		*last = (*last)[:offset(*last, s.End.Column)]
		lines[0] = lines[0][offset(lines[0], s.Site.Column):]
		sites[i].Footprint.Words = slices.Compact(slices.Sorted(strings.FieldsFuncSeq(strings.Join(lines, " "), isSeparator)))
	}
}

// messaging holds the kinds of effect that involve a message.
const messaging = ir.Publishes | ir.Receives | ir.WritesOutbox | ir.Notifies

// finishVerdicts sorts and counts the sites of all jobs and derives the warnings.
func (res *Result) finishVerdicts() {
	slices.SortStableFunc(res.Sites, func(a, b verdict.Result) int {
		return cmp.Or(verdict.Compare(a, b), cmp.Compare(precedence(b), precedence(a)))
	})
	res.Sites = slices.CompactFunc(res.Sites, func(a, b verdict.Result) bool { return verdict.Compare(a, b) == 0 })
	for _, r := range res.Sites {
		if r.Kind == verdict.Publish && r.Rule == rulename.PublishOutsideTx { // other rules have sites at the same publishes
			res.Publishes++
		}
	}
	if warning := limitsWarning(res.Stats.Limits, res.usesBroker); warning != "" {
		res.warn(warning)
	}
	if !res.usesBroker && res.Packages > 0 && len(res.Problems) == 0 { // after a problem, the client may be an import that failed
		res.warn(noBrokerWarning(res.Sites))
	}
}

// limitsWarning describes in one line the limits that have left code unchecked, or returns "".
func limitsWarning(hits []LimitHit, usesBroker bool) string {
	var skipped, cut []string
	for _, hit := range hits {
		switch {
		case hit.InDriver:
		case hit.Limit.SkipsFunction(): // it may hold the only use of a broker
			skipped = append(skipped, hit.Function)
		case hit.Limit.Impact() == limit.SkipsCode && usesBroker: // otherwise those paths involve no message
			cut = append(cut, hit.Function)
		}
	}
	skipped, cut = slices.Compact(slices.Sorted(slices.Values(skipped))), slices.Compact(slices.Sorted(slices.Values(cut)))
	switch {
	case len(skipped) > 0 && len(cut) > 0:
		return fmt.Sprintf("analysis limits: too large to check, so split it: %s; not all paths were checked in %s (see -stats)",
			phrase.Abbreviate(skipped), phrase.Count(len(cut), "function"))
	case len(skipped) > 0:
		return fmt.Sprintf("analysis limits: too large to check, so split it: %s", phrase.Abbreviate(skipped))
	case len(cut) > 0:
		return fmt.Sprintf("analysis limits: not all paths were checked in %s; you need not act (see -stats)", phrase.Count(len(cut), "function"))
	}
	return ""
}

// unreached returns the places that would be findings if a main function reached them.
func (res *Result) unreached() (places []token.Position) {
	for _, s := range res.Sites {
		wouldBeReported := func(why verdict.Reason) bool {
			isOn := func(c coverage) bool { return c.settings.Runs(why.Symbol) }
			return why.Code == verdict.Unreachable && why.Symbol != "" && slices.ContainsFunc(res.covered, isOn)
		}
		if s.Verdict == verdict.Unknown && !s.Suppressed && slices.ContainsFunc(s.Reasons, wouldBeReported) {
			places = append(places, s.Site)
		}
	}
	return places
}

func noBrokerWarning(sites []verdict.Result) string {
	const text = "no message broker was recognized; "
	for _, r := range sites {
		if why := r.Reasons[0]; why.Code == verdict.UnreadPublish && !r.Suppressed {
			return text + r.Callee + " looks like a publish: " + why.Advice(r.Rule)
		}
	}
	return text + "if the code uses one, describe its client under `functions` in the settings"
}

// suppressUnchanged returns a copy of sites in which the unknown sites that touch no
// changed line are suppressed.
func suppressUnchanged(changed *changes.Changes, sites []verdict.Result) []verdict.Result {
	sites = slices.Clone(sites)
	for i, r := range sites {
		if r.Verdict != verdict.Unknown {
			continue
		}
		sites[i].Suppressed = r.Suppressed || !compare.Touches(changed, compare.AsFinding(&r))
	}
	return sites
}
