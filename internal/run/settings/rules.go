package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Names are the words for rules that a user may write: each rule and each
// category of it, sorted.
func Names(rules []analyzers.Rule) []string {
	names := append(finding.RemovedNames(), finding.DirectiveRule, finding.DirectiveName, finding.BaselineName)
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
	known := slices.DeleteFunc(names, func(n string) bool { return strings.Contains(n, "/") && ruleOf(n) != family })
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
func (s *Settings) Runs(name string) bool { return !s.optIn[name] && s.Selects(name) }

// TurnedOffSince returns the rules and categories that run under old, but not under s. It leaves
// out the requirements, which are compared one by one.
func (s *Settings) TurnedOffSince(old *Settings) (names []string) {
	all := Names(s.all)
	for _, name := range all {
		rule, _, isCategory := strings.Cut(name, "/")
		if !isCategory || rule == rulename.Requirements || !old.Runs(name) || s.Runs(name) {
			continue
		}
		if !slices.ContainsFunc(all, func(other string) bool { return strings.HasPrefix(other, rule+"/") && s.Runs(other) }) {
			name = rule
		}
		names = append(names, name)
	}
	return slices.Compact(names)
}

// Reports is like Runs, for one finding.
func (s *Settings) Reports(f *finding.Finding) bool {
	if s.Disables(f) {
		return false
	}
	if former := f.FormerName(); former != f.Name() && (s.off[former] || s.only[former] || s.added[former]) {
		return s.Runs(former)
	}
	return s.Runs(f.Name()) && (!f.OnRequest || s.wanted[f.Name()] || s.wanted[f.Rule])
}

// isOptional reports whether every category of r is off by default.
func isOptional(r analyzers.Rule) bool { return len(r.Optional) == len(r.Tier) }

// Selects is like Runs, but includes the optional categories that were not turned off.
func (s *Settings) Selects(name string) bool {
	switch {
	case s.off[name]:
		return false
	case s.only[name], s.added[name]:
		return true
	case s.off[ruleOf(name)]:
		return false
	}
	return len(s.only) == 0 || s.only[ruleOf(name)] || s.added[ruleOf(name)]
}

// IncludeOptionalRules makes [Settings.Rules] include the rules that are wholly off by
// default, unless they were turned off. They then give verdicts but no findings.
func (s *Settings) IncludeOptionalRules() { s.optionalRules = true }

// Rules returns the rules that give verdicts.
func (s *Settings) Rules() []analyzers.Rule {
	rules := slices.DeleteFunc(slices.Clone(s.all), func(r analyzers.Rule) bool { return !s.givesVerdicts(r) })
	for i, r := range rules {
		skipsOptional := s.skipsOptional(r)
		off := slices.DeleteFunc(slices.Clone(r.Optional), func(category string) bool { return s.Runs(r.Name + "/" + category) })
		on := slices.DeleteFunc(slices.Clone(r.Optional), func(category string) bool { return slices.Contains(off, category) })
		rules[i].Run = func(pass *check.Pass) {
			pass.SkipOptional, pass.Off, pass.On = skipsOptional, off, on
			r.Run(pass)
		}
	}
	return rules
}

// givesVerdicts reports whether r must run.
func (s *Settings) givesVerdicts(r analyzers.Rule) bool {
	switch {
	case r.Name == rulename.Requirements && len(s.Catalog.Requirements()) == 0:
		return false
	case hasCategory(r, s.Runs):
		return true
	case !isOptional(r), !hasCategory(r, s.Selects): // the user turned it off
		return false
	case s.optionalRules: // the command shows verdicts
		return true
	}
	return hasAnswer(s.Answers.Entries, r.Name) // an answer may make one of its sites a finding
}

// skipsOptional reports whether r gives no verdicts for its optional categories. Those of
// outboxrelay have sites of their own, and are treated like a rule that is wholly off.
func (s *Settings) skipsOptional(r analyzers.Rule) bool {
	if r.Name != rulename.OutboxRelay || s.optionalRules || hasAnswer(s.Answers.Entries, r.Name) {
		return false
	}
	return !slices.ContainsFunc(r.Optional, func(category string) bool { return s.Runs(r.Name + "/" + category) })
}

// hasCategory reports whether the name of a category of r, as rule/category, satisfies match.
func hasCategory(r analyzers.Rule, match func(name string) bool) bool {
	for category := range r.Tier {
		if match(r.Name + "/" + category) {
			return true
		}
	}
	return false
}

// Whole reports whether every category that a name stands for runs, apart from the
// optional ones of a rule that gives verdicts. The linter's own name stands for every rule.
// Only then is an ignore comment with that name known to be unused.
func (s *Settings) Whole(name string) bool {
	for _, r := range s.all {
		for category := range r.Tier {
			full := r.Name + "/" + category
			standsFor := name == finding.DirectiveRule || name == r.Name || name == full
			if standsFor && !s.Runs(full) && !s.mayBeOff(name, r, category) {
				return false
			}
		}
	}
	return true
}

// mayBeOff reports whether name counts as whole even if a category of r does not run.
func (s *Settings) mayBeOff(name string, r analyzers.Rule, category string) bool {
	full := r.Name + "/" + category
	switch {
	case name == full: // the name asks for this very category
		return false
	case !slices.Contains(r.Optional, category): // the user turned it off
		return false
	case name == r.Name && s.skipsOptional(r): // the comment may accept a site that was skipped
		return false
	case !isOptional(r): // the rule runs for its other categories
		return true
	case name == r.Name && !s.givesVerdicts(r): // the comment may accept a site that was not analyzed
		return false
	}
	return s.Selects(full) // it is off by default, and not by the user's choice
}

// Retier gives a finding the tier that the user's file wants.
func (s *Settings) Retier(f *finding.Finding) {
	f.Tier = cmp.Or(s.tier[f.Name()], s.tier[f.FormerName()], s.tier[f.Rule], f.Tier)
}
