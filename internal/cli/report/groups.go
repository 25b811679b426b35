package report

import (
	"fmt"
	"maps"
	"strings"

	"github.com/deliverylint/deliverylint"
)

// minGroup is the smallest number of findings that the text report groups.
const minGroup = 3

// A destination identifies the findings that one setting can decide.
type destination struct{ publisher, topic string }

func destinationOf(f *deliverylint.Finding) destination { return destination{f.Publisher, f.Topic} }

// groupByDestination returns the groups of at least minGroup findings.
func groupByDestination(list []deliverylint.Finding) map[destination][]*deliverylint.Finding {
	groups := map[destination][]*deliverylint.Finding{}
	for i := range list {
		if d := destinationOf(&list[i]); d.publisher != "" {
			groups[d] = append(groups[d], &list[i])
		}
	}
	maps.DeleteFunc(groups, func(_ destination, group []*deliverylint.Finding) bool { return len(group) < minGroup })
	return groups
}

// advice returns the lines that end a group of n findings.
func (d destination) advice(n int) []string {
	section, key, target := "publishers", d.publisher, ""
	if d.topic != "" {
		section, key, target = "topics", strings.ReplaceAll(d.topic, "{?}", "*"), fmt.Sprintf(" to %q", d.topic)
	}
	return []string{
		fmt.Sprintf("these %d findings publish%s through %s", n, target, d.publisher),
		fmt.Sprintf("if the messages may be lost, add to the settings: %s: {%q: {delivery: best-effort, reason: <why>}}", section, key),
	}
}
