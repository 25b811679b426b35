package check

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file decides whether a violation is doubtful: it rests on a guess from a name that the settings
// do not confirm, or on one of several possible callees. Its finding is then a warning, which the
// report may withhold. So it must not hide a proven violation at the same site, whichever rule finds them.

// A guess is what the name of a function suggests.
type guess struct {
	function catalog.Symbol
	pos      ir.Position
	claim    string
}

// guessesAt returns the effects of s that were inferred from names, and such handlers if s is a consumer's site.
func (p *Pass) guessesAt(s Site) (list []guess) {
	if f := p.presumedHandler(s); f != nil {
		list = append(list, p.guessAbout(f, "handles messages"))
	}
	for _, at := range s.frames() {
		if h, _ := p.Prog.Handlers.HandlerFor(at.Func.Symbol); h.ByName && s.Kind != verdict.Publish && s.isOnPath(at) {
			list = append(list, p.guessAbout(at.Func, "handles messages"))
		}
		i := slices.IndexFunc(at.Node.Effects, func(e ir.Effect) bool { return e.IsGuess() })
		if i >= 0 && (s.isOnPath(at) || p.presumption(s) != "") {
			list = append(list, guess{at.CalleeSymbol(), at.Node.Pos, at.Node.Text + " " + describeEffect(&at.Node.Effects[i])})
		}
	}
	return list
}

func (s Site) isOnPath(at ir.Call) bool {
	return slices.Contains(s.Calls, at) || slices.Contains(s.Related, at)
}

func (p *Pass) guessAbout(f *ir.Func, predicate string) guess {
	return guess{f.DeclaredSymbol(), f.Pos, explain.Title(p.Prog.Program, f) + " " + predicate}
}

func describeEffect(e *ir.Effect) string {
	switch kinds := ir.KindOf(e); {
	case kinds.Has(ir.Publishes):
		return "publishes a message"
	case kinds.Has(ir.Receives):
		return "receives or settles a message"
	case kinds.Has(ir.Transacts):
		return "belongs to a transaction"
	case e.Kind == catalog.SideEffect:
		return "makes another service act"
	case e.Kind == catalog.Read:
		return "reads a store"
	}
	return "writes to a store"
}

// guessesBehind returns all guesses on which the violation f at s rests.
func (p *Pass) guessesBehind(s Site, f *finding.Finding) []guess {
	list := p.guessesAt(s)
	if len(list) == 0 && f.Evidence == finding.ByName { // the rule has made a guess of its own
		return []guess{p.guessAbout(s.At.Func, "must meet the rule "+p.rule)}
	}
	return list
}

// doubtOf returns the doubt, which may be zero, about the violation f at s that rests on the given guesses.
func (p *Pass) doubtOf(s Site, f *finding.Finding, guesses []guess) (doubt finding.Doubt) {
	for _, g := range guesses {
		symbol := g.function.Qualified()
		isListed := slices.ContainsFunc(doubt.Guesses, func(known verdict.Guess) bool { return known.Symbol == symbol })
		if isListed || p.Prog.IR.Catalog.Confirms(g.function) {
			continue
		}
		if !doubt.Reason.IsValid() {
			doubt.Reason = verdict.Reason{Code: verdict.UnconfirmedGuess, Detail: g.claim, Symbol: symbol, Pos: g.pos.Start()}
		}
		pos := cmp.Or(g.pos.Start(), s.At.Node.Pos.Start()) // a wrapper has no position
		doubt.Guesses = append(doubt.Guesses, verdict.Guess{Symbol: symbol, Pos: pos, Claim: g.claim})
	}
	if len(guesses) > 0 { // whoever has confirmed them wants the finding
		return doubt
	}
	if at, ok := p.possibleCall(s.frames()); ok {
		doubt.Reason = verdict.PossibleCallee.With(at.Node.Text).At(at.Node.Pos.Start())
	} else if f.Evidence == finding.Possible { // the rule has a doubt of its own
		doubt.Reason = verdict.PossibleCallee.Reason()
	}
	return doubt
}

// IsDoubtful reports whether the calls of s would make a violation there doubtful.
// A rule that reports only one of several violations must prefer the others.
func (p *Pass) IsDoubtful(s Site) bool {
	return p.doubtOf(s, new(finding.Finding), p.guessesAt(s)).Reason.IsValid()
}

// possibleCall returns one of the calls that may instead run a function without the effect to which
// it leads, if there is one. calls is a sequence of call paths, each of which ends in an effect.
func (p *Pass) possibleCall(calls []ir.Call) (_ ir.Call, ok bool) {
	var effect ir.Kinds
	for i, at := range slices.Backward(calls) {
		if effects := at.Node.Effects; len(effects) > 0 {
			effect = ir.KindOf(&effects[0])
		} else if i+1 < len(calls) && paths.IsPossibleCallee(p.Prog.Program, at, calls[i+1].Func, effect) {
			return at, true
		}
	}
	return ir.Call{}, false
}

// displacedBy returns the doubtful finding at s whose place f takes, or nil.
func (p *Pass) displacedBy(s Site, f *finding.Finding) *finding.Finding {
	old := p.reported[s.At.Node.Pos.Start()]
	switch {
	case old == nil, !old.IsDoubtful(), f.IsDoubtful():
		return nil
	case f.OnRequest, slices.Contains(p.Off, f.Category): // the site might then have no finding at all
		return nil
	}
	return old
}

// AwaitsProof reports whether the call at has a finding that a proven violation there would replace.
func (p *Pass) AwaitsProof(at ir.Call) bool {
	f := p.reported[at.Node.Pos.Start()]
	return f != nil && f.IsDoubtful()
}
