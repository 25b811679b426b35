package assignstate

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file decides when a consumer of Kafka is reported although the key of its messages is not known.
// Most topics are keyed by their row, so the lack of a guard is not enough.

// findDisorder returns evidence that a state which o sets can go back despite the order of a partition, or nil.
func (r *rule) findDisorder(s *candidate, o *store.Overwrite) *evidence {
	if r.p.HandlerIntent(s.chain.Path[0].Func.Symbol).Unordered { // the order is declared not to matter
		return nil
	}
	event := r.eventOf(s)
	for i := range o.Sets {
		set := &o.Sets[i]
		c := &column{s, o, set, event, isState(set), fromMessage(set)}
		if !c.state || verdict.FirstCase(c, r.columnExemption, r.soleOutcome).IsValid() {
			continue
		}
		if field := r.ageOfMessage(c); field != "" {
			return &evidence{kind: ignoredAge, set: set, version: field}
		}
		if topics := r.competingTopics(c); topics != nil {
			return &evidence{kind: severalTopics, set: set, topics: strings.Join(topics, " and ")}
		}
	}
	return nil
}

// ageOfMessage returns the field that holds the time or version of the event, or "".
//
//	type StatusChanged struct { ID, Status string; OccurredAt time.Time }
func (r *rule) ageOfMessage(c *column) string {
	for _, p := range r.guards.Payloads(&c.chain) {
		if isDated(p) {
			return p.Time
		}
	}
	return r.versionOfMessage(c)
}

// competingTopics returns two topics whose messages may set c, or nil. No key orders one topic with another.
//
//	kafka.ReaderConfig{GroupTopics: []string{"payments", "shipping"}}
//	switch e.Type { case "paid": setStatus(id, "paid"); case "shipped": setStatus(id, "shipped") }
func (r *rule) competingTopics(c *column) []string {
	var names []string
	for _, topic := range r.p.Handlers.Topics(c.chain.Path[0].Func.Symbol) {
		if name, ok := topic.Const(); ok && name != "" {
			names = append(names, name)
		}
	}
	path := r.guards.FromRoot(c.chain.Path)
	if len(names) < 2 || path == nil || slices.ContainsFunc(path, r.maySelectTopic) {
		return nil
	}
	// One kind of message is likely to have one topic.
	hasRival := slices.ContainsFunc(r.rivals(c), func(w guard.ColumnWrite) bool { return w.Chain != nil })
	if !hasRival && (!c.copied || r.maySelectKind(&c.chain)) {
		return nil
	}
	slices.Sort(names)
	return names[:2]
}

// maySelectTopic reports whether a call may be made for only some topics, or picks one of several handlers.
func (r *rule) maySelectTopic(at ir.Call) bool {
	testsTopic := func(d cfg.Decision) bool { return d.DataTest() != nil && d.If.Topic }
	return slices.ContainsFunc(cfg.GraphOf(at.Func).Decisions(at.Node), testsTopic) ||
		len(r.p.Calls.PossibleCallees(at.Func, at.Node)) > 1
}
