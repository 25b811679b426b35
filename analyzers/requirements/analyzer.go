package requirements

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/internal/perpackage"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Doc is the source of the rule's page.
//
//go:embed doc.go
var Doc string

// Analyzer stands for the rule in per-package drivers such as nogo, where it reports nothing.
var Analyzer = New(engine.Analyzer)

// New returns an analyzer like Analyzer that requires the given summary analyzer.
func New(effects *analysis.Analyzer) *analysis.Analyzer {
	return perpackage.NewRule(Name, "enforce the requirements that the settings state\n\nThe rule needs a driver that analyzes the whole module.", effects, Run, nil)
}

// Check calls [Run] and returns the findings. If limited is not nil, it is called
// with each function in which the rule reached a limit.
func Check(p *engine.Result, limited func(symbol string)) []finding.Finding {
	return check.Findings(Name, Run, p, limited)
}
