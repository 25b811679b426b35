package plan

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the fixes that are one setting away. That needs no generated code, so unlike
// [DryRunner.Explain] it is cheap enough for every report.

// TrySettings returns a fixer like by, for one finding. It sets FixSetting if by proposes a setting, and offers
// a fix once it has that. A fixer may also propose a setting beside its fix, for a fix without a migration.
func (r *DryRunner) TrySettings(by fix.Fixer) fix.Fixer {
	isFirst := true // later calls are dry runs, which presume more
	return func(p *edit.Package, f *finding.Finding) []finding.Fix {
		results := by(p, f)
		if isFirst {
			onlyFixes := func(p *edit.Package, f *finding.Finding) []finding.Fix { return fix.Offered(by(p, f)) }
			s := &search{DryRunner: r, fixer: onlyFixes, pkg: p, finding: f}
			f.FixSetting = s.sufficientSetting(results)
		}
		isFirst = false
		return results
	}
}

// sufficientSetting returns the first of the proposed settings that leads to a fix, or nil.
func (s *search) sufficientSetting(declined []finding.Fix) *finding.FixSetting {
	for _, result := range declined {
		switch need := result.Requires; {
		case need == nil, need.Fact == nil:
		case !need.Likely: // its values are made up
		case need.Fact.Key == catalog.AnyTable: // it would say more than the reader can check
		default:
			if _, route := s.try([]finding.Prerequisite{*need}); route != nil {
				return &finding.FixSetting{Condition: need.Fact.Condition, Risk: need.Fact.Cost, Text: need.Settings}
			}
		}
	}
	return nil
}
