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
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/ir"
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
			activity := h.Broker == "temporal" || h.Broker == "cadence" // retried, but takes no message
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
			r.InShared = p.IR.Shared[r.Package]
			o.Sites = append(o.Sites, r)
		}
	}
	seen := map[ir.Position]bool{}
	for _, h := range Handlers(p) {
		if wanted(h.Func.Package, h.Func.Pos.File) {
			seen[h.Func.Pos] = true
		}
	}
	o.Handlers = len(seen)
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
		lines := sources.Get(s.Site.Filename, read)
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
	shown := Stats{Limits: slices.DeleteFunc(slices.Clone(res.Stats.Limits), func(hit LimitHit) bool { return hit.InDriver })}
	for _, l := range limit.All() {
		if where := phrase.Abbreviate(shown.Reached(l)); where != "" && l.SkipsFunction() { // it may hold the only use of a broker
			res.warn(fmt.Sprintf("analysis limit %s reached in %s; a function this large is skipped, so split it", l, where))
		}
	}
	if !res.usesBroker && res.Packages > 0 {
		if len(res.Problems) == 0 { // otherwise the client may be an import that failed
			res.warn(noBrokerWarning(res.Sites))
		}
		return // the unchecked paths cannot involve a message either
	}
	for _, l := range limit.All() {
		if where := phrase.Abbreviate(shown.Reached(l)); where != "" && l.Impact() == limit.SkipsCode && !l.SkipsFunction() {
			res.warn(fmt.Sprintf("analysis limit %s reached in %s; some paths were not checked, to keep the run short (you need not act)", l, where))
		}
	}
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
		sites[i].Suppressed = r.Suppressed || !isNew(changed, asFinding(&r))
	}
	return sites
}
