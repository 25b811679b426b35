package catalog

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
)

// This file reads the topics and publishers sections.

// A Delivery says what the loss of a message means.
type Delivery string

// The deliveries. The zero value is treated as Required.
const (
	Required   Delivery = "required"    // the message must not be lost
	BestEffort Delivery = "best-effort" // its loss is acceptable
	Repaired   Delivery = "repaired"    // another system makes up for its loss
)

// An Intent holds the user's settings for the messages of a topic or publisher.
type Intent struct {
	Delivery Delivery
	// Ordered reports whether messages with the same key are handled in order.
	Ordered bool
	// Unordered reports whether the settings state that order does not matter.
	Unordered bool
	Reason    string
}

// ToleratesLoss reports whether a lost message does no lasting harm.
func (i Intent) ToleratesLoss() bool { return i.Delivery == BestEffort || i.Delivery == Repaired }

// A Publisher is a function with settings for all messages that it sends.
type Publisher struct {
	NamedSymbol
	Intent
}

type topic struct {
	Named
	pattern *regexp.Regexp
	// literals is the length of the pattern without its wildcards.
	literals int
	Intent
}

// Topic returns the settings of a message that has the given names, or the zero Intent. The names
// go from narrow to wide, as the kind of a job and its queue do. The first name that has an entry of
// its own decides, or else the most specific pattern. What it leaves open, the next name may settle.
func (c *Catalog) Topic(names ...string) Intent {
	var matched []topic
	for _, name := range names {
		best := topic{literals: -1}
		for _, t := range c.own.topics {
			if t.literals > best.literals && t.pattern.MatchString(name) {
				best = t
			}
		}
		if best.Name == name {
			best.literals = math.MaxInt
		}
		matched = append(matched, best)
	}
	slices.SortStableFunc(matched, func(a, b topic) int { return cmp.Compare(b.literals, a.literals) })
	var intent Intent
	for _, t := range matched {
		if !intent.Ordered && !intent.Unordered {
			intent.Ordered, intent.Unordered = t.Ordered, t.Unordered
		}
		intent.Delivery, intent.Reason = cmp.Or(intent.Delivery, t.Delivery), cmp.Or(intent.Reason, t.Reason)
	}
	return intent
}

// Publishers returns the entries of the publishers section.
func (c *Catalog) Publishers() []Publisher { return c.own.publishers }

// HasIntents reports whether any topic or publisher has settings.
func (c *Catalog) HasIntents() bool { return len(c.own.topics)+len(c.own.publishers) > 0 }

var intentFields = []field[Intent]{
	wordField("delivery", "Whether a message is required, may be lost (best-effort), or is made up for elsewhere (repaired).",
		[]string{string(Required), string(BestEffort), string(Repaired)}, func(i *Intent) *Delivery { return &i.Delivery }),
	{"ordered", "If true, messages with the same key are handled in the order in which they were published. If false, their order does not matter.", truthShape,
		func(p *problems, i *Intent, v pair) {
			i.Ordered = p.truth(v)
			i.Unordered = !i.Ordered
		}},
	textField("reason", "Why this holds. It is shown with the verdict.", func(i *Intent) *string { return &i.Reason }),
}

func (p *problems) readIntent(key pair) Intent {
	var intent Intent
	before := len(p.errs)
	readFields(p, key, &intent, intentFields)
	if len(p.errs) == before {
		p.requireReason(key, intent.Reason)
	}
	return intent
}

func (p *problems) requireReason(key pair, reason string) {
	if strings.TrimSpace(reason) == "" || isPlaceholder(reason) {
		p.add(key.line, "%q: reason is missing", key.key)
	}
}

func topicPattern(key string) (*regexp.Regexp, error) {
	return regexp.Compile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(key), `\*`, ".*") + "$")
}

// MatchesTopic reports whether an entry of the topics section with the given key applies to name.
func MatchesTopic(key, name string) bool {
	prefix, _, hasWildcard := strings.Cut(key, "*")
	if !hasWildcard || !strings.HasPrefix(name, prefix) {
		return key == name
	}
	pattern, err := topicPattern(key)
	return err == nil && pattern.MatchString(name)
}

func (p *problems) readTopics(lib *library, section pair) {
	for _, key := range p.mapping(section.value, section.key) {
		pattern, err := topicPattern(key.key)
		if err != nil {
			p.add(key.line, "topics: %q is not a valid name", key.key)
			continue
		}
		t := topic{Named{Name: key.key, Source: p.source(key.line)}, pattern, len(strings.ReplaceAll(key.key, "*", "")), p.readIntent(key)}
		if strings.Contains(key.key, "*") {
			lib.topics = append(lib.topics, t)
		} else { // "orders" wins over "orders*"
			lib.topics = slices.Insert(lib.topics, 0, t)
		}
	}
}

func (p *problems) readPublishers(lib *library, section pair) {
	for _, key := range p.mapping(section.value, section.key) {
		switch sym, err := parseFuncName(key.key); {
		case err != nil:
			p.add(key.line, "%v", err)
		case slices.ContainsFunc(lib.publishers, func(x Publisher) bool { return x.Symbol == sym }):
			p.add(key.line, "publishers: %q names the same function as an earlier line", key.key)
		default:
			lib.publishers = append(lib.publishers, Publisher{NamedSymbol{sym, p.source(key.line)}, p.readIntent(key)})
		}
	}
}

func intentSchema() schema {
	one := objectOf(intentFields)
	one["type"], one["required"] = "object", []string{"reason"}
	return one
}
