package catalog

import (
	"slices"
	"strings"
)

// A Client describes how a kind of producer confirms and partitions messages. It is
// an item of the clients section of a library file.
type Client struct {
	// Name is shared by the items that describe the same run-time values. The
	// default is the name of the library.
	Name string
	// Publishes lists the functions that the item applies to.
	Publishes []string
	// Create lists the constructors, and the types whose literals are clients.
	Create []string
	// Abstract reports whether the publishes go through a client of another library.
	Abstract bool
	// Traits give the meaning of the constructors' options.
	Traits []TraitRule

	// Enable, Results and Flush list methods and options of the client: those that
	// turn confirmations on, deliver them, and send the buffered messages.
	Enable, Results, Flush []string
	// Future reports whether the first result of a publish holds its outcome.
	Future bool
	// Callback is the argument, a function or channel, that receives the outcome.
	// QoS is the argument that turns confirmation off if it is 0. Each may be NoArg.
	Callback, QoS int
	// Failures lists the fields of the first result that show which messages of a
	// batch were rejected.
	Failures []string
	// Status is the field of the first result that shows whether the broker has stored the
	// message durably. A message is lost only if the broker then fails too.
	Status string
	// TimedWait is the method of a future that returns false, and sets no error, on a timeout.
	TimedWait string

	// Key lists the fields of a message that order it. KeyArg is the argument that
	// does, or NoArg.
	Key    []string
	KeyArg int
	// GeneratesKey reports whether the library gives each message a new key.
	GeneratesKey bool
	// Batch is the field of the payload that holds the messages, if any.
	Batch string
	// Partition is the field that overrides the key unless it equals the library's
	// constant AnyPartition.
	Partition, AnyPartition string
	// Reply is the field that makes a message a request, which its reply confirms.
	Reply string
	// OrderedSuffix, if set, ends the name of every topic that can be ordered.
	OrderedSuffix string

	Source string
}

// A Trait is a property that a client gets from its options.
type Trait string

// The traits.
const (
	NoAcks            Trait = "no-acks"            // the broker does not answer a publish
	NoConfirms        Trait = "no-confirms"        // publisher confirms are off
	DiscardsResults   Trait = "discards-results"   // delivery errors are not passed to the program
	Asynchronous      Trait = "async"              // a publish returns before it is sent
	IgnoresKey        Trait = "ignores-key"        // the partition does not depend on the key
	OmitsKey          Trait = "omits-key"          // messages are sent without a key
	CustomPartitioner Trait = "custom-partitioner" // the program chooses the partition
	Volatile          Trait = "volatile"           // the broker neither stores nor confirms a message
)

// A TraitRule gives a client a trait if all of its conditions hold.
type TraitRule struct {
	Trait Trait
	// In restricts the rule to one element of Client.Create.
	In string
	// When is not empty, and its first option is the one to report. A value may list
	// alternatives, separated by "|".
	When []Condition
	// Fix is a Go expression for that option that removes the trait, or "". The
	// library's package is written as pkg.
	Fix string
}

func clientList(key string, at func(*Client) *[]string) field[Client] {
	return field[Client]{key: key, put: func(p *problems, c *Client, v pair) { *at(c) = p.texts(v) }}
}

