// Package verdict defines the result of checking one site: safe, unsafe or
// unknown, with the reasons.
//
// Each reason has a stable [Code] that implies a verdict. One unsafe reason
// makes a site unsafe; otherwise one unknown reason makes it unknown. A site is
// safe only if it has a reason and all its reasons are safe. No code that rests
// on a name or on a limit is safe.
package verdict

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// A Verdict is a rule's conclusion about a site.
type Verdict uint8

// The verdicts.
const (
	Unknown Verdict = iota
	Safe
	Unsafe
)

func (v Verdict) String() string { return [...]string{"unknown", "safe", "unsafe"}[v] }

// A Basis is the kind of evidence behind a reason.
type Basis uint8

// The bases.
const (
	Source     Basis = iota // the analyzed code or schema
	Catalog                 // the documented behavior of a library
	Annotation              // a comment or a setting
	Name                    // a name chosen by the user
	Limit                   // a limit of the analysis
)

func (b Basis) String() string {
	return [...]string{"source", "catalog", "annotation", "name", "limit"}[b]
}

// A Kind is the operation at a site.
type Kind uint8

// The kinds of site.
const (
	Publish        Kind = iota // a publish, or a write to an outbox
	Producer                   // a setting of a producer
	Ack                        // an explicit or implicit acknowledgement
	Write                      // a write that a handler or a retry loop reaches
	DuplicateCheck             // a lookup or claim that skips duplicate messages
	Receive                    // a receive or subscription without a handler
	Call                       // a call that may publish but was not analyzed
	RelayStep                  // the query or publish of a relay
	Mailbox                    // a write that fills, marks or prunes an outbox or inbox
	ExternalCall               // a call to another service that may be repeated
	Retry                      // a requeue, a retry loop, or the publish of a failed message
)

func (k Kind) String() string {
	return [...]string{"publish", "producer", "ack", "write", "duplicate-check", "receive", "call", "relay", "table", "external-call", "retry"}[k]
}

// A Reason is one piece of evidence about a site. The zero value is no reason.
type Reason struct {
	Code Code
	// IfHandler is set if Code is HandlerByName. It is the safe code that holds if the function is a handler.
	IfHandler Code
	// Limit is set if Code is LimitReached.
	Limit limit.Limit
	// IsObserved reports whether a doubt is a way to lose a message that the code shows, and that may be
	// intended. Other doubts are about code that was not understood.
	IsObserved bool
	// NeedsReview reports whether a doubt is about a form of code that the analysis cannot prove, however it is spelled.
	// Detail then says why, and no change is advised.
	NeedsReview bool
	// IsFinalState reports whether a [DeclaredOrder] rests on a final state, and not on the order of a topic.
	IsFinalState bool
	// InGeneratedOutbox reports whether a doubt is about a site in a generated outbox.
	InGeneratedOutbox bool
	// Pos is the position of the evidence, if it is not at the site.
	Pos token.Position
	// Detail identifies the evidence. For a name, it holds the identifier and
	// the word that matched.
	Detail string
	// Symbol is the function or table that the advice refers to, spelled as in
	// the settings file.
	Symbol string
	// Case is the name of the [Case] that gave the reason, if any. Only the
	// effects command shows it, and it may change in any release.
	Case string
}

// Reached returns the reason for a search that stopped at l in the named function.
func Reached(l limit.Limit, function string) Reason {
	return Reason{Code: LimitReached, Limit: l, Detail: fmt.Sprintf("%s exceeds %d %s", function, l.Max(), l.Unit())}
}

// IsValid reports whether r is a reason rather than the zero value.
func (r Reason) IsValid() bool { return r.Code != 0 }

// IsSafe reports whether r is positive evidence that a site is safe.
func (r Reason) IsSafe() bool { return r.Code.Verdict() == Safe }

// At returns r with its position set to pos. The zero Reason stays zero.
func (r Reason) At(pos token.Position) Reason {
	if r.IsValid() {
		r.Pos = pos
	}
	return r
}

// Observed returns r with IsObserved set.
func (r Reason) Observed() Reason {
	r.IsObserved = true
	return r
}

