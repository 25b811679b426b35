package deliverylint

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// This file defines the verdicts of the rules on the operations that they check, and their evidence.

// A Site is an operation that a rule checked, with the rule's verdict.
type Site struct {
	// Category is set only for unsafe sites.
	Rule, Category string
	Kind           SiteKind
	Pos, End       token.Position
	// Package and Function contain the site; Callee is the call as written.
	Package, Function, Callee string
	// Calls are the calls that lead to the site and from there to the library.
	Calls   []token.Position
	Verdict Verdict
	// Reasons is never empty.
	Reasons []Reason
	// Triage is set only for unknown sites.
	Triage Triage
	// Suppressed reports whether an unsafe or unknown site is hidden, for example
	// by a comment or a setting. It does not change the verdict.
	Suppressed bool
}

// A SiteKind is the operation at a site.
type SiteKind string

const (
	SitePublish        SiteKind = "publish"         // a publish, or a write to an outbox
	SiteProducer       SiteKind = "producer"        // a setting of a producer
	SiteAck            SiteKind = "ack"             // an explicit or implicit acknowledgement
	SiteWrite          SiteKind = "write"           // a write in a handler or retry loop
	SiteDuplicateCheck SiteKind = "duplicate-check" // a lookup or claim that skips duplicates
	SiteReceive        SiteKind = "receive"         // a receive without a handler
	SiteCall           SiteKind = "call"            // a call that may publish but was not analyzed
	SiteRelay          SiteKind = "relay"           // the query or publish of an outbox relay
	SiteTable          SiteKind = "table"           // a write that fills, marks or prunes an outbox or inbox
	SiteExternalCall   SiteKind = "external-call"   // a call to another service that may be repeated
	SiteRetry          SiteKind = "retry"           // a requeue, a retry loop, or the publish of a failed message
)

// A Verdict is a rule's conclusion about a site.
type Verdict string

const (
	VerdictSafe    Verdict = "safe"    // every path has evidence of safety
	VerdictUnsafe  Verdict = "unsafe"  // some path is unsafe
	VerdictUnknown Verdict = "unknown" // neither could be shown
)

// A Triage says what an unknown site needs.
type Triage string

const (
	TriageQuestion Triage = "question" // the review command asks about it
	TriageUnread   Triage = "unread"   // the analysis failed to read the code
	TriageAssumed  Triage = "assumed"  // it is assumed to be harmless, which does not make it safe
)

// A Reason is one piece of evidence for a verdict.
type Reason struct {
	Code  ReasonCode
	Basis Basis
	// Pos is valid if the evidence has a position of its own.
	Pos token.Position
	// Message describes the code, and Detail this occurrence of it.
	Message, Detail string
	// Advice names the setting or comment that would decide an unknown site.
	Advice string
}

// A ReasonCode is the stable name of a reason, such as "outbox-in-tx" or
// "limit/path-states". "deliverylint explain CODE" describes a code.
type ReasonCode string

// A Basis is the kind of evidence behind a reason.
type Basis string

const (
	BasisSource     Basis = "source"     // the analyzed code or schema
	BasisCatalog    Basis = "catalog"    // the documented behavior of a library
	BasisAnnotation Basis = "annotation" // a comment or a setting
	BasisName       Basis = "name"       // a name chosen by the user
	BasisLimit      Basis = "limit"      // a limit of the analysis
)

// Totals are the numbers of sites with each verdict.
type Totals struct {
	Safe    int `json:"safe"`
	Unsafe  int `json:"unsafe"`
	Unknown int `json:"unknown"`
}

// Count returns the totals of sites, including suppressed ones.
func Count(sites []Site) Totals {
	n := map[Verdict]int{}
	for i := range sites {
		n[sites[i].Verdict]++
	}
	return Totals{Safe: n[VerdictSafe], Unsafe: n[VerdictUnsafe], Unknown: n[VerdictUnknown]}
}

func (t Totals) String() string { return verdict.Totals(t).String() }
