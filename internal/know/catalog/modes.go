package catalog

import (
	"slices"
	"strings"
)

// A Mode refines the entry of a library function for calls with certain options.
// The first mode whose conditions hold applies. Zero fields change nothing.
type Mode struct {
	When []Condition
	// Kind and Confirm replace those of the entry. Confirm may be Undetermined.
	Kind    Kind
	Confirm string
	// Ack and OnError take the values of the Entry fields, or Undetermined.
	Ack, OnError string
	// Fallback restricts Ack, OnError and Early to consumers whose receiving call
	// leaves Ack undetermined.
	Fallback bool
	// Shared reports whether the mode is one of a client or router, whose handlers are not traced. It
	// applies to all handlers of the broker in the same program.
	Shared bool
	// Early reports whether messages are acknowledged before their handler finishes.
	Early bool
	// CommitsFirst reports whether an early commit completes before the handler starts.
	CommitsFirst bool
	// ReportHere places the finding for Early at this call instead of the receive.
	ReportHere bool
	// Covers is the set of messages that one acknowledgement settles. For a receive, CoversMessage
	// means that its batch has at most one.
	Covers Coverage
	// Lease reports whether a requeue only changes a deadline, so that the handler
	// may go on processing the message.
	Lease bool
	// SkipsPending reports whether a receive returns only new messages, and never one that
	// was delivered before and not acknowledged.
	SkipsPending bool
	// Buffers reports whether a publish returns while the message is only in memory.
	Buffers bool
	// Commits reports whether the call commits a transaction of the broker. The messages that were
	// sent in it reach no reader before.
	Commits bool
	// MayAbort reports whether the last argument of an acknowledgement turns it into a requeue if it is false.
	MayAbort bool
	// AwaitsCommit reports whether the [OffsetMarks] of a consumer stay in memory until one of the
	// [OffsetSenders] is called. For an acknowledgement, it means that it is part of the broker's transaction.
	AwaitsCommit bool
	// ErrorInRows reports whether the rows that a query returns report its error too.
	ErrorInRows bool
	// JobTx reports whether the call returns a transaction that the library commits when the
	// job ends, with or without an error.
	JobTx bool
	// Doubt is the reason why even a correct handler may lose messages, if any. For an ignored
	// function, it means that the call may acknowledge or send a message after all.
	Doubt Doubt
	// NoRetry describes the requests for a redelivery that have no effect.
	NoRetry NoRetry
}

// A Doubt keeps the acknowledgements of a consumer from being safe.
type Doubt string

// The doubts.
const (
	DoubtUnresolved Doubt = "unresolved" // the options may select a mode that loses messages
	DoubtUntraced   Doubt = "untraced"   // the same, unless the consumer's constructor is found
	DoubtVolatile   Doubt = "volatile"   // the subscription ends with the process
)

// A NoRetry describes a consumer that disregards requests for a redelivery.
type NoRetry struct {
	// Ignores lists the result constants without an effect.
	Ignores []string
	// Failed is what becomes of a message whose handler fails, if it is never handled again.
	Failed Fate
	// Cause and Remedy are clauses for a finding. Cause is "" in the zero value.
	Cause, Remedy string
}

// A Fate is the way in which a consumer loses a failed message.
type Fate string

// The fates.
const (
	FateRejected Fate = "rejected" // the broker discards it, unless it has a dead-letter exchange
	FateFiltered Fate = "filtered" // it comes again, and is taken for a duplicate
)

// Undetermined in Mode.Ack or Mode.OnError discards the default of the entry.
const Undetermined = "unknown"

// Coverage is the set of messages that an acknowledgement settles. The zero value
// means CoversEarlier for Kafka and CoversMessage otherwise.
type Coverage string

// The values of Coverage.
const (
	CoversMessage Coverage = "message" // only the given message
	CoversEarlier Coverage = "earlier" // the message and all before it
	CoversMarked  Coverage = "marked"  // everything up to the last marked message
	CoversPolled  Coverage = "polled"  // everything that the consumer has received, handled or not
)

// A Condition is a test of one option of a call.
type Condition struct {
	Test          OptionTest
	Option, Value string
}

// OptionTest is the operator of a Condition.
type OptionTest uint8

// The operators, with their syntax.
const (
	OptionSet    OptionTest = iota // Name: set to any value
	OptionAbsent                   // !Name: certainly not set
	OptionEquals                   // Name=value, with "|" between alternatives; an absent option is empty
)

func parseCondition(s string) Condition {
	if name, value, ok := strings.Cut(s, "="); ok {
		return Condition{OptionEquals, name, value}
	}
	if name, ok := strings.CutPrefix(s, "!"); ok {
		return Condition{Test: OptionAbsent, Option: name}
	}
	return Condition{Test: OptionSet, Option: s}
}

func (p *problems) conditions(v pair) []Condition {
	var out []Condition
	for _, text := range p.texts(v) {
		c := parseCondition(text)
		if c.Option == "" || strings.ContainsAny(c.Option, "! ") {
			p.add(v.line, "when: %q is not Name, !Name or Name=value", text)
		}
		out = append(out, c)
	}
	return out
}

