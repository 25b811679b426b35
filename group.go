package deliverylint

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file groups the findings that share a cause, and orders the groups for reading.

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
	GroupTable     GroupKind = "table"     // the table into which they insert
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
	// Precedence orders the groups of one tier, highest first, before their priority does. Its scale may change.
	Precedence int
}

// Groups returns the findings of r by group.
//
// Within a group, findings are ordered by their likely harm: errors first, then by priority and score.
// The groups with an error come first. Those of one tier are ordered by their highest [Rank.Precedence], and then by
// the harm of their first findings. As an exception, those that a single [Acceptance] removes together follow the first of them.
func (r Report) Groups() [][]Finding {
	ranked := slices.Clone(r.Findings)
	slices.SortStableFunc(ranked, compareHarm)
	groups := groupByID(ranked)
	slices.SortStableFunc(groups, func(a, b []Finding) int {
		return cmp.Or(tierWeight[b[0].Tier]-tierWeight[a[0].Tier], precedence(b)-precedence(a))
	})
	return joinAcceptedTogether(groups)
}

// Findings with a greater weight come first.
var (
	tierWeight     = map[Tier]int{TierError: 1, TierWarning: 0}
	priorityWeight = map[Priority]int{PriorityHigh: 1, PriorityMedium: 0, PriorityLow: -1}
)

// compareHarm orders findings by their likely harm, greatest first.
func compareHarm(a, b Finding) int {
	return cmp.Or(
		tierWeight[b.Tier]-tierWeight[a.Tier],
		priorityWeight[b.Rank.Priority]-priorityWeight[a.Rank.Priority],
		b.Rank.Score-a.Rank.Score,
	)
}

// groupByID groups findings by [Group.ID], in order of appearance. A finding without an ID stays alone.
func groupByID(findings []Finding) (groups [][]Finding) {
	index := map[string]int{}
	for _, f := range findings {
		i, ok := index[f.Group.ID]
		if !ok || f.Group.ID == "" {
			i = len(groups)
			index[f.Group.ID] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}

// precedence returns the highest precedence of the findings in group.
func precedence(group []Finding) int {
	return slices.Max(slicex.Map(group, func(f Finding) int { return f.Rank.Precedence }))
}

// joinAcceptedTogether moves each group up to the first group of its tier that has the same wider acceptance,
// which is the second element of [Finding.Accept].
func joinAcceptedTogether(groups [][]Finding) [][]Finding {
	type key struct {
		tier  Tier
		text  string
		place token.Position
		alone *Finding // makes the key unique for a group without a wider acceptance
	}
	keyOf := func(group []Finding) key {
		if accept := group[0].Accept; len(accept) > 1 && len(accept[1].Places) > 0 {
			return key{tier: group[0].Tier, text: accept[1].Text, place: accept[1].Places[0]}
		}
		return key{alone: &group[0]}
	}
	return slices.Concat(slicex.Group(groups, keyOf)...)
}
