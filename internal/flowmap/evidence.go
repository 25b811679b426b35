package flowmap

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file assigns the verdicts of the rules to the questions, and answers these.

// An aspect is the part of a flow's description to which a reason belongs.
type aspect uint8

const (
	loss      aspect = iota
	duplicate        // whether the handler tolerates a duplicate
	overwrite        // whether the handler tolerates a late message
	transport        // whether messages arrive in order
	locking
	pruning
	retries
	numAspects
)

type evidence [numAspects][]Reason

var (
	aspectByRule = map[string]aspect{
		rulename.PublishOutsideTx: loss, rulename.PublishUnconfirmed: loss, rulename.OutboxRelay: loss, rulename.EarlyAck: loss,
		rulename.MissingInbox: duplicate, rulename.CheckThenAct: duplicate, rulename.EffectUnkeyed: duplicate,
		rulename.AssignState: overwrite, rulename.PublishUnkeyed: transport, rulename.PoisonRetry: retries,
	}
	aspectByCategory = map[string]aspect{
		"checkthenact/mark-before-effect":  loss,
		"outboxrelay/not-locked":           locking,
		"outboxrelay/lock-ends-early":      locking,
		"outboxrelay/overtaking":           transport,
		"outboxrelay/no-prune":             pruning,
		"outboxrelay/short-retention":      duplicate,
		"poisonretry/loses-place":          transport,
		"poisonretry/republish-not-atomic": loss,
	}
	aspectByCode = map[verdict.Code]aspect{
		verdict.RelayLocked: locking, verdict.PossibleLock: locking, verdict.CopyConfirmed: loss,
		verdict.Pruned: pruning, verdict.PruneUncertain: pruning, verdict.RetentionCovers: pruning, verdict.DeclaredKept: pruning,
	}
)

func (e *evidence) add(a aspect, reasons ...Reason) {
	for _, r := range reasons {
		if !slices.Contains(e[a], r) {
			e[a] = append(e[a], r)
		}
	}
}

func (e *evidence) merge(other *evidence) {
	for a := range numAspects {
		e.add(a, other[a]...)
	}
}

func (b *Builder) reason(why verdict.Reason) Reason {
	return Reason{Place: b.place(why.Pos), Verdict: verdictOf(why.Code), Code: why.ID(), Message: why.String(), code: why.Code}
}

// addSite adds the reasons of site to e.
func (m *module) addSite(e *evidence, site *verdict.Result) {
	if slices.Contains(m.Disabled, site.Rule) {
		return
	}
	for _, why := range site.Reasons {
		r := m.reason(why)
		r.Place, r.Rule, r.Advice, r.Suppressed = m.place(site.Site), site.Rule, why.Advice(site.Rule), site.Suppressed
		switch {
		case r.Verdict == Unsafe:
			r.category, r.Message = site.Rule+"/"+site.Category, why.Detail
		case why.Code == verdict.CategoryOff:
			r.category, r.Message = why.Symbol, why.Detail+" (opt-in)"
		}
		if id := m.findingID(site.Rule, site.Site); m.findingIDs[id] {
			r.Finding = id
		}
		r.Rule = cmp.Or(r.category, r.Rule)
		a, ok := aspectByCategory[r.category]
		if !ok {
			if a, ok = aspectByCode[why.Code]; !ok {
				a = aspectByRule[site.Rule]
			}
		}
		e.add(a, r)
	}
}

// noteDisabled adds a gap for each of the rules that did not run.
func (m *module) noteDisabled(e *evidence, a aspect, rules ...string) {
	for _, rule := range rules {
		if slices.Contains(m.Disabled, rule) {
			e.add(a, ruleOff.at(Place{}, rule))
		}
	}
}

// require adds a gap unless rule has contributed to the aspect.
func (m *module) require(e *evidence, a aspect, rule string, at Place) {
	m.noteDisabled(e, a, rule)
	if !slices.Contains(m.Disabled, rule) && !slices.ContainsFunc(e[a], func(r Reason) bool { return strings.HasPrefix(r.Rule, rule) }) {
		e.add(a, noVerdict.at(at, rule))
	}
}

// A gap is a cause of an unknown answer that belongs to the flow rather than to a site.
type gap struct{ code, message string }

