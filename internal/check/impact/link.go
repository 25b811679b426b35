package impact

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file matches the topics of publishes and handlers by their text. The map does so more
// exactly, with an analysis that is too costly for every run.

// A match says whether a message reaches a handler.
type match uint8

const (
	never match = iota
	perhaps
	surely
)

// A Linker finds the receivers of findings among the consumers in All.
type Linker struct {
	All     []finding.Consumer
	byRoute memo.Map[string, []finding.Consumer]
	// groups holds the indices of the consumers that take the same messages. See alike.
	groups    [][]int
	isGrouped sync.Once
}

// Link gives a producer's finding the consumers that receive its messages or, if there are
// none, those that may. It must be called at most once for f.
func (l *Linker) Link(f *finding.Finding) {
	if f.Route == nil {
		return
	}
	receivers := memo.Get(&l.byRoute, fmt.Sprintf("%q", *f.Route), func(string) []finding.Consumer { return l.Receivers(*f.Route) })
	f.Consumers = slices.Clone(receivers)
	switch {
	case slices.ContainsFunc(f.Consumers, func(c finding.Consumer) bool { return !c.Possible && c.Stores }):
		f.Rank.Add(storingConsumerScore, "a consumer stores the message")
	case len(f.Consumers) == 0 && slices.ContainsFunc(l.All, func(c finding.Consumer) bool { return c.Broker == f.Route.Broker }):
		f.Rank.Add(noConsumerScore, "no handler in the analyzed code subscribes to this topic")
	}
	if f.LeavesPending && slices.ContainsFunc(f.Consumers, func(c finding.Consumer) bool { return c.Stores }) {
		f.Rank.Promote(finding.LostWork, "the name of the row's state suggests that it waits for a consumer")
	}
}

// Receivers returns the consumers that surely receive the messages of a route or, if there are
// none, those that may. The ones that do most come first.
func (l *Linker) Receivers(route finding.Route) []finding.Consumer {
	l.isGrouped.Do(func() { l.groups = alike(l.All) })
	best, found := perhaps, []int(nil)
	for _, group := range l.groups {
		switch m := reaches(route, l.All[group[0]]); {
		case m > best:
			best, found = m, append(found[:0], group...)
		case m == best:
			found = append(found, group...)
		}
	}
	slices.SortFunc(found, func(i, j int) int { return cmp.Or(len(l.All[j].Effects)-len(l.All[i].Effects), i-j) })
	if best == perhaps {
		found = found[:min(len(found), finding.MaxPossibleConsumers)]
	}
	var list []finding.Consumer
	for _, i := range found {
		c := l.All[i]
		c.Possible = best == perhaps
		list = append(list, c)
	}
	return list
}

// alike groups the indices of consumers that [reaches] cannot tell apart. In a monorepo, many
// subscribe to a topic that is not known, and such a topic is the costliest to compare.
func alike(consumers []finding.Consumer) (groups [][]int) {
	type subscription struct {
		broker, topics string
		count          int // of the topics
		possible       bool
	}
	places := map[subscription]int{}
	for i, c := range consumers {
		key := subscription{c.Broker, strings.Join(c.Topics, "\x00"), len(c.Topics), c.Possible}
		if _, ok := places[key]; !ok {
			places[key], groups = len(groups), append(groups, nil)
		}
		groups[places[key]] = append(groups[places[key]], i)
	}
	return groups
}

// NoUsefulConsumer replaces the names of possible consumers if none has an effect. They are
// usually wrappers of a client, or loops that stream messages to a browser.
const NoUsefulConsumer = "not known; the handlers that may receive it have no effect that was recognized"

// startsAlike reports whether two topics agree up to the first wildcard or unknown part. It
// cheaply rules out most pairs, whose number grows quadratically with a monorepo.
func startsAlike(a, b string) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return strings.ContainsAny(a[:i+1], openParts) || strings.IndexByte(openParts, b[i]) >= 0
		}
	}
	return true
}

// openParts holds the characters that begin a wildcard or an unknown part of a topic.
const openParts = "*+>#{"

func reaches(route finding.Route, c finding.Consumer) match {
	best, worst := never, surely
	for _, sent := range route.Topics {
		m := never
		for _, taken := range c.Topics {
			if startsAlike(sent, taken) {
				m = max(m, matchTopic(sent, taken))
			}
		}
		best, worst = max(best, m), min(worst, m)
	}
	switch isOtherBroker := route.Broker != "" && c.Broker != "" && route.Broker != c.Broker; {
	case isOtherBroker && catalog.Feeds(route.Broker, c.Broker):
		return perhaps // the subscription is configured elsewhere
	case isOtherBroker && best == surely:
		return perhaps // a framework may wrap the same broker
	case isOtherBroker:
		return never
	case best == never && catalog.RoutesByBinding(route.Broker, route.Topics):
		return perhaps
	case c.Possible, worst != surely && isVague(route.Topics):
		return min(best, perhaps)
	}
	return best
}

// isVague reports whether the topics of a publish look like all that a shared wrapper may be given,
// rather than a choice among a few constants. That a handler takes some of them then shows nothing.
func isVague(topics []string) bool {
	return len(topics) > maxStatedTopics || len(topics) > 1 && slices.ContainsFunc(topics, gap.MatchString)
}

var (
	gap = regexp.MustCompile(`\{[^{}]*\}`)
	// wildcards translates those of a subscription, after regexp.QuoteMeta.
	wildcards       = strings.NewReplacer(`\*`, `[^.]+`, `\+`, `[^/]+`, ">", ".+", "#", ".*")
	wildcardsAsGaps = strings.NewReplacer("*", "{?}", ">", "{?}", "#", "{?}")
	// topics holds the results of parseTopic.
	topics memo.Map[string, *parsedTopic]
)

// A parsedTopic holds what is computed once for a topic, rather than for each pair of them.
type parsedTopic struct {
	// pattern matches the topics that a subscription to this one takes. It is nil if that is not known.
	pattern *regexp.Regexp
	// parts are the texts around the unknown parts, and literals those around the wildcards too.
	parts, literals []string
}

func parseTopic(text string) *parsedTopic {
	t := &parsedTopic{parts: gap.Split(text, -1), literals: gap.Split(wildcardsAsGaps.Replace(text), -1)}
	if !strings.Contains(text, "{?}") {
		t.pattern, _ = regexp.Compile("^" + wildcards.Replace(regexp.QuoteMeta(text)) + "$") // it fails on invalid UTF-8
	}
	return t
}

// matchTopic compares the topic of a publish with that of a subscription.
func matchTopic(sent, taken string) match {
	subscription := memo.Get(&topics, taken, parseTopic)
	if subscription.pattern != nil && subscription.pattern.MatchString(sent) {
		if len(subscription.parts) > 1 { // both read one field, which may differ between its objects
			return perhaps
		}
		return surely
	}
	a, b := memo.Get(&topics, sent, parseTopic).parts, subscription.literals
	if len(a) == 1 && len(subscription.parts) == 1 { // both are known
		return never
	}
	// With unknown parts, only the texts before the first and after the last can tell topics apart.
	starts := strings.HasPrefix(a[0], b[0]) || strings.HasPrefix(b[0], a[0])
	ends := strings.HasSuffix(a[len(a)-1], b[len(b)-1]) || strings.HasSuffix(b[len(b)-1], a[len(a)-1])
	if starts && ends {
		return perhaps
	}
	return never
}
