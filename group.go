package deliverylint

import (
	"cmp"
	"go/token"
	"slices"
)

// A Group identifies the findings that one decision or one repair settles.
type Group struct {
	// ID is the same for all findings of the group, and does not depend on line numbers.
	ID   string
	Kind GroupKind
	// Subject names the publisher, topic, handler, column or function, or describes the repair.
	Subject string
}

// A GroupKind says what the findings of a group share.
type GroupKind string

const (
	GroupPublisher GroupKind = "publisher" // the function that sends their messages
	GroupTopic     GroupKind = "topic"     // the destination of their messages
	GroupHandler   GroupKind = "handler"   // the function that acknowledges, or that needs a duplicate check
	GroupColumn    GroupKind = "column"    // the column that they overwrite
	GroupRepair    GroupKind = "repair"    // a change elsewhere, as in a library or a subscription
	GroupFunction  GroupKind = "function"  // the function that contains them
)

// A Priority estimates whether a finding is worth acting on. One of low priority may still be a serious bug.
type Priority string

const (
	PriorityHigh   Priority = "high"   // of a kind that nearly always does harm, or confirmed in a review
	PriorityMedium Priority = "medium" // the harm depends on intent
	PriorityLow    Priority = "low"    // of a kind, or with names, that teams often accept
)

// A Rank is the static evidence that a finding does harm.
type Rank struct {
	Priority Priority
	// Score orders the findings of one priority, highest first. Its scale may change.
	Score int
	// Reasons describe the evidence, including each name that counted.
	Reasons []string
}

// A Consumer is a handler that receives the messages of a producer's finding.
type Consumer struct {
	Function string
	Pos      token.Position
	// Effects are phrases such as "writes orders" or "sends mail".
	Effects []string
	// Possible reports whether the topics are too uncertain to show that it receives them.
	Possible bool
}

// Groups returns the findings of r by group. The groups, and the findings of each, are
// ordered by their likely harm: errors first, then by priority and score.
func (r Report) Groups() [][]Finding {
	ranked := slices.Clone(r.Findings)
	tiers, priorities := map[Tier]int{TierError: 1}, map[Priority]int{PriorityHigh: 1, PriorityLow: -1}
	slices.SortStableFunc(ranked, func(a, b Finding) int {
		return cmp.Or(tiers[b.Tier]-tiers[a.Tier], priorities[b.Rank.Priority]-priorities[a.Rank.Priority], b.Rank.Score-a.Rank.Score)
	})
	var groups [][]Finding
	index := map[string]int{}
	for _, f := range ranked {
		i, ok := index[f.Group.ID]
		if !ok || f.Group.ID == "" {
			i, groups = len(groups), append(groups, nil)
			index[f.Group.ID] = i
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}