var (
	noProducer      = gap{"producer-not-found", "no producer was found; it may be outside the analyzed code"}
	noConsumer      = gap{"handler-not-found", "no handler was found; it may be outside the analyzed code"}
	noRelay         = gap{"relay-not-found", "no relay was found that publishes the rows of the outbox"}
	topicUnresolved = gap{"topic-unresolved", "the topic could not be determined, so the other end of the flow is unknown"}
	topicAssumed    = gap{"topic-assumed", "the topic is not fully known, so the message may not reach this handler"}
	ruleOff         = gap{"rule-off", "a rule did not run"}
	noVerdict       = gap{"no-verdict", "a rule has no verdict on this part of the flow"}
	noEffect        = gap{"effect-not-found", "no effect of the handler was found"}
	uncheckedCall   = gap{"unchecked-call", "the handler makes a call whose effect is not checked"}
	republishes     = gap{"publishes-again", "the handler publishes, so the answer depends on the next flow"}
	sentTwice       = gap{"producer-duplicates", "the broker does not redeliver, but a producer that retries sends the message twice"}
	orderUnproven   = gap{"order-unproven", "the handler relies on ordered delivery, but the messages are not known to be published in order"}
	recoveryAssumed = gap{"recovery-assumed", "the message can be lost; a job reads the written row, but may not do the work of the handler"}
	discarded       = gap{"retries-exhausted", "deliveries are limited, and no dead-letter queue was found"}

	libraryDeadLetters = gap{"library-dead-letters", "the client library also passes the handler the messages of a topic that is named like a dead-letter queue"}
)

func (g gap) at(place Place, detail string) Reason {
	r := Reason{Place: place, Verdict: Unknown, Code: g.code, Message: g.message}
	if detail != "" {
		r.Message += ": " + detail
	}
	return r
}

func (g gap) reason() Reason { return g.at(Place{}, "") }

func find(reasons []Reason, codes ...verdict.Code) []Reason {
	return filter(reasons, func(r Reason) bool { return slices.Contains(codes, r.code) })
}

func violations(reasons []Reason) []Reason { return filter(reasons, Reason.isViolation) }

func newAnswer(lists ...[]Reason) Answer {
	reasons := sorted(slices.Concat(lists...))
	if len(reasons) == 0 {
		reasons = []Reason{noEffect.reason()}
	}
	return Answer{reasons[0].Verdict, reasons}
}

// answer sets the answers and the ordering scope of f.
func (f *Flow) answer(e *evidence) {
	for _, r := range find(e[loss], verdict.Polled, verdict.Swept) {
		e.add(loss, recoveryAssumed.at(r.Place, ""))
	}
	f.Lost, f.Twice = newAnswer(e[loss]), newAnswer(e[duplicate])
	if f.Twice.Verdict != Safe { // otherwise the duplicates of a second relay are harmless
		f.Twice = newAnswer(f.Twice.Reasons, violations(e[locking]))
	}
	handler, arrival := newAnswer(e[overwrite]).Reasons, violations(e[transport])
	if len(find(handler, verdict.OrderedDelivery)) > 0 {
		// Concurrent or retrying relays reorder even the messages of one key.
		if arrival = slices.Clip(e[transport]); f.Outbox != nil || len(find(arrival, verdict.Keyed)) == 0 {
			arrival = append(arrival, orderUnproven.reason())
		}
	}
	f.OutOfOrder = newAnswer(handler, arrival)

	declared := find(handler, verdict.DeclaredOrder)
	f.Ordering = Fact{"unknown", sorted(slices.Concat(e[transport], declared))}
	switch keyed := len(find(e[transport], verdict.Keyed)); {
	case len(violations(e[transport])) > 0, len(find(e[transport], verdict.OrderNotNeeded, verdict.DeclaredUnordered)) > 0:
		f.Ordering.Summary = "none"
	case keyed > 0 && keyed == len(e[transport]):
		f.Ordering.Summary = "per key"
	case len(declared) > 0:
		f.Ordering.Summary = "declared"
	case len(e[transport]) == 0 && f.Producer != nil && f.Topic != "":
		f.Ordering.Summary = "no ordering key"
	}
}
