package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
)

const (
	// minGroup is the smallest number of findings that the text report groups.
	minGroup = 3
	// maxFullGroup is the size of the largest group whose findings all keep their messages.
	maxFullGroup = 5
)

// A group holds the findings behind one publisher, which one setting can decide.
type group []*deliverylint.Finding

// groupByPublisher returns the groups of at least minGroup findings.
func groupByPublisher(list []deliverylint.Finding) map[string]group {
	groups := map[string]group{}
	for i := range list {
		if f := &list[i]; f.Publisher != "" {
			groups[f.Publisher] = append(groups[f.Publisher], f)
		}
	}
	maps.DeleteFunc(groups, func(_ string, g group) bool { return len(g) < minGroup })
	return groups
}

// advice returns the lines that end the group.
func (g group) advice() []string {
	first := g[0]
	section, key, target := "publishers", first.Publisher, ""
	if first.Topic != "" && !slices.ContainsFunc(g, func(f *deliverylint.Finding) bool { return f.Topic != first.Topic }) {
		section, key, target = "topics", strings.ReplaceAll(first.Topic, "{?}", "*"), fmt.Sprintf(" to %q", first.Topic)
	}
	return []string{
		fmt.Sprintf("these %d findings publish%s through %s", len(g), target, first.Publisher),
		fmt.Sprintf("if all the messages may be lost, add to the settings: %s: {%q: {delivery: best-effort, reason: <why>}}", section, key),
		"if only some may, choose them in `deliverylint review`",
	}
}

// abridged returns f with a short message, for a long group.
func abridged(f *deliverylint.Finding) *deliverylint.Finding {
	short := *f
	if short.Message = "likewise in " + f.Function; f.Topic != "" {
		short.Message += fmt.Sprintf(", to %q", f.Topic)
	}
	return &short
}
