package publishoutsidetx

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Check walks a whole program and returns what it finds in the target packages.
// Unless it is nil, capped is called with the functions that were given up on.
func Check(p *engine.Result, capped func(symbol string)) []finding.Finding {
	var out []finding.Finding
	w := paths.NewWalker(p.Program, rule{})
	all := w.WalkAll()
	stories := slices.DeleteFunc(slices.Clone(all), func(s paths.Candidate) bool {
		return right(p, w, &s) != "" || !p.IR.Own[s.ReportedFrame().Func.Package]
	})
	if capped != nil {
		for _, symbol := range w.Capped() {
			capped(symbol)
		}
	}
	for _, s := range paths.Innermost(stories, all) {
		if p.Unwanted(s.ReportedFrame().Func) == "" {
			out = append(out, tell(&s))
		}
	}
	return single(out)
}

// single keeps one finding a call: the first of its stories in this order.
func single(fs []finding.Finding) []finding.Finding {
	rank := map[string]int{insideTx: 1, outsideTx: 2, afterCommit: 3, dualWrite: 4, beforeWrite: 5}
	best := map[token.Position]string{}
	for _, f := range fs {
		if c, ok := best[f.Pos]; !ok || rank[f.Category] < rank[c] {
			best[f.Pos] = f.Category
		}
	}
	return slices.DeleteFunc(fs, func(f finding.Finding) bool { return best[f.Pos] != f.Category })
}

func tell(s *paths.Candidate) finding.Finding {
	f := s.ReportedFrame().Finding(Name, s.Category)
	f.Message, f.Flow = message(s), steps(s)
	if s.Category == beforeWrite {
		f.Tier = finding.Warning // that the message tells of that write is a guess
	}
	if byName(s) {
		f.Tier, f.Evidence = finding.Warning, finding.ByName
	}
	return f
}

// steps are the calls of both halves, in execution order, down to the library.
func steps(s *paths.Candidate) []finding.Step {
	var out []finding.Step
	for i, w := range []paths.Witness{s.First, s.Second} {
		out = append(out, finding.Step{Pos: w.ReportedFrame().Node.Pos.Start(), Message: describe(s, w, w.Depth(), i == 0)})
	}
	last := len(out) - 1
	out[last].Crash = true
	return out
}

func describe(s *paths.Candidate, w paths.Witness, depth int, first bool) string {
	text := w.Path[depth].Node.Text + via(w, depth)
	switch {
	case first && s.Category == afterCommit:
		return text + " commits"
	case first && s.Category == dualWrite:
		return text + " writes"
	case s.Category == afterCommit || s.Category == dualWrite:
		return text + " publishes: a crash before it loses the event"
	case first && s.AtFirst:
		return text + " publishes"
	case s.Category == beforeWrite:
		return text + " writes: if it fails, the event is out"
	}
	return text
}

func byName(s *paths.Candidate) bool {
	for _, w := range []paths.Witness{s.First, s.Second} {
		if w.Effect != nil && w.Effect.ByName {
			return true
		}
	}
	return false
}