// ID returns the stable name of r's code, such as "outbox-in-tx" or "limit/path-states".
func (r Reason) ID() string {
	if r.Code == LimitReached {
		return r.Code.String() + "/" + r.Limit.String()
	}
	return r.Code.String()
}

// String returns the description of r's code, followed by the detail.
func (r Reason) String() string {
	switch {
	case r.Detail == "":
		return r.Code.Description()
	case r.NeedsReview: // the description would state a fault that the code may not have
		return "this step needs a review: " + r.Detail
	}
	return r.Code.Description() + ": " + r.Detail
}

// A Result is one rule's verdict on one site.
type Result struct {
	// Rule is the name of the analyzer. Category is set for unsafe sites.
	Rule, Category string
	Kind           Kind
	// Site and End delimit the call. An unsafe site is at its finding.
	Site, End token.Position
	// Package and Function contain the site; Callee is the call as written.
	Package, Function, Callee string
	// Calls are the calls that lead to the site and from there to the library,
	// over all analyzed call chains.
	Calls []token.Position
	// Handlers are the symbols of the handlers among the callers in Calls.
	Handlers []string
	Verdict  Verdict
	// Reasons all imply Verdict. There is at least one.
	Reasons []Reason
	// IdleRelay names the relay of the outbox row that the site stores, if nothing in the module starts it.
	// The site can still be safe, but its event is not yet sent.
	IdleRelay string
	// InPublisher reports whether the site is a step of a generated relay that lies in the user's publisher.
	InPublisher bool
	// UnrelayedTable is the outbox in which the site stores a row, if no relay of it was found.
	UnrelayedTable string
	// Offered is the optional category that would report the unknown site if it were turned on, or "".
	Offered string
	// Triage is set for an unknown site once the answers have been applied.
	Triage Triage
	// Suppressed reports whether a comment, a setting or a generated-file
	// marker hides an unsafe or unknown site. It does not change the verdict.
	Suppressed bool
	// ReportedAs is the RULE/CATEGORY of another finding that shows the fault of a suppressed site, or "".
	ReportedAs string
	// Footprint is set by the runner, to find the site in another revision.
	Footprint Footprint
}

// A Guess is what the name of a function suggests.
type Guess struct {
	// Symbol is the function, spelled as in the settings file, and Pos its declaration or a call.
	Symbol string
	Pos    token.Position
	// Claim is a clause such as "bus.Send publishes a message".
	Claim string
}

// Add merges the evidence of one more path into r. It keeps the first reason of
// each code, and only those that imply the resulting verdict.
func (r *Result) Add(reason Reason) {
	severity := [...]int{Safe: 0, Unknown: 1, Unsafe: 2}
	sameCode := func(x Reason) bool { return x.Code == reason.Code && x.Limit == reason.Limit }
	switch v := reason.Code.Verdict(); {
	case !reason.IsValid():
	case len(r.Reasons) == 0 || severity[v] > severity[r.Verdict]:
		r.Verdict, r.Reasons = v, []Reason{reason}
	case v == r.Verdict && !slices.ContainsFunc(r.Reasons, sameCode):
		r.Reasons = append(r.Reasons, reason)
	}
}

// Compare orders results by position and rule.
func Compare(a, b Result) int {
	return cmp.Or(relpath.Compare(a.Site.Filename, b.Site.Filename), cmp.Compare(a.Site.Line, b.Site.Line),
		cmp.Compare(a.Site.Column, b.Site.Column), cmp.Compare(a.Rule, b.Rule))
}

// Totals are the numbers of results with each verdict.
type Totals struct {
	Safe    int `json:"safe"`
	Unsafe  int `json:"unsafe"`
	Unknown int `json:"unknown"`
}

// Count returns the totals of results.
func Count(results []Result) Totals {
	var n [3]int
	for i := range results {
		n[results[i].Verdict]++
	}
	return Totals{Safe: n[Safe], Unsafe: n[Unsafe], Unknown: n[Unknown]}
}

func (t Totals) String() string {
	return fmt.Sprintf("%d safe, %d unsafe, %d unknown", t.Safe, t.Unsafe, t.Unknown)
}
