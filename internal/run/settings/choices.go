package settings

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Choice is the key doubtful, or an entry of rules, paths.exclude or paths.disable.
// It selects findings, and says nothing about the code.
type Choice struct {
	// Source is the file and line of the entry, and Name its key and subject.
	Source, Name string
	// others is the file without the entry.
	others catalog.Config
}

// Choices returns those of the settings file, which must exist.
func (s *Settings) Choices() (list []Choice) {
	add := func(source, name string, remove func(*catalog.Config)) {
		c := Choice{source, name, *s.Config}
		remove(&c.others)
		list = append(list, c)
	}
	for i, r := range s.Config.Rules {
		add(r.Source, "rules: "+r.Rule, func(c *catalog.Config) { c.Rules = without(c.Rules, i) })
	}
	for i, path := range s.Config.Exclude {
		add(path.Source, "paths.exclude: "+path.Name, func(c *catalog.Config) { c.Exclude = without(c.Exclude, i) })
	}
	for i, d := range s.Config.Disabled {
		for k, path := range d.Paths {
			add(path.Source, "paths.disable: "+d.Rule.Name+" in "+path.Name, func(c *catalog.Config) {
				c.Disabled = append(without(c.Disabled, i), catalog.RulePaths{Rule: d.Rule, Paths: without(d.Paths, k)})
			})
		}
	}
	if choice := s.Config.Doubtful; choice != "" {
		add(s.Config.DoubtfulSource, "doubtful: "+string(choice), func(c *catalog.Config) { c.Doubtful = "" })
	}
	return list
}

// Without returns the settings of the file without c. They lack what Enable, Also and Disable have chosen.
func (s *Settings) Without(c Choice) (*Settings, error) {
	out := New(s.Catalog, s.all)
	out.Config, out.Answers, out.root = &c.others, s.Answers, s.root
	return out, out.apply(out.Config)
}

func without[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }
