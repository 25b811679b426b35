package effectunkeyed

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/internal/perpackage"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/effectunkeyedfix"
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
	return perpackage.NewRule(Name, "find payments, emails and HTTP requests that a retry repeats\n\nThe call runs in a redelivered handler or in a transaction, and has no stable idempotency key.", effects, Run, Fix)
}

// Check calls [Run] and returns the findings. If limited is not nil, it is called
// with each function in which the rule reached a limit.
func Check(p *engine.Result, limited func(symbol string)) []finding.Finding {
	return check.Findings(Name, Run, p, limited)
}

// Fix suggests fixes for a finding of the rule.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix { return effectunkeyedfix.Fix(p, f) }
