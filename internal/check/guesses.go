package check

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file lists the guesses from names on which a violation rests. In a small module they make its
// finding a warning. In a large one they leave its site unknown, until the settings confirm each of them.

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

// distrusted returns the guesses that must not make a finding.
func (p *Pass) distrusted(list []guess) []guess {
	return slices.DeleteFunc(list, func(g guess) bool { return !p.Prog.IR.Distrusts(g.function) })
}

// Withholds reports whether a violation at s would not be reported, because it rests on a guess.
// A rule that reports one of several violations must prefer the others.
func (p *Pass) Withholds(s Site) bool {
	return p.Prog.IR.Large && len(p.distrusted(p.guessesAt(s))) > 0
}

// guessesBehind returns all guesses on which the violation f at s rests.
func (p *Pass) guessesBehind(s Site, f *finding.Finding) []guess {
	list := p.guessesAt(s)
	if len(list) == 0 && f.Evidence == finding.ByName { // the rule has made a guess of its own
		return []guess{p.guessAbout(s.At.Func, "must meet the rule "+p.rule)}
	}
	return list
}

// withhold records a violation of the given category that rests on distrusted guesses.
func (p *Pass) withhold(s Site, category string, guesses []guess) {
	first := guesses[0]
	why := verdict.Reason{Code: verdict.UnconfirmedGuess, Detail: first.claim, Symbol: first.function.Qualified(), Pos: first.pos.Start()}
	why = cmp.Or(p.whyUnreported(s, category), why)
	p.Add(s, why)
	r := p.results[s.At.Node.Pos.Start()]
	if r == nil || why.Code != verdict.UnconfirmedGuess {
		return
	}
	for _, g := range guesses {
		symbol := g.function.Qualified()
		if !slices.ContainsFunc(r.Guesses, func(known verdict.Guess) bool { return known.Symbol == symbol }) {
			pos := cmp.Or(g.pos.Start(), r.Site) // a wrapper has no position
			r.Guesses = append(r.Guesses, verdict.Guess{Symbol: symbol, Pos: pos, Claim: g.claim})
		}
	}
}
