package finding

import (
	"crypto/sha256"
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Group identifies the findings that one decision or one repair settles.
type Group struct {
	Kind GroupKind
	// Subject is the publisher, topic, column or function, as the settings name it.
	Subject string
	// Problem separates the groups of one subject. It is a rule or rule/category.
	Problem string
	// Module separates the tables, topics and library functions of different services.
	Module string
}

// ID returns a short name for g that does not depend on line numbers.
func (g Group) ID() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", g))
	return fmt.Sprintf("%x", sum[:6])
}

// A GroupKind says what the findings of a group share.
type GroupKind string

// The kinds of group.
const (
	ByPublisher GroupKind = "publisher"
	ByTopic     GroupKind = "topic"
	ByHandler   GroupKind = "handler" // the function that acknowledges, or that needs a duplicate check
	ByColumn    GroupKind = "column"
	ByRepair    GroupKind = "repair" // the subject is the Remedy
	ByFunction  GroupKind = "function"
	ByTable     GroupKind = "table"
)

// A Priority estimates whether a finding is worth acting on. It only orders a report.
type Priority string

// The priorities.
const (
	High   Priority = "high"
	Medium Priority = "medium"
	Low    Priority = "low"
)

// A Rank is the static evidence that a finding does harm.
type Rank struct {
	// Likely reports whether findings of this kind are nearly always worth acting on.
	Likely bool
	// Score is ten times the logarithm of the odds that the finding is worth acting on.
	Score int
	// Reasons describe the evidence, including each name that counted.
	Reasons []string
	// Precedence orders the entries of a report. The other fields break its ties.
	Precedence Precedence
}

// A Precedence is a class of findings. Higher ones were more often worth acting on in model-labelled services.
type Precedence uint8

// The classes.
const (
	Ordinary       Precedence = iota
	LostWork                  // a consumer drops a message, or a row waits for one that is lost
	PaymentWebhook            // in a webhook, with a name that suggests money
	Demanded                  // the user has required the protection, or confirmed the bug
)

// Promote raises the precedence of r to at least p.
func (r *Rank) Promote(p Precedence, reason string) {
	if p > r.Precedence {
		r.Precedence, r.Reasons = p, append(slices.Clip(r.Reasons), reason)
	}
}

// lowScore corresponds to odds of one to three.
const lowScore = -11

// Add records one piece of evidence.
func (r *Rank) Add(score int, reason string) {
	r.Score, r.Reasons = r.Score+score, append(slices.Clip(r.Reasons), reason)
}

// Priority returns the level of r.
func (r *Rank) Priority() Priority {
	switch {
	case r.Likely:
		return High
	case r.Score < lowScore:
		return Low
	}
	return Medium
}

// A Route is a broker with some of its topics. An unknown broker is "". A topic has its
// unknown parts in braces, and is {?} if nothing is known.
type Route struct {
	Broker string
	Topics []string
}

// MaxPossibleConsumers bounds the possible consumers of a message. A topic that is not known may
// reach every handler of a monorepo, so the report would grow quadratically.
const MaxPossibleConsumers = 50

// AnyOf describes a number of possible consumers that are too many to name.
func AnyOf(possible int) string {
	count := strconv.Itoa(possible)
	if possible == MaxPossibleConsumers {
		count += " or more"
	}
	return "not known; it may be any of " + count + " handlers"
}

// A Consumer is a handler, with what it does on a message.
type Consumer struct {
	Route
	Function string
	Pos      token.Position
	// Effects are phrases such as "writes orders".
	Effects []string
	// Stores reports whether one of them is a write.
	Stores bool
	// Possible reports whether the handler may not receive the messages in question.
	Possible bool
}

// majorVersion and folders match the parts of an import path around the package's name, and
// location an unknown part of a topic.
var (
	majorVersion = regexp.MustCompile(`/v\d+\.`)
	folders      = regexp.MustCompile(`[\w.~-]+/`)
	location     = regexp.MustCompile(`\{[^{}]*\}`)
)

// ShortSymbol returns a qualified name with the name of its package instead of the path.
func ShortSymbol(name string) string {
	return folders.ReplaceAllString(majorVersion.ReplaceAllString(name, "."), "")
}

// SpellsTopic reports whether the code spells out some part of a topic's name.
func SpellsTopic(topic string) bool {
	return strings.Trim(location.ReplaceAllString(topic, ""), "*./:-_") != ""
}

// ShortTopic returns a topic without the package paths in its unknown parts.
func ShortTopic(topic string) string { return location.ReplaceAllStringFunc(topic, ShortSymbol) }

// IsResolvedTopic reports whether all of a topic's name is known.
func IsResolvedTopic(topic string) bool { return topic != "" && !location.MatchString(topic) }
