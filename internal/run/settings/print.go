package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Print is what holds, as a file that means the same: each category with its tier,
// and the other sections of the user's file. data is that file.
func (s *Settings) Print(data []byte) (string, error) {
	var b strings.Builder
	if s.Config == nil {
		b.WriteString("# no " + FileName + ": what holds without one\n")
	} else {
		b.WriteString("# from " + s.Config.File + "\n")
	}
	b.WriteString("rules:\n")
	add := func(name string, tier finding.Tier) { fmt.Fprintf(&b, "  %s: %s\n", name, s.printedValue(name, tier)) }
	for _, r := range s.all {
		for _, category := range slices.Sorted(maps.Keys(r.Tier)) {
			add(r.Name+"/"+category, r.Tier[category])
		}
	}
	for _, name := range append(finding.RemovedNames(), finding.DirectiveName, finding.BaselineName) {
		add(name, finding.Warning)
	}
	bodies, err := yamlfile.Parse(data, parser.AllowDuplicateMapKey())
	if err != nil {
		return "", err
	}
	for _, body := range bodies {
		yamlfile.JoinSections(body) // reading the settings has reported any contradiction
		var sections yaml.MapSlice
		if err := yaml.NodeToValue(body, &sections, yaml.UseOrderedMap()); err != nil {
			return "", err
		}
		sections = slices.DeleteFunc(sections, func(item yaml.MapItem) bool { return item.Key == "rules" })
		if len(sections) > 0 {
			text, err := yaml.MarshalWithOptions(sections, yamlfile.ExactStrings())
			if err != nil {
				return "", err
			}
			b.Write(text)
		}
	}
	return b.String(), nil
}

// printedValue returns the setting of a category whose default tier is usual.
func (s *Settings) printedValue(name string, usual finding.Tier) string {
	var chosen finding.Finding
	chosen.Rule, chosen.Category, _ = strings.Cut(name, "/")
	s.Retier(&chosen)
	turnsRuleOn := func(r catalog.RuleSetting) bool { return r.Rule == chosen.Rule && r.Value == "on" }
	switch {
	case !s.Runs(name):
		return `"off"`
	case chosen.Tier != "":
		return string(chosen.Tier)
	case usual != finding.Error:
		return string(usual)
	case s.Config != nil && slices.ContainsFunc(s.Config.Rules, turnsRuleOn): // test/compat promises this value
		return `error # up to error; to keep that in a settings file, write "on"`
	}
	return `"on" # up to error` // the value error would also raise the less certain findings
}
