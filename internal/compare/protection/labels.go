package protection

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file names tables in messages. Steps are paired, and findings get their fingerprints, by a target
// such as outboxmessage, which an ORM's user knows as OutboxMessage or outbox_messages.

// labelOf computes [Step.Label].
func (x *extractor) labelOf(e *ir.Effect, target string) string {
	if e.Statement != nil || target == "" {
		return ""
	}
	spellings := slices.Concat([]string{heuristic.Unqualified(e.Named.Text), e.Table}, e.Hints)
	switch table := x.Store.TableOf(e); {
	case table != nil:
		return table.Name
	case e.Named.By == ir.ByConstant:
		return e.Named.Text
	}
	if i := slices.IndexFunc(spellings, func(s string) bool { return s != target && strings.EqualFold(s, target) }); i >= 0 {
		return spellings[i]
	}
	return ""
}

// applyLabels makes the messages of the losses name each step by its label.
func applyLabels(losses []Loss, flows []Flow) {
	if len(losses) == 0 {
		return
	}
	seen := map[string]bool{}
	for _, at := range find(flows, func(s *Step) bool { return s.Label != "" && s.Label != s.Target }) {
		name, labelled := at.step.String(), Step{Verb: at.step.Verb, Target: at.step.Label}
		if seen[name] || at.step.Guessed {
			continue
		}
		seen[name] = true
		mention := regexp.MustCompile(regexp.QuoteMeta(name) + `\b`)
		for i := range losses {
			for _, clause := range []*string{&losses[i].Before, &losses[i].After} {
				*clause = mention.ReplaceAllLiteralString(*clause, labelled.String())
			}
		}
	}
}