var modeFields = []field[Mode]{
	{"when", "", listOf(textShape), func(p *problems, m *Mode, v pair) { m.When = p.conditions(v) }},
	wordField("kind", "", kinds, func(m *Mode) *Kind { return &m.Kind }),
	wordField("confirm", "", append(confirms(), Undetermined), func(m *Mode) *string { return &m.Confirm }),
	wordField("ack", "", append(acks(), Undetermined), func(m *Mode) *string { return &m.Ack }),
	wordField("on-error", "", append(onErrors(), Undetermined), func(m *Mode) *string { return &m.OnError }),
	truthField("fallback", "", func(m *Mode) *bool { return &m.Fallback }),
	truthField("shared", "", func(m *Mode) *bool { return &m.Shared }),
	truthField("early", "", func(m *Mode) *bool { return &m.Early }),
	truthField("commits-first", "", func(m *Mode) *bool { return &m.CommitsFirst }),
	truthField("report-here", "", func(m *Mode) *bool { return &m.ReportHere }),
	wordField("covers", "", []string{string(CoversMessage), string(CoversEarlier), string(CoversMarked), string(CoversPolled)}, func(m *Mode) *Coverage { return &m.Covers }),
	truthField("lease", "", func(m *Mode) *bool { return &m.Lease }),
	truthField("skips-pending", "", func(m *Mode) *bool { return &m.SkipsPending }),
	truthField("buffers", "", func(m *Mode) *bool { return &m.Buffers }),
	truthField("commits", "", func(m *Mode) *bool { return &m.Commits }),
	truthField("may-abort", "", func(m *Mode) *bool { return &m.MayAbort }),
	truthField("awaits-commit", "", func(m *Mode) *bool { return &m.AwaitsCommit }),
	truthField("error-in-rows", "", func(m *Mode) *bool { return &m.ErrorInRows }),
	truthField("job-tx", "", func(m *Mode) *bool { return &m.JobTx }),
	wordField("doubt", "", []string{string(DoubtUnresolved), string(DoubtUntraced), string(DoubtVolatile)}, func(m *Mode) *Doubt { return &m.Doubt }),
	{"ignores", "", listOf(textShape), func(p *problems, m *Mode, v pair) { m.NoRetry.Ignores = p.texts(v) }},
	wordField("failed", "", []string{string(FateRejected), string(FateFiltered)}, func(m *Mode) *Fate { return &m.NoRetry.Failed }),
	textField("cause", "", func(m *Mode) *string { return &m.NoRetry.Cause }),
	textField("remedy", "", func(m *Mode) *string { return &m.NoRetry.Remedy }),
}

// readModes attaches modes to the functions of lib.
func (p *problems) readModes(lib *library, section pair) {
	for _, group := range p.mapping(section.value, section.key) {
		var modes []Mode
		for _, item := range p.items(group) {
			var m Mode
			readFields(p, pair{key: "a mode", value: item.value}, &m, modeFields)
			modes = append(modes, m)
		}
		for _, e := range p.selected(lib, section, group) {
			e.Modes = slices.Concat(e.Modes, modes)
		}
	}
}

// readNames records which options of a function name a consumer at the broker.
func (p *problems) readNames(lib *library, section pair) {
	for _, group := range p.mapping(section.value, section.key) {
		for _, e := range p.selected(lib, section, group) {
			e.NamedBy = p.texts(group)
		}
	}
}

// selected returns the functions in the key of group, a space-separated list of names.
// A name without a type selects that method of every type.
func (p *problems) selected(lib *library, section, group pair) []*Entry {
	var out []*Entry
	for name := range strings.FieldsSeq(group.key) {
		before := len(out)
		for i := range lib.functions {
			if e := &lib.functions[i]; name == e.Symbol.Name || name == e.Symbol.Type+"."+e.Symbol.Name {
				out = append(out, e)
			}
		}
		if len(out) == before {
			p.add(group.line, "%s: %s is not among the functions above", section.key, name)
		}
	}
	return out
}

// A FinalError is an error variable or constructor that stops redelivery when a
// handler returns it, or a constant with which a handler settles its message.
type FinalError struct {
	Symbol Symbol
	// Kind is Ack if the library then forgets the message, and Nack if it keeps it
	// as failed. It is Requeue for a constant that asks for a redelivery.
	Kind   Kind
	Source string
}

func (p *problems) readFinalErrors(lib *library, section pair) {
	for _, v := range p.mapping(section.value, section.key) {
		kind := Kind(p.oneOf(v, string(Ack), string(Nack), string(Requeue)))
		for _, pkg := range lib.packages {
			lib.finalErrors = append(lib.finalErrors, FinalError{Symbol{Package: pkg, Name: v.key}, kind, p.source(v.line)})
		}
	}
}

// FinalErrors returns the errors of a package that stop redelivery.
func (c *Catalog) FinalErrors(pkg string) []FinalError {
	var out []FinalError
	listed, volumes := c.shelf.of(pkg)
	for _, v := range volumes {
		v.book() // reads v.lib
		for _, e := range v.lib.finalErrors {
			if e.Symbol.Package == listed {
				out = append(out, e)
			}
		}
	}
	return out
}
