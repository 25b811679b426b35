package catalog

import (
	"cmp"
	_ "embed"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// This file reads commands.yaml, which describes the commands of Redis.

//go:embed commands.yaml
var commandsFile []byte

// A Command describes a Redis command or option. The zero value has no relevant effect.
type Command struct {
	// Kind is the kind of a call that sends the command, or "".
	Kind Kind
	// Op is how the command changes a record, or "".
	Op Op
	// Layout says what its operands are, or is "".
	Layout Layout
	// Expires reports whether it lets a key expire.
	Expires bool
	// Contents reports whether it returns what a key holds.
	Contents bool
	// Opaque reports whether it changes a record in a way that no Op describes.
	Opaque bool
	// Compares reports whether it stores a value only if the stored one passes a comparison.
	Compares bool
	// HasOptions reports whether an operand may be an option, such as NX, rather than data.
	HasOptions bool
	// Uncertain reports whether a publish may store nothing, or a failed message never come again.
	Uncertain bool
	// SetRead says how it reads a sorted set, or is "".
	SetRead SetRead
}

// A SetRead is a way to get the next members of a sorted set.
type SetRead string

// The ways to read a sorted set.
const (
	PopsMember   SetRead = "pop"
	ListsByScore SetRead = "scores"
)

// A Layout says what follows the key of a command.
type Layout string

// The layouts, which commands.yaml explains.
const (
	OneValue   Layout = "value"
	FieldPairs Layout = "fields"
	SetMembers Layout = "members"
	KeyPairs   Layout = "keys"
)

var commands = sync.OnceValue(func() map[string]Command {
	p, all := &problems{file: "commands.yaml"}, map[string]Command{}
	for _, group := range p.mapping(p.parseDocument(commandsFile), "the file") {
		for _, name := range p.texts(group) {
			c := all[name]
			switch {
			case group.key == "expiry":
				c.Expires = true
			case group.key == "contents":
				c.Contents = true
			case group.key == "opaque":
				c.Opaque = true
			case group.key == "compares":
				c.Compares = true
			case group.key == "uncertain":
				c.Uncertain = true
			case group.key == "options":
				c.HasOptions = true
			case slices.Contains([]Layout{OneValue, FieldPairs, SetMembers, KeyPairs}, Layout(group.key)):
				c.Layout = Layout(group.key)
			case SetRead(group.key) == PopsMember, SetRead(group.key) == ListsByScore:
				c.SetRead = SetRead(group.key)
			case slices.Contains(kinds, group.key):
				c.Kind = Kind(group.key)
			default:
				c.Op = Op(group.key)
			}
			all[name] = c
		}
	}
	return all
})

// CommandNamed returns the description of a command, or of the client method that is named after it.
func CommandNamed(name string) Command {
	return commands()[strings.ToUpper(strings.ReplaceAll(strings.TrimSuffix(name, "Ctx"), ".", ""))]
}

// ReturnsStoredData reports whether a call that the rules otherwise ignore returns what a
// store holds under a key, rather than a value that is computed from its arguments.
func (e *Entry) ReturnsStoredData() bool {
	return e.Kind == Ignore && e.Broker == RedisBroker && CommandNamed(e.Symbol.Name).Contents
}

// IsIfAbsentOption reports whether an option makes SET claim its key.
func IsIfAbsentOption(word string) bool { return strings.EqualFold(word, "NX") }

// IsNoAckOption reports whether an option makes XREADGROUP acknowledge what it returns.
func IsNoAckOption(word string) bool { return strings.EqualFold(word, "NOACK") }

// IsIncrementOption reports whether an option makes ZADD or BITFIELD add to the stored value.
func IsIncrementOption(word string) bool { return oneOf(strings.ToUpper(word), "INCR", "INCRBY") }

// A ScriptCall is a command in a Lua script.
type ScriptCall struct {
	Name string
	// Key is the index of its key in KEYS, from 1, or 0 if that is not known.
	Key int
	// Options holds the string literals that follow the key, if the command has options.
	Options []string
}

var (
	scriptCall   = regexp.MustCompile(`redis\.p?call\(`)
	scriptKey    = regexp.MustCompile(`^\s*KEYS\[(\d+)\]`)
	scriptAlias  = regexp.MustCompile(`local\s+(\w+)\s*=\s*(KEYS\[\d+\])`)
	scriptOption = regexp.MustCompile(`['"](\w+)['"]`)
)

// ScriptCommands returns the commands that a Lua script calls.
func ScriptCommands(script string) (calls []ScriptCall) {
	aliases := map[string]string{}
	for _, m := range scriptAlias.FindAllStringSubmatch(script, -1) {
		aliases[m[1]] = m[2]
	}
	for _, text := range scriptCall.Split(script, -1)[1:] {
		name, operands, _ := strings.Cut(text, ",")
		key, rest, _ := strings.Cut(operands, ",")
		key, _, _ = strings.Cut(key, ")")
		call := ScriptCall{Name: strings.Trim(name, "'\" \t\r\n")}
		if m := scriptKey.FindStringSubmatch(cmp.Or(aliases[strings.TrimSpace(key)], key)); m != nil {
			call.Key, _ = strconv.Atoi(m[1])
		}
		if CommandNamed(call.Name).HasOptions {
			for _, m := range scriptOption.FindAllStringSubmatch(rest, -1) {
				call.Options = append(call.Options, m[1])
			}
		}
		calls = append(calls, call)
	}
	return calls
}
