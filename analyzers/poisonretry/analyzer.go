package poisonretry

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/internal/perpackage"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/poisonretryfix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Doc is the source of the rule's page.
//
//go:embed doc.go
var Doc string

// Analyzer runs the rule in per-package drivers such as nogo.
var Analyzer = New(engine.Analyzer)

// New returns an analyzer like Analyzer that requires the given summary analyzer.
func New(effects *analysis.Analyzer) *analysis.Analyzer {
	return perpackage.NewRule(Name, "find retries that never end, reorder messages or multiply them\n\nA failed message is requeued without a limit, or republished in a way that changes its order or number.", effects, Run, Fix)
}

// Check calls [Run] and returns the findings. If limited is not nil, it is called
// with each function in which the rule reached a limit.
func Check(p *engine.Result, limited func(symbol string)) []finding.Finding {
	return check.Findings(Name, Run, p, limited)
}

// Fix suggests fixes for a finding of the rule.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix { return poisonretryfix.Fix(p, f) }
