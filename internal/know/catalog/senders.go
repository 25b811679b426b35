package catalog

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// This file reads senders.yaml, which describes the services that deliver messages as HTTP requests.

//go:embed senders.yaml
var sendersFile []byte

// AnySender is the broker of a webhook whose sender is not known.
const AnySender = "http"

// A Sender is a service that calls webhooks, such as GitHub. A field is zero if the fact is not known.
type Sender struct {
	// Broker identifies the sender wherever a broker is named, such as "github".
	Broker string
	// Name is for display, such as "GitHub".
	Name string
	// Source is the URL of the page that documents these facts.
	Source string
	// Headers holds the prefixes of the header names that only this sender uses.
	Headers []string
	// Calls holds the library functions that handle only this sender's requests.
	// Their import paths have no major version.
	Calls []string

	// Retries says whether a failed request is sent again.
	Retries SenderRetries
	// ID locates the value that is the same in each attempt, and differs between events.
	ID WebhookPart
	// Time locates the time at which the event happened.
	Time WebhookPart
	// HasCoarseTime reports whether that time has whole seconds, and so does not order the events of one object.
	HasCoarseTime bool
	// PerAttempt holds the headers whose values are computed anew for each attempt.
	PerAttempt []string
}

// SenderRetries says when a sender repeats a request that got an error status.
type SenderRetries string

// The values of SenderRetries.
const (
	RetriesAutomatically SenderRetries = "automatic"
	RetriesOnRequest     SenderRetries = "on-request" // only if a person or a script asks for it
)

// A WebhookPart is a header, or a combination of the fields of an event.
type WebhookPart struct {
	Header string
	Fields []string
}

// String returns a phrase such as "the header svix-id", or "" for the zero value.
func (w WebhookPart) String() string {
	switch {
	case w.Header != "":
		return "the header " + w.Header
	case len(w.Fields) > 0:
		return "the event's " + strings.Join(w.Fields, " and ")
	}
	return ""
}

var webhookPartFields = []field[WebhookPart]{
	textField("header", "", func(w *WebhookPart) *string { return &w.Header }),
	{key: "fields", put: func(p *problems, w *WebhookPart, v pair) { w.Fields = p.texts(v) }},
}

var senderFields = []field[Sender]{
	textField("name", "", func(s *Sender) *string { return &s.Name }),
	textField("source", "", func(s *Sender) *string { return &s.Source }),
	wordField("retries", "", spellings(RetriesAutomatically, RetriesOnRequest),
		func(s *Sender) *SenderRetries { return &s.Retries }),
	truthField("coarse-time", "", func(s *Sender) *bool { return &s.HasCoarseTime }),
	{key: "headers", put: func(p *problems, s *Sender, v pair) { s.Headers = p.texts(v) }},
	{key: "calls", put: func(p *problems, s *Sender, v pair) { s.Calls = p.texts(v) }},
	{key: "per-attempt", put: func(p *problems, s *Sender, v pair) { s.PerAttempt = p.texts(v) }},
	{key: "id", put: func(p *problems, s *Sender, v pair) { readFields(p, v, &s.ID, webhookPartFields) }},
	{key: "time", put: func(p *problems, s *Sender, v pair) { readFields(p, v, &s.Time, webhookPartFields) }},
}

// A senderTable is the parsed form of senders.yaml.
type senderTable struct {
	all []Sender
	// callNames holds the unqualified names of all Calls, so that BrokerOfCall rejects most functions at once.
	callNames map[string]bool
	err       error
}

var senders = sync.OnceValue(func() *senderTable {
	t := &senderTable{callNames: map[string]bool{}}
	p := &problems{file: "senders.yaml"}
	for _, v := range p.mapping(p.parseDocument(sendersFile), "the file") {
		s := Sender{Broker: v.key}
		readFields(p, v, &s, senderFields)
		t.all = append(t.all, s)
		for _, call := range s.Calls {
			t.callNames[call[strings.LastIndexByte(call, '.')+1:]] = true
		}
	}
	t.err = p.err()
	return t
})

// Senders returns all senders, and any error in their file.
func Senders() ([]Sender, error) { return senders().all, senders().err }

// findSender returns the first sender that satisfies match, or the zero value.
func findSender(match func(Sender) bool) Sender {
	if i := slices.IndexFunc(senders().all, match); i >= 0 {
		return senders().all[i]
	}
	return Sender{}
}

// SenderOf returns the sender with the given broker name, or the zero value.
func SenderOf(broker string) Sender {
	return findSender(func(s Sender) bool { return s.Broker == broker })
}

// Or returns what may be assumed of a request that comes from s or from other.
func (s Sender) Or(other Sender) Sender {
	switch {
	case s.Broker == other.Broker:
		return s
	case s.Retries == other.Retries:
		return Sender{Retries: s.Retries}
	case s.Retries == RetriesOnRequest, other.Retries == RetriesOnRequest: // the handler cannot rely on a retry
		return Sender{Retries: RetriesOnRequest}
	}
	return Sender{}
}

// BrokerOfHeader returns the broker name of the sender whose requests have the named header, or "".
func BrokerOfHeader(name string) string {
	startsName := func(prefix string) bool { return strings.EqualFold(name[:min(len(prefix), len(name))], prefix) }
	return findSender(func(s Sender) bool { return slices.ContainsFunc(s.Headers, startsName) }).Broker
}

// BrokerOfCall returns the broker name of the sender that has fn among its calls, or "".
func BrokerOfCall(fn Symbol) string {
	if !senders().callNames[fn.Name] {
		return ""
	}
	fn.Package, _ = splitMajor(fn.Package)
	return findSender(func(s Sender) bool { return slices.Contains(s.Calls, fn.String()) }).Broker
}

// ChangesPerAttempt reports whether a sender makes the named header anew for each attempt.
func ChangesPerAttempt(header string) bool {
	isHeader := func(name string) bool { return strings.EqualFold(name, header) }
	changesHeader := func(s Sender) bool { return slices.ContainsFunc(s.PerAttempt, isHeader) }
	return slices.ContainsFunc(senders().all, changesHeader)
}
