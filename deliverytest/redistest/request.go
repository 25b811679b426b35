package redistest

import (
	"crypto/sha1"
	"encoding/hex"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file describes requests and their replies for the gate.

// A request is what the server runs at once: one command, or those of a transaction.
type request struct {
	commands []cmd
	// db is the database that is selected after them.
	db int
	// isTx reports whether the server has queued them, and isWatching whether their client watches any key.
	isTx, isWatching bool
}

func (r request) has(role role) bool {
	return slices.ContainsFunc(r.commands, func(c cmd) bool { return c.role == role })
}

// role returns that of r as a whole. A message is a step of its own only outside a transaction.
func (r request) role() role {
	switch {
	case !r.isTx:
		return r.commands[0].role
	case r.has(write), r.has(publish):
		return write
	case r.has(query):
		return query
	}
	return housekeeping
}

// keys returns those that r names, each once.
func (r request) keys() (keys []key) {
	isListed := map[key]bool{}
	for _, c := range r.commands {
		for _, k := range c.keys {
			if !isListed[k] {
				keys = append(keys, k)
				isListed[k] = true
			}
		}
	}
	return keys
}

func (r request) takes(k key) bool {
	return slices.ContainsFunc(r.commands, func(c cmd) bool { return c.takesKey() && c.keys[0] == k })
}

// operation returns r without its session and its lock. Its text has no values, since those may be secret.
func (r request) operation(n *naming) op.Operation {
	if r.role() == publish {
		words := r.commands[0].words
		return op.Publishing(op.Message{Topic: words[1], Body: []byte(words[2])}, op.NoRisk)
	}
	var texts, shapes []string
	for _, c := range r.commands {
		if c.role != housekeeping {
			texts = append(texts, c.describe(func(k key) string { return state.TextOf([]byte(k.name)) }))
			shapes = append(shapes, c.describe(n.keyPattern))
		}
	}
	o := op.Operation{Kind: op.Query, Name: op.Name{Verb: "EXEC"}}
	if r.isTx {
		texts = slices.Concat([]string{"MULTI"}, texts, []string{"EXEC"})
		shapes = append(slices.Compact(shapes), "EXEC")
	} else {
		o.Name.Verb = r.commands[0].plainVerb()
	}
	o.Text = state.Short(strings.Join(texts, "; "))
	o.Shape = strings.Join(shapes, "; ")
	if keys := r.keys(); len(keys) > 0 {
		o.Name.Target = n.keyPattern(keys[0])
	}
	if r.role() == write {
		o.Kind = op.Write
		o.Autocommits = true
		o.IsAtomic = true
	}
	return o
}

// plainVerb is the same for a script that comes by its checksum.
func (c cmd) plainVerb() string { return strings.Replace(c.verb, "EVALSHA", "EVAL", 1) }

// describe returns the verb of c, its script, its keys in the given form, and its condition.
func (c cmd) describe(form func(key) string) string {
	words := []string{c.plainVerb()}
	if c.isScript() && len(c.words) > 1 {
		words = append(words, c.script())
	}
	for _, k := range c.keys {
		words = append(words, form(k))
	}
	if c.verb == "SET" && c.takesKey() {
		words = append(words, "NX")
	}
	return strings.Join(slices.Compact(words), " ")
}

// script returns the name of a function, or the start of the checksum of a script.
func (c cmd) script() string {
	const digits = 7
	switch given := c.words[1]; {
	case strings.HasPrefix(c.verb, "FCALL"):
		return given
	case strings.HasPrefix(c.verb, "EVALSHA"):
		return strings.ToLower(given[:min(digits, len(given))])
	default:
		sum := sha1.Sum([]byte(given))
		return hex.EncodeToString(sum[:])[:digits]
	}
}

// response returns what the gate is told of a reply, given the number of keys that r has changed.
func (r request) response(reply value, changed int) op.Response {
	if reply.isFailure() {
		return op.Response{HasFailed: true, Remark: "Redis answers: " + state.Short(reply.text)}
	}
	response := op.Response{Rows: reply.count(), Digest: reply.digest(0)}
	switch r.role() {
	case publish:
		return op.Response{Outcome: op.Stored}
	case write:
		if isList := len(reply.items) > 0 && !r.isTx; isList { // a script may only return the work that it has found
			response.Rows = max(response.Rows, changed)
		} else {
			response.Rows = changed
		}
	}
	return response
}

// count returns the number of things that v reports. A null, an empty list, a zero and the time left of no key report none.
func (v value) count() (n int) {
	switch {
	case v.isNull():
	case v.kind == array, v.kind == set, v.kind == mapping:
		for _, item := range v.items {
			n += item.count()
		}
	case v.kind == integer && (v.text == "0" || strings.HasPrefix(v.text, "-")), v.kind == boolean && v.text == "f":
	default:
		n = 1
	}
	return n
}

// digest adds the texts of v to a checksum. It leaves out integers, such as the time that a key has left.
func (v value) digest(sum uint32) uint32 {
	if v.kind != integer {
		sum = crc32.Update(sum, crc32.IEEETable, []byte(v.text))
	}
	for _, item := range v.items {
		sum = item.digest(sum)
	}
	return sum
}