var clientFields = []field[Client]{
	textField("name", "", func(c *Client) *string { return &c.Name }),
	clientList("publishes", func(c *Client) *[]string { return &c.Publishes }),
	clientList("create", func(c *Client) *[]string { return &c.Create }),
	clientList("enable", func(c *Client) *[]string { return &c.Enable }),
	clientList("results", func(c *Client) *[]string { return &c.Results }),
	clientList("flush", func(c *Client) *[]string { return &c.Flush }),
	truthField("abstract", "", func(c *Client) *bool { return &c.Abstract }),
	truthField("future", "", func(c *Client) *bool { return &c.Future }),
	indexField("callback", "", func(c *Client) *int { return &c.Callback }),
	indexField("qos", "", func(c *Client) *int { return &c.QoS }),
	clientList("failures", func(c *Client) *[]string { return &c.Failures }),
	textField("status", "", func(c *Client) *string { return &c.Status }),
	textField("timed-wait", "", func(c *Client) *string { return &c.TimedWait }),
	clientList("key", func(c *Client) *[]string { return &c.Key }),
	indexField("key-arg", "", func(c *Client) *int { return &c.KeyArg }),
	truthField("generates-key", "", func(c *Client) *bool { return &c.GeneratesKey }),
	textField("batch", "", func(c *Client) *string { return &c.Batch }),
	textField("partition", "", func(c *Client) *string { return &c.Partition }),
	textField("any-partition", "", func(c *Client) *string { return &c.AnyPartition }),
	textField("reply", "", func(c *Client) *string { return &c.Reply }),
	textField("ordered-suffix", "", func(c *Client) *string { return &c.OrderedSuffix }),
	{key: "traits", put: func(p *problems, c *Client, v pair) {
		for _, item := range p.items(v) {
			var r TraitRule
			if readFields(p, pair{key: "a trait", value: item.value}, &r, traitFields()); r.Trait == "" || len(r.When) == 0 {
				p.add(item.line, "a trait needs trait and when")
			}
			c.Traits = append(c.Traits, r)
		}
	}},
}

func traitFields() []field[TraitRule] {
	traits := []string{
		string(NoAcks), string(NoConfirms), string(DiscardsResults), string(Asynchronous),
		string(IgnoresKey), string(OmitsKey), string(CustomPartitioner), string(Volatile),
	}
	return []field[TraitRule]{
		wordField("trait", "", traits, func(r *TraitRule) *Trait { return &r.Trait }),
		textField("in", "", func(r *TraitRule) *string { return &r.In }),
		textField("fix", "", func(r *TraitRule) *string { return &r.Fix }),
		{key: "when", put: func(p *problems, r *TraitRule, v pair) { r.When = p.conditions(v) }},
	}
}

// readClients reads the clients of lib and attaches them to its publishes.
func (p *problems) readClients(lib *library, section pair) {
	for _, item := range p.items(section) {
		c := &Client{Name: lib.library, Callback: NoArg, QoS: NoArg, KeyArg: NoArg, Source: p.source(item.line)}
		readFields(p, pair{key: "a client", value: item.value}, c, clientFields)
		lib.clients = append(lib.clients, c)
		for _, e := range p.selected(lib, section, pair{key: strings.Join(c.Publishes, " "), line: item.line}) {
			e.Client = c
		}
	}
}

// HasKey reports whether the publishes of c take or generate an ordering key.
func (c *Client) HasKey() bool { return len(c.Key) > 0 || c.KeyArg != NoArg || c.GeneratesKey }

// Controls reports whether name is a method that enables, reads or flushes confirmations.
func (c *Client) Controls(name string) bool {
	return slices.Contains(c.Enable, name) || slices.Contains(c.Results, name) || slices.Contains(c.Flush, name)
}

// Allows reports whether value is among the alternatives of an OptionEquals condition.
func (c Condition) Allows(value string) bool {
	return slices.Contains(strings.Split(c.Value, "|"), value)
}

// Clients returns the clients of the library that contains a package.
func (c *Catalog) Clients(pkg string) []*Client {
	var out []*Client
	_, volumes := c.shelf.of(pkg)
	for _, v := range volumes {
		v.book() // reads v.lib
		out = append(out, v.lib.clients...)
	}
	return out
}

// PublishMethod returns the entry of a method in pkg that has the given name and a
// Client, or nil.
func (c *Catalog) PublishMethod(pkg, name string) *Entry {
	for e := range c.shelf.entries(pkg) {
		if e.Client != nil && e.Symbol.Name == name {
			return e
		}
	}
	return nil
}
