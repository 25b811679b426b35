package runner

import (
	"context"
	"fmt"
	"runtime/debug"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/explain"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/load"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// analyze makes the effect graphs of what was loaded, links them and runs the
// rules. A rule that panics is an error of the run; the others go on. all walks
// the functions too in which no known library is reached.
func analyze(_ context.Context, res *load.Result, cat *catalog.Catalog, list []analyzers.Rule, all bool) ([]finding.Finding, *engine.Result, []load.Error, Stats) {
	program, errs := buildProgram(res, cat)
	if all {
		program.Summary = program.Summary.WithAllRelevant()
	}
	var found []finding.Finding
	capped := map[string]bool{}
	for _, r := range list {
		fs, err := Check(r, program, func(symbol string) { capped[symbol] = true })
		if err != "" {
			errs = append(errs, load.Error{Message: err})
		}
		found = append(found, fs...)
	}
	stats := size(res, program)
	for symbol := range capped {
		stats.Capped = append(stats.Capped, explain.Title(program.Program, program.IR.Funcs[symbol]))
	}
	return found, program, errs, stats
}

// size counts what was analysed and what was left out.
func size(res *load.Result, p *engine.Result) Stats {
	stats := Stats{Read: len(p.IR.Funcs)}
	packages := map[string]bool{}
	for symbol, f := range p.IR.Funcs {
		if p.Summary.IsRelevant(symbol) && !f.Test {
			stats.Functions++
			packages[f.Package] = true
		}
	}
	read := map[string]bool{}
	for _, pkg := range res.Packages {
		read[pkg.Path] = true
	}
	for path := range read {
		if packages[path] {
			stats.Packages++
		} else {
			stats.Skipped++
		}
	}
	return stats
}

func buildProgram(res *load.Result, cat *catalog.Catalog) (*engine.Result, []load.Error) {
	program, failures := engine.Build(res.Fset, units(res), res.Types, cat)
	var errs []load.Error
	for _, f := range failures {
		errs = append(errs, load.Error{Package: f.Package, Message: "analysis failed: " + f.Message})
	}
	return program, errs
}

func units(res *load.Result) []*lower.Unit {
	var out []*lower.Unit
	for _, p := range res.Packages {
		if p.Types == nil || p.Info == nil {
			continue
		}
		out = append(out, &lower.Unit{
			Path: p.Path, Files: p.Files, Types: p.Types, Info: p.Info, Target: p.Target, Own: p.Main, Generated: p.Generated, Dropped: p.Dropped,
		})
	}
	return out
}

// Check runs one rule and converts a panic into an error message.
func Check(r analyzers.Rule, p *engine.Result, capped func(symbol string)) (found []finding.Finding, err string) {
	defer func() {
		if x := recover(); x != nil {
			err = fmt.Sprintf("%s failed: %v\n%s", r.Name, x, debug.Stack())
		}
	}()
	return r.Check(p, capped), ""
}
