// Package flowmap builds the delivery map: the flows of a repository from producer
// through topic to handler, and for each whether a message can be lost, applied twice
// or applied out of order.
//
// [Builder.Add] reduces one module to its producers, relays and consumers, each with
// the verdicts of its own sites. Package pointsto supplies their topics. [Builder.Map]
// then joins them across modules, and combines the verdicts into answers. An answer is
// safe only if every stage of the flow has a safe reason and none has another kind.
package flowmap

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// A Map is the result. Its JSON encoding is documented in docs/reference/review-and-map.md.
type Map struct {
	Version  int       `json:"version"`
	Name     string    `json:"name"`
	Flows    []Flow    `json:"flows"`
	Tables   []Table   `json:"tables"`
	Metrics  []Metric  `json:"metrics"`
	Findings []Finding `json:"findings"`
	// Warnings describe the code that is missing from the map.
	Warnings []string `json:"warnings"`
	// Sources holds the lines around each place, by file and line number.
	Sources map[string]map[int]string `json:"-"`
	// Flags are those of the commands that a report suggests.
	Flags hint.Flags `json:"-"`
}

// A Place is a line of a file. The zero value is no place.
type Place struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

func (p Place) String() string {
	if p.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

func (p Place) compare(q Place) int {
	return cmp.Or(cmp.Compare(p.File, q.File), cmp.Compare(p.Line, q.Line))
}

// A Flow is the path of one kind of message. Producer or Handler is nil if it was not found.
type Flow struct {
	Broker string `json:"broker"`
	// Topic is "" if it is unresolved.
	Topic string `json:"topic"`
	// TopicFiles are the deployment files that name the topic.
	TopicFiles []string `json:"topicFiles,omitempty"`
	// MessageType selects the handler among those of the topic.
	MessageType string    `json:"messageType,omitempty"`
	Producer    *Endpoint `json:"producer"`
	Outbox      *Table    `json:"outbox,omitempty"`
	Handler     *Endpoint `json:"handler"`
	Inbox       *Table    `json:"inbox,omitempty"`

	Lost       Answer `json:"lost"`
	Twice      Answer `json:"twice"`
	OutOfOrder Answer `json:"outOfOrder"`

	Ordering    Fact `json:"ordering"`
	DeadLetters Fact `json:"deadLetters"`
}

// Answers returns the answers of f in the order lost, twice, out of order.
func (f *Flow) Answers() [3]Answer { return [...]Answer{f.Lost, f.Twice, f.OutOfOrder} }

// An Endpoint is a publishing call or a handler.
type Endpoint struct {
	Place
	Function string `json:"function"`
	// Service is the directory of the main package, or else of the module.
	Service string `json:"service"`
	// Trace leads from the producer to the client library, or from the subscription to
	// the handler.
	Trace []Step `json:"trace"`
}

// A Step is a line of a trace.
type Step struct {
	Place
	Message string `json:"message"`
	// Crash marks the step at which a failure does the harm.
	Crash bool `json:"crash,omitempty"`
}

// A Verdict is encoded as its name. Its values are ordered by severity.
type Verdict uint8

// The verdicts.
const (
	Safe Verdict = iota + 1
	Unknown
	Unsafe
)

func (v Verdict) String() string { return [...]string{"", "safe", "unknown", "unsafe"}[v] }

// MarshalText implements [encoding.TextMarshaler].
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

func verdictOf(code verdict.Code) Verdict {
	return [...]Verdict{verdict.Safe: Safe, verdict.Unknown: Unknown, verdict.Unsafe: Unsafe}[code.Verdict()]
}

// An Answer holds at least one reason, the most severe first, and the verdict of the first.
type Answer struct {
	Verdict Verdict  `json:"verdict"`
	Reasons []Reason `json:"reasons"`
}

// A Reason is a verdict of a rule on one site, or a gap in the map.
type Reason struct {
	Place
	Verdict Verdict `json:"verdict"`
	Code    string  `json:"code"`
	Rule    string  `json:"rule,omitempty"`
	Message string  `json:"message"`
	Advice  string  `json:"advice,omitempty"`
	// Finding is the ID of the finding at the site, if any.
	Finding    string `json:"finding,omitempty"`
	Suppressed bool   `json:"suppressed,omitempty"`

	code     verdict.Code
	category string
}

func (r Reason) isViolation() bool { return r.category != "" }

// sorted returns the distinct reasons, the most severe first.
func sorted(reasons []Reason) []Reason {
	reasons = slices.Clone(reasons)
	slices.SortFunc(reasons, func(a, b Reason) int {
		return cmp.Or(cmp.Compare(b.Verdict, a.Verdict), cmp.Compare(min(len(b.category), 1), min(len(a.category), 1)),
			a.compare(b.Place), cmp.Compare(a.Message, b.Message), cmp.Compare(a.Rule, b.Rule))
	})
	return slices.CompactFunc(reasons, func(a, b Reason) bool { return a.Place == b.Place && a.Message == b.Message })
}

// A Fact is a short statement with its evidence.
type Fact struct {
	Summary string   `json:"summary"`
	Reasons []Reason `json:"reasons,omitempty"`
}

// NotFound is the summary of a mechanism that the code does not show.
const NotFound = "not found in code"

// A Table is an outbox or an inbox.
type Table struct {
	Name   string `json:"name"`
	Module string `json:"module"`
	// Relay is nil for an inbox.
	Relay   *Fact `json:"relay,omitempty"`
	Pruning Fact  `json:"pruning"`
}

// A Metric is one of the three health metrics, with the places that export it.
type Metric struct {
	Name    string `json:"name"`
	Exports []Step `json:"exports"`
}

// A Finding is a finding of a rule.
type Finding struct {
	Place
	ID      string `json:"id"`
	Rule    string `json:"rule"`
	Message string `json:"message"`
	// OptIn reports whether a lint run omits the finding because its category is off by default.
	OptIn bool   `json:"optIn,omitempty"`
	Trace []Step `json:"trace,omitempty"`
	Fixes []Fix  `json:"fixes,omitempty"`
	// NoFix says why there is no fix, and what to do instead.
	NoFix string `json:"noFix,omitempty"`
}

// A Fix is a suggested change.
type Fix struct {
	Message     string   `json:"message"`
	Safe        bool     `json:"safe"`
	Assumptions []string `json:"assumptions,omitempty"`
	Diff        string   `json:"diff"`
}
