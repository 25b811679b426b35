package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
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
	add := func(name string, tier finding.Tier) {
		f := finding.Finding{Tier: tier}
		f.Rule, f.Category, _ = strings.Cut(name, "/")
		s.Retier(&f)
		value := string(f.Tier)
		if !s.Runs(name) {
			value = `"off"`
		}
		fmt.Fprintf(&b, "  %s: %s\n", name, value)
	}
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
