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

// This file describes Redis requests and their replies for the test engine, which records them and
// decides where to inject faults.

// A request is a unit that Redis runs atomically: a single command, or all commands of a
// transaction.
type request struct {
	// commands holds the single command, or the commands between MULTI and EXEC.
	commands []cmd

	// db is the number of the database that is selected after the commands have run.
	db int

	// isTx is true for a transaction. The server has then already queued the commands, and waits
	// for EXEC.
	isTx bool

	// isWatching is true if the client is watching a key with WATCH.
	isWatching bool
}

// has reports whether any command of r has the given role, such as query or write.
func (r request) has(role role) bool { return r.count(role) > 0 }

// count returns the number of commands of r that have the given role.
func (r request) count(role role) (n int) {
	for _, c := range r.commands {
		if c.role == role {
			n++
		}
	}
	return n
}

// role reports whether r as a whole reads, writes, publishes, or touches no data. A transaction
// counts as a write if any of its commands writes or publishes. The test engine records a published
// message only for a PUBLISH outside a transaction, so the proxy records a transaction's messages
// along with its changed keys.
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

// keys returns the keys that the commands of r name, in order and without duplicates.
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

// replyTo returns the part of the server's reply to r that is for the command with the index i. For an
// aborted transaction, that is the whole reply.
func (r request) replyTo(i int, reply value) value {
	if r.isTx && i < len(reply.items) {
		return reply.items[i]
	}
	return reply
}

// takes reports whether r tries to take the key k as a lock, with SETNX or SET NX.
func (r request) takes(k key) bool {
	return slices.ContainsFunc(r.commands, func(c cmd) bool { return c.takesKey() && c.keys[0] == k })
}

// operation returns the description of r from which the test engine traces r and chooses faults. It
// leaves the fields Session, Lock and Unlocks unset. The text for the trace has verbs and keys but
// no values, because values may be secret.
func (r request) operation(n *naming) op.Operation {
	if r.role() == publish {
		words := r.commands[0].words
		return op.Publishing(op.Message{Topic: words[1], Body: []byte(words[2])}, op.NoRisk)
	}
	var texts, shapes []string
	for _, c := range r.commands {
		if c.role.usesData() {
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

// plainVerb returns the verb of c with EVAL in place of EVALSHA, so that the call of a Lua script
// has the same name in scenarios and traces whether or not the server had the script cached.
func (c cmd) plainVerb() string { return strings.Replace(c.verb, "EVALSHA", "EVAL", 1) }

// describe returns a short text for c without its values, such as "SET lock:1 NX". The text has the
// verb, the name of any Lua script, each key as formatted by form, and NX for a conditional SET.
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

// script returns a short name for the Lua script that c runs: the function's name for FCALL, and
// otherwise the first seven digits of the script's SHA-1 checksum.
func (c cmd) script() string {
	const digits = 7
	if strings.HasPrefix(c.verb, "FCALL") {
		return c.words[1]
	}
	sum := c.checksum()
	return sum[:min(digits, len(sum))]
}

// checksum returns the SHA-1 checksum of the script that c runs with EVAL or EVALSHA. It returns ""
// for any other command.
func (c cmd) checksum() string {
	switch {
	case len(c.words) < 2, !strings.HasPrefix(c.verb, "EVAL"):
		return ""
	case strings.HasPrefix(c.verb, "EVALSHA"):
		return strings.ToLower(c.words[1])
	}
	sum := sha1.Sum([]byte(c.words[1]))
	return hex.EncodeToString(sum[:])
}

// response summarizes the server's reply to r for the test engine: whether r has failed, and how
// much r has found or changed. changed is the number of keys that r has changed.
func (r request) response(reply value, changed int) op.Response {
	if reply.isFailure() {
		return op.Response{HasFailed: true, Remark: "Redis responds: " + state.Short(reply.text)}
	}
	response := op.Response{Rows: reply.count(), Digest: reply.digest(0)}
	switch r.role() {
	case publish:
		return op.Response{Outcome: op.Stored}
	case write:
		// A write's row count is normally the number of changed keys. But the elements of a list
		// reply count too, because a Lua script that polls for jobs may return the jobs without
		// changing any key.
		if isList := len(reply.items) > 0 && !r.isTx; isList {
			response.Rows = max(response.Rows, changed)
		} else {
			response.Rows = changed
		}
	}
	return response
}

// count returns the number of results in the reply v, like the number of rows of a query. It adds
// up the elements of nested lists. A null, an empty list, false, zero and a negative number, such
// as the TTL of a missing key, count as no result.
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

// digest adds the contents of the reply v to the CRC-32 checksum sum, and returns the result. The
// checksum shows whether a repeated read has found different data. It leaves out integers, because
// an integer such as a key's time to live changes although the data does not.
func (v value) digest(sum uint32) uint32 {
	if v.kind != integer {
		sum = crc32.Update(sum, crc32.IEEETable, []byte(v.text))
	}
	for _, item := range v.items {
		sum = item.digest(sum)
	}
	return sum
}
