package earlyack

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
	"github.com/deliverylint/deliverylint/analyzers/internal/perpackage"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/earlyackfix"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Name is the rule's name.
const Name = "earlyack"

// Doc is the source of the rule's page.
//
//go:embed doc.go
var Doc string

// Analyzer runs the rule in per-package drivers such as nogo. Its flag "also" adds categories that are off by default.
var Analyzer = New(engine.Analyzer)

// New returns an analyzer like Analyzer that requires the given summary analyzer.
func New(effects *analysis.Analyzer) *analysis.Analyzer {
	return perpackage.NewRule(Name, "find deliveries that are acked before their effect is durable\n\nA crash after the ack, or an ack after a failure, loses the message.", effects, Run, Fix)
}

// Check calls [Run] and returns the findings. If limited is not nil, it is called
// with each function in which the rule reached a limit.
func Check(p *engine.Result, limited func(symbol string)) []finding.Finding {
	return check.Findings(Name, Run, p, limited)
}

// Fix suggests fixes for a finding of the rule.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix {
	return earlyackfix.Fix(p, f, facts.Rules{
		MissingInbox: missinginbox.Run, CheckThenAct: checkthenact.Run, AssignState: assignstate.Run, EffectUnkeyed: effectunkeyed.Run,
	})
}
