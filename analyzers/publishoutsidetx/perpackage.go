package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file summarizes the candidates of a whole program for drivers that see one package at a time.
// It takes no part in Run.

// Apart holds the results that per-package drivers cannot compute themselves.
type Apart struct {
	// Mended maps each function whose lost messages are recovered to the tables that
	// pollers in other packages read. The list is empty for other kinds of recovery.
	Mended map[string][]string
	// Told holds the positions of the write and the publish of every violation.
	Told map[ir.Position]bool
}

// Judged summarizes the assessment that [Run] makes of a whole program.
func Judged(p *engine.Result) Apart {
	c := newChecker(check.NewPass(Name, p))
	out := Apart{map[string][]string{}, map[ir.Position]bool{}}
	violates := map[string]bool{}
	for i, s := range c.candidates {
		owner := p.IR.Outermost(s.Func)
		switch why := c.exemptions[i]; {
		case why.Code == verdict.Polled, why.Code == verdict.PollerUnresolved, why.Code == verdict.DeclaredPolled:
			out.Mended[owner.Symbol] = append(out.Mended[owner.Symbol], tablesPolledElsewhere(p, &s, owner.Package)...)
		case why.Code == verdict.Swept && out.Mended[owner.Symbol] == nil:
			out.Mended[owner.Symbol] = []string{}
		case !why.IsValid():
			violates[owner.Symbol] = true
			out.Told[s.First.ReportedFrame().Node.Pos] = true
			out.Told[s.Second.ReportedFrame().Node.Pos] = true
		}
	}
	for symbol, tables := range out.Mended {
		slices.Sort(tables)
		if out.Mended[symbol] = slices.Compact(tables); len(tables) == 0 && violates[symbol] {
			delete(out.Mended, symbol) // an annotation without tables would hide the violation
		}
	}
	return out
}

// tablesPolledElsewhere returns the written tables whose pollers are all outside pkg.
func tablesPolledElsewhere(p *engine.Result, s *paths.Candidate, pkg string) []string {
	var out []string
	for _, t := range s.Other().Effect.TableNames() {
		if in := p.Recovery.Pollers(t); len(in) > 0 && !slices.ContainsFunc(in, func(x recovery.Poller) bool { return x.Func.Package == pkg }) {
			out = append(out, t)
		}
	}
	return out
}
