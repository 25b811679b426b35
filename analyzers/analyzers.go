// Package analyzers lists the rules.
package analyzers

import (
	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/analyzers/poisonretry"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/analyzers/publishunconfirmed"
	"github.com/deliverylint/deliverylint/analyzers/publishunkeyed"
	"github.com/deliverylint/deliverylint/analyzers/requirements"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Rule describes one analyzer to the drivers.
type Rule struct {
	// Name is the analyzer's name; Doc the text of its page.
	Name, Doc string
	// Tier is the highest tier of each category. A finding is an error only if maintainers
	// would act on four in five of its kind; see docs/about/compatibility.md.
	Tier map[string]finding.Tier
	// Optional lists the categories that are off by default. Most still yield verdicts; see [check.Pass.Reports].
	Optional []string
	// Analyzer runs the rule in per-package drivers. New returns one that requires
	// the given summary analyzer.
	Analyzer *analysis.Analyzer
	New      func(effects *analysis.Analyzer) *analysis.Analyzer
	// Run gives a verdict to every site of the rule in a linked program.
	Run func(*check.Pass)
	// Check calls Run and returns the findings. If limited is not nil, it is called
	// with each function in which the rule reached a limit.
	Check func(p *engine.Result, limited func(symbol string)) []finding.Finding
	// Fix suggests fixes for a finding of the rule. It may be nil.
	Fix fix.Fixer
}

// All returns the rules in display order.
func All() []Rule {
	rules := []Rule{
		{
			Name: publishoutsidetx.Name, Doc: publishoutsidetx.Doc,
			Analyzer: publishoutsidetx.Analyzer, New: publishoutsidetx.New,
			Run: publishoutsidetx.Run, Check: publishoutsidetx.Check, Fix: publishoutsidetx.Fix,
		},
		{
			Name: publishunconfirmed.Name, Doc: publishunconfirmed.Doc,
			Analyzer: publishunconfirmed.Analyzer, New: publishunconfirmed.New,
			Run: publishunconfirmed.Run, Check: publishunconfirmed.Check, Fix: publishunconfirmed.Fix,
		},
		{
			Name: publishunkeyed.Name, Doc: publishunkeyed.Doc,
			Analyzer: publishunkeyed.Analyzer, New: publishunkeyed.New,
			Run: publishunkeyed.Run, Check: publishunkeyed.Check, Fix: publishunkeyed.Fix,
		},
		{
			Name: checkthenact.Name, Doc: checkthenact.Doc,
			Analyzer: checkthenact.Analyzer, New: checkthenact.New,
			Run: checkthenact.Run, Check: checkthenact.Check, Fix: checkthenact.Fix,
		},
		{
			Name: missinginbox.Name, Doc: missinginbox.Doc,
			Analyzer: missinginbox.Analyzer, New: missinginbox.New,
			Run: missinginbox.Run, Check: missinginbox.Check, Fix: missinginbox.Fix,
		},
		{
			Name: assignstate.Name, Doc: assignstate.Doc,
			Analyzer: assignstate.Analyzer, New: assignstate.New,
			Run: assignstate.Run, Check: assignstate.Check, Fix: assignstate.Fix,
		},
		{
			Name: earlyack.Name, Doc: earlyack.Doc,
			Analyzer: earlyack.Analyzer, New: earlyack.New,
			Run: earlyack.Run, Check: earlyack.Check, Fix: earlyack.Fix,
		},
		{
			Name: outboxrelay.Name, Doc: outboxrelay.Doc,
			Analyzer: outboxrelay.Analyzer, New: outboxrelay.New,
			Run: outboxrelay.Run, Check: outboxrelay.Check, Fix: outboxrelay.Fix,
		},
		{
			Name: effectunkeyed.Name, Doc: effectunkeyed.Doc,
			Analyzer: effectunkeyed.Analyzer, New: effectunkeyed.New,
			Run: effectunkeyed.Run, Check: effectunkeyed.Check, Fix: effectunkeyed.Fix,
		},
		{
			Name: poisonretry.Name, Doc: poisonretry.Doc,
			Analyzer: poisonretry.Analyzer, New: poisonretry.New,
			Run: poisonretry.Run, Check: poisonretry.Check, Fix: poisonretry.Fix,
		},
		{
			Name: requirements.Name, Doc: requirements.Doc,
			Analyzer: requirements.Analyzer, New: requirements.New,
			Run: requirements.Run, Check: requirements.Check,
		},
	}
	for i := range rules {
		rules[i].addCategories()
	}
	return rules
}

// addCategories sets Tier and Optional from the table of categories.
func (r *Rule) addCategories() {
	r.Tier = map[string]finding.Tier{}
	for _, c := range category.OfRule(r.Name) {
		r.Tier[c.Name] = finding.Warning
		if c.MayBeError {
			r.Tier[c.Name] = finding.Error
		}
		if c.Optional {
			r.Optional = append(r.Optional, c.Name)
		}
	}
}

// Judged returns the whole-program results of publishoutsidetx from which the
// declare command derives annotations.
func Judged(p *engine.Result) publishoutsidetx.Apart { return publishoutsidetx.Judged(p) }
