package assignstate

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/internal/perpackage"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/assignstatefix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Doc is the source of the rule's page.
//
//go:embed doc.go
var Doc string

// Analyzer runs the rule in per-package drivers such as nogo. Its flag "also" adds categories that are off by default.
var Analyzer = New(engine.Analyzer)

// New returns an analyzer like Analyzer that requires the given summary analyzer.
func New(effects *analysis.Analyzer) *analysis.Analyzer {
	return perpackage.NewRule(Name, "find message handlers that let an older message overwrite newer state\n\nThe handler stores a value from the message without comparing versions, times or states.", effects, Run, Fix)
}

// Check calls [Run] and returns the findings. If limited is not nil, it is called
// with each function in which the rule reached a limit.
func Check(p *engine.Result, limited func(symbol string)) []finding.Finding {
	return check.Findings(Name, Run, p, limited)
}

// Fix suggests fixes for a finding of the rule.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix { return assignstatefix.Fix(p, f) }
