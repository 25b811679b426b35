// Package directive reads the comments that declare what a function, a method of an
// interface or a field of func type means: //deliverylint:publish.
package directive

import (
	"fmt"
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// Prefix opens the comments of deliverylint.
const Prefix = "deliverylint:"

// The verbs that declare something.
const (
	Publish = "publish" // what it is given goes to a broker
	Outbox  = "outbox"  // stores an event that a relay publishes
	Write   = "write"   // changes stored state
	Tx      = "tx"      // runs the function that it is given in a transaction
	Handler = "handler" // takes deliveries
	Dedupe  = "dedupe"  // tells or notes which deliveries were handled
	Notify  = "notify"  // what it tells may be lost
	// Mixed: it stores and publishes, in an order that a caller doesn't know.
	Mixed = "mixed"
	// Handling: what handles deliveries calls it, in a package that this one can't see.
	Handling = "handling"
	// Read: hands back what is stored.
	Read = "read"
	// Polled: what it stores is found by a poller, which makes up for a lost publish.
	Polled = "polled"
	// Wired gives a function of a generated outbox its [Role].
	Wired = "wired"
	// SQL gives the statements that a call amounts to.
	SQL = "sql"
	// Periodic marks a function that a scheduler runs again and again.
	Periodic = "periodic"
	// NoHandler marks a function that only appears to receive deliveries.
	NoHandler = "no-handler"
	// Idempotent marks a function whose second run for a message changes nothing.
	Idempotent = "idempotent"
)

// Verbs are all verbs that declare something.
func Verbs() []string {
	return []string{Publish, Outbox, Write, Tx, Mixed, Handler, Handling, Read, Dedupe, Notify, Polled, Wired, SQL, Periodic, NoHandler, Idempotent}
}

// Directive is one declaration. What is not given is empty, Handle Receiver.
type Directive struct {
	Verb string
	Role Role
	// Handle is the argument that is, or carries, the transaction.
	Handle int
	// Autocommit: the write is durable on return, whatever transaction is open.
	Autocommit bool
	// Atomic reports whether a dedupe function runs its callback in the transaction of its claim.
	Atomic bool
	// Broker, Ack and OnError are those of a handler.
	Broker, Ack, OnError string
	// Message are the arguments that carry the delivery or are made of it, Stored those
	// that were read from a store.
	Message, Stored []int
	// Cache: what is written is kept in a cache.
	Cache bool
	// Alone: nothing else calls it. Guarded: a caller asks what is stored, or dedupes. Ordered: no
	// older message comes after what it has stored.
	Alone, Guarded, Ordered bool
	// Tables is what is written or read, or those that a poller reads.
	Tables []string
	// Op is what a write does to the row: update where it is not given. Set are the
	// columns that get a value, Add those that are added to, Where those that the row
	// is found by; Entity is the argument that is stored as a whole.
	Op     string
	Set    []Column
	Add    []string
	Where  []Column
	Entity []int
	// Statement is the text of an [SQL] directive.
	Statement string
	// Reason is the prose after the properties. A generated comment has none.
	Reason string
}

// Receiver says that a call goes through what its receiver holds.
const Receiver = -1

// Parse reads a comment; ok is false if it declares nothing. flaw says what is wrong
// with one that is meant to. Words with = are properties; what follows them is prose.
func Parse(comment string) (d Directive, flaw string, ok bool) {
	rest, found := strings.CutPrefix(comment, "//"+Prefix)
	words := strings.Fields(rest)
	if !found || len(words) == 0 || !strings.HasPrefix(rest, words[0]) || !slices.Contains(Verbs(), words[0]) {
		return Directive{}, "", false
	}
	if words[0] == Wired {
		d, flaw = parseWired(words[1:])
		return d, flaw, true
	}
	d = Directive{Verb: words[0], Handle: Receiver}
	for i, word := range words[1:] {
		key, value, is := strings.Cut(word, "=")
		if !is {
			d.Reason = strings.Join(words[1+i:], " ")
			break
		}
		if flaw := d.SetProperty(key, value); flaw != "" {
			return Directive{}, flaw, true
		}
	}
	if d.Verb == SQL {
		d.Statement, d.Reason = d.Reason, ""
	}
	return d, d.Flaw(), true
}

// Flaw says what d lacks once all its properties are set, or returns "".
func (d Directive) Flaw() string {
	switch {
	case d.Verb == SQL:
		return d.statementFlaw()
	case d.Verb == Idempotent && d.Reason == "":
		return "gives no reason"
	}
	return ""
}

// DescribesInvocation reports whether d says how a function is run, rather than what a call does.
func (d Directive) DescribesInvocation() bool {
	return slices.Contains([]string{Handler, Handling, Polled, Periodic, NoHandler, Idempotent}, d.Verb)
}

// IsHandwritten reports whether the declare command cannot have generated d.
func (d Directive) IsHandwritten() bool {
	return d.Reason != "" || slices.Contains([]string{Dedupe, SQL, Periodic, NoHandler}, d.Verb)
}

// SetProperty sets a property and returns what is wrong with it.
func (d *Directive) SetProperty(key, value string) (flaw string) {
	known := Properties(d.Verb)
	if !slices.Contains(known, key) {
		if len(known) == 0 {
			return fmt.Sprintf("has a property %s, but takes none", key)
		}
		return fmt.Sprintf("has a property %s (known: %s)", key, strings.Join(known, ", "))
	}
	var words []string // the allowed values, or nil for any
	switch key {
	case "handle":
		n, err := strconv.Atoi(value)
		if err != nil || n < 0 || n > 31 {
			return fmt.Sprintf("has handle=%s: the number of an argument is wanted, from 0", value)
		}
		d.Handle = n
	case "autocommit":
		words, d.Autocommit = []string{"true"}, true
	case "atomic":
		words, d.Atomic = []string{"true"}, true
	case "cache":
		words, d.Cache = []string{"true"}, true
	case "alone":
		words, d.Alone = []string{"true"}, true
	case "guarded":
		words, d.Guarded = []string{"true"}, true
	case "ordered":
		words, d.Ordered = []string{"true"}, true
	case "message":
		return numbers(key, value, &d.Message)
	case "stored":
		return numbers(key, value, &d.Stored)
	case "entity":
		return numbers(key, value, &d.Entity)
	case "set":
		return columns(key, value, &d.Set)
	case "where":
		return columns(key, value, &d.Where)
	case "add":
		d.Add = strings.Split(value, ",")
	case "op":
		words, d.Op = ops(), value
	case "table":
		d.Tables = strings.Split(value, ",")
	case "broker":
		d.Broker = value
	case "ack":
		words, d.Ack = acks(), value
	case "on-error":
		words, d.OnError = onErrors(), value
	}
	if words != nil && !slices.Contains(words, value) {
		return fmt.Sprintf("has %s=%s (known: %s)", key, value, strings.Join(words, ", "))
	}
	return ""
}

// numbers reads a list of arguments.
func numbers(key, value string, into *[]int) (flaw string) {
	for _, s := range strings.Split(value, ",") {
		n, err := strconv.Atoi(s)
		if err != nil || n < 0 || n > 31 {
			return fmt.Sprintf("has %s=%s: the numbers of arguments are wanted, from 0", key, value)
		}
		*into = append(*into, n)
	}
	return ""
}

// Properties returns the keys that a verb takes.
func Properties(verb string) []string {
	switch verb {
	case Outbox:
		return []string{"handle"}
	case SQL:
		return []string{"handle", "autocommit"}
	case Write:
		return []string{"handle", "autocommit", "table", "op", "set", "add", "where", "entity", "cache"}
	case Read:
		return []string{"handle", "table", "where"}
	case Handler:
		return []string{"broker", "ack", "on-error", "message"}
	case Handling:
		return []string{"broker", "ack", "on-error", "message", "stored", "alone", "guarded", "ordered"}
	case Dedupe:
		return []string{"atomic"}
	case Polled:
		return []string{"table"}
	}
	return nil
}

// The ways to write.
const (
	Insert = "insert"
	Ignore = "ignore" // a row that is there stays
	Upsert = "upsert"
	Update = "update"
	Delete = "delete"
	Save   = "save" // the whole row
)

func ops() []string { return []string{Insert, Ignore, Upsert, Update, Delete, Save} }

func acks() []string {
	return []string{"return", "explicit", "offset", "auto", "response", "none"}
}

func onErrors() []string { return []string{"redeliver", "drop", "skip"} }

// String is the comment without its prose.
func (d Directive) String() string {
	text := strings.TrimSpace("//" + Prefix + d.Verb + " " + string(d.Role))
	add := func(isSet bool, key, value string) {
		if isSet {
			text += " " + key + "=" + value
		}
	}
	list := func(key string, items []string) { add(len(items) > 0, key, strings.Join(items, ",")) }
	add(d.Handle != Receiver, "handle", strconv.Itoa(d.Handle))
	add(d.Autocommit, "autocommit", "true")
	add(d.Broker != "", "broker", d.Broker)
	add(d.Ack != "", "ack", d.Ack)
	add(d.OnError != "", "on-error", d.OnError)
	list("message", slicex.Map(d.Message, strconv.Itoa))
	list("stored", slicex.Map(d.Stored, strconv.Itoa))
	list("table", d.Tables)
	add(d.Op != "", "op", d.Op)
	list("set", slicex.Map(d.Set, Column.String))
	list("add", d.Add)
	list("where", slicex.Map(d.Where, Column.String))
	list("entity", slicex.Map(d.Entity, strconv.Itoa))
	add(d.Atomic, "atomic", "true")
	add(d.Cache, "cache", "true")
	add(d.Alone, "alone", "true")
	add(d.Guarded, "guarded", "true")
	add(d.Ordered, "ordered", "true")
	return strings.TrimSpace(text + " " + d.Statement)
}

// Detailed: the comment says what is written or read.
func (d Directive) Detailed() bool {
	hasDetails := len(d.Tables) > 0 || d.Op != "" || len(d.Set)+len(d.Add)+len(d.Where)+len(d.Entity) > 0
	return d.Verb == Read || d.Verb == Write && hasDetails
}

// Table is the one that is written or read, "" where it is not told.
func (d Directive) Table() string {
	if len(d.Tables) == 0 {
		return ""
	}
	return d.Tables[0]
}

// ParseGroup returns the well-formed directives in doc. Package finding
// reports the malformed ones.
func ParseGroup(doc *ast.CommentGroup) []Directive {
	if doc == nil {
		return nil
	}
	var out []Directive
	for _, c := range doc.List {
		if d, flaw, ok := Parse(c.Text); ok && flaw == "" {
			out = append(out, d)
		}
	}
	return out
}
