package perpackage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A selection says which categories the analyzer of a rule reports. It is the value of the flag "also".
type selection struct {
	rule string
	// named holds the categories that the flag has named.
	named []string
}

func (s *selection) String() string { return strings.Join(s.named, ",") }

// Set adds the categories in a list. Each may follow the name of its rule, as in the settings.
func (s *selection) Set(list string) error {
	known := slicex.Map(category.OfRule(s.rule), func(c category.Row) string { return c.Name })
	for name := range strings.SplitSeq(list, ",") {
		switch name = strings.TrimPrefix(strings.TrimSpace(name), s.rule+"/"); {
		case name == "":
		case name == "all", name == "*":
			s.named = append(s.named, known...)
		case slices.Contains(known, name):
			s.named = append(s.named, name)
		default:
			return fmt.Errorf("%s has no category %q (known: %s)", s.rule, name, strings.Join(known, ", "))
		}
	}
	return nil
}

// optional returns the categories that are off by default, divided into those that s turns on and the others.
// A rule that has no other kind is wanted by whoever runs its analyzer.
func (s *selection) optional() (on, off []string) {
	rows := category.OfRule(s.rule)
	hasDefault := slices.ContainsFunc(rows, func(c category.Row) bool { return !c.Optional })
	for _, c := range rows {
		switch {
		case !c.Optional:
		case !hasDefault, slices.Contains(s.named, c.Name):
			on = append(on, c.Name)
		default:
			off = append(off, c.Name)
		}
	}
	return on, off
}

// findings runs a rule, and returns its findings in the selected categories, including the withheld ones.
func (s *selection) findings(run Checker, p *engine.Result) []finding.Finding {
	pass := check.NewPass(s.rule, p)
	pass.On, pass.Off = s.optional()
	run(pass)
	return slices.DeleteFunc(pass.Findings(), func(f finding.Finding) bool {
		return slices.Contains(pass.Off, f.Category) || f.OnRequest && !slices.Contains(s.named, f.Category)
	})
}
