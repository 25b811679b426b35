package settings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// Names are the words for rules that a user may write: each rule and each
// category of it, sorted.
func Names(rules []analyzers.Rule) []string {
	names := []string{finding.DirectiveRule, finding.DirectiveName, finding.BaselineName}
	for _, r := range rules {
		names = append(names, r.Name)
		for category := range r.Tier {
			names = append(names, r.Name+"/"+category)
		}
	}
	slices.Sort(names)
	return names
}

// CheckName says that a word names no rule, and which names there are.
func CheckName(rules []analyzers.Rule, name string) error {
	names := Names(rules)
	if slices.Contains(names, name) {
		return nil
	}
	if full := Qualify(rules, name); full != name {
		return fmt.Errorf("no rule %s (write %s)", name, full)
	}
	family := ruleOf(name)
	var known []string
	for _, n := range names {
		if !strings.Contains(n, "/") || ruleOf(n) == family {
			known = append(known, n)
		}
	}
	return fmt.Errorf("no rule %s (known: %s)", name, strings.Join(known, ", "))
}

// Qualify returns rule/category for the bare name of a category, and any other name unchanged.
func Qualify(rules []analyzers.Rule, name string) string {
	for _, full := range Names(rules) {
		if strings.HasSuffix(full, "/"+name) {
			return full
		}
	}
	return name
}

func (s *Settings) checkName(name string) error { return CheckName(s.all, name) }

// wildcard follows the name of a rule to include its optional categories.
const wildcard = "/*"

// cutWildcard returns the rule of rule/* and true, or any other name and false.
func cutWildcard(name string) (string, bool) {
	if rule := ruleOf(name); name == rule+wildcard {
		return rule, true
	}
	return name, false
}

// ruleOf is the rule of rule/category.
func ruleOf(name string) string {
	rule, _, _ := strings.Cut(name, "/")
	return rule
}

// Runs reports whether findings of this name (rule/category) are wanted. The
// more exact word wins: r off and r/c on leaves r/c on.
func (s *Settings) Runs(name string) bool { return !s.optIn[name] && s.selected(name) }

// isOptional reports whether every category of r is off by default.
func isOptional(r analyzers.Rule) bool { return len(r.Optional) == len(r.Tier) }

// selected is like Runs, but includes the optional categories that were not turned off.
func (s *Settings) selected(name string) bool {
	switch {
	case s.off[name]:
		return false
	case s.only[name]:
		return true
	case s.off[ruleOf(name)]:
		return false
	}
	return len(s.only) == 0 || s.only[ruleOf(name)]
}

// IncludeOptionalRules makes [Settings.Rules] include the rules that are wholly off by
// default, unless they were turned off. They then give verdicts but no findings.
func (s *Settings) IncludeOptionalRules() { s.optionalRules = true }

// Rules returns the rules that give verdicts: those with a category that runs, and those
// that are off by default but have answers, which may make a site a finding.
func (s *Settings) Rules() []analyzers.Rule {
	return slices.DeleteFunc(slices.Clone(s.all), func(r analyzers.Rule) bool {
		for category := range r.Tier {
			if name := r.Name + "/" + category; s.Runs(name) || (isOptional(r) && s.selected(name) && (s.optionalRules || s.hasAnswers(r.Name))) {
				return false
			}
		}
		return true
	})
}

// Whole reports whether every category that a name stands for runs, apart from the
// optional ones of a rule that gives verdicts. The linter's own name stands for every rule.
func (s *Settings) Whole(name string) bool {
	for _, r := range s.all {
		for category := range r.Tier {
			full := r.Name + "/" + category
			switch {
			case name == full, !slices.Contains(r.Optional, category):
			case !isOptional(r): // the rule runs for its other categories
				continue
			case name == r.Name && !s.givesVerdicts(r.Name): // a comment may accept a site that was not analyzed
			case s.selected(full):
				continue
			}
			if (name == finding.DirectiveRule || name == r.Name || name == full) && !s.Runs(full) {
				return false
			}
		}
	}
	return true
}

func (s *Settings) hasAnswers(rule string) bool {
	for _, e := range s.Answers.Entries {
		if ruleOf(e.Rule) == rule {
			return true
		}
	}
	return false
}

func (s *Settings) givesVerdicts(rule string) bool {
	return slices.ContainsFunc(s.Rules(), func(r analyzers.Rule) bool { return r.Name == rule })
}

// Retier gives a finding the tier that the user's file wants.
func (s *Settings) Retier(f *finding.Finding) {
	if t, ok := s.tier[f.Rule]; ok {
		f.Tier = t
	}
	if t, ok := s.tier[f.Name()]; ok {
		f.Tier = t
	}
}
