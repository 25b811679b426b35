package redistest

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file reads the values of keys, and converts them to rows of the final state.

// A reader describes the Redis command that reads the whole value of a key of one type.
type reader struct {
	// typeName is the type as the TYPE command reports it, such as "hash". The empty name matches
	// any type.
	typeName string

	// verb is the name of the command, such as "HGETALL". The key is the command's first argument.
	verb string

	// more holds the command's arguments after the key.
	more []string
}

// readers lists, for each Redis type, the command that reads the whole value of a key. The last
// element, DUMP, covers all other types, such as the types of modules.
var readers = []reader{
	{"string", "GET", nil}, {"hash", "HGETALL", nil}, {"set", "SMEMBERS", nil}, {"list", "LRANGE", []string{"0", "-1"}},
	{"zset", "ZRANGE", []string{"0", "-1", "WITHSCORES"}}, {"stream", "XRANGE", []string{"-", "+"}}, {"", "DUMP", nil},
}

// reading returns the commands that read the value, the time to live and the type of each key.
// [contentsOf] decodes their replies.
//
// The commands belong in a transaction, during which no key expires. Redis 6.0 may let a key expire
// even in a transaction, so TYPE comes last: a key that still exists then has existed for all
// earlier reads.
//
// The type of a key is not known in advance, so the commands of all [readers] are sent, and the
// commands for the wrong types fail. A Lua script could choose the right command. But older
// servers, such as Redis 7.0, read the clock again when a script starts, so a key could expire
// before the script reads it.
func reading(keys []key) (commands [][]string) {
	for _, k := range keys {
		commands = append(commands, selecting(k.db))
		for _, r := range readers {
			commands = append(commands, append([]string{r.verb, k.name}, r.more...))
		}
		commands = append(commands, []string{"PTTL", k.name}, []string{"TYPE", k.name})
	}
	return commands
}

// A content is the value and the expiry of a Redis key.
type content struct {
	// row is the key's row in the final state, as a JSON object. It is "" if the key does not
	// exist.
	row string

	// deadline is the earliest time at which the key may expire. It is zero for a key without an
	// expiry.
	deadline time.Time
}

// contentsOf decodes the replies to the commands of [reading] into the value and the expiry of each
// key. sent is a time before the commands were sent, from which the keys' deadlines are computed.
func contentsOf(keys []key, replies []value, sent time.Time) (map[key]content, error) {
	contents := map[key]content{}
	for _, k := range keys {
		selected := replies[0]
		tried := replies[1:]
		rest := replies[1+len(readers):]
		left := rest[0].text
		typeName := rest[1].text
		replies = rest[2:]
		data := tried[slices.IndexFunc(readers, func(r reader) bool { return r.typeName == typeName || r.typeName == "" })]
		for _, needed := range []value{selected, data} {
			if needed.isFailure() {
				return nil, fmt.Errorf("reading keys: %s", needed.text)
			}
		}
		var c content
		if typeName != "none" {
			row := map[string]any{"key": state.TextOf([]byte(k.name)), "value": jsonOf(typeName, data)}
			if ms, _ := strconv.ParseInt(left, 10, 64); ms >= 0 {
				row[state.ExpiresField] = true
				c.deadline = sent.Add(time.Duration(min(ms, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond)
			}
			c.row = encode(row)
		}
		contents[k] = c
	}
	return contents, nil
}

// encode returns row as JSON. Encoding cannot fail, because a row holds only strings, booleans,
// finite numbers, and lists and maps of such values.
func encode(row map[string]any) string {
	encoded, err := json.Marshal(row)
	if err != nil {
		panic(err)
	}
	return string(encoded)
}

// jsonOf converts data, the reply to the command that reads a key of the Redis type typeName, such
// as HGETALL for "hash", to a value that can be encoded as JSON.
func jsonOf(typeName string, data value) any {
	switch texts := data.texts(); typeName {
	case "string":
		return scalarOf(withoutCachedCount(data.text))
	case "hash":
		return objectOf(texts, scalarOf)
	case "zset":
		return objectOf(flatten(data), scoreOf)
	case "set":
		slices.Sort(texts)
		return listOf(texts)
	case "list":
		return listOf(texts)
	case "stream":
		entries := []any{}
		for _, idAndFields := range data.items {
			entries = append(entries, objectOf(idAndFields.items[1].texts(), scalarOf))
		}
		return entries
	default: // A module's type has been read with DUMP.
		return state.TextOf([]byte(data.text))
	}
}

// flatten returns the members and scores of a sorted set as one list: member, score, member, score.
// RESP2 sends them in that form, but RESP3 sends a list of pairs.
func flatten(data value) (texts []string) {
	for _, item := range data.items {
		if item.kind == array {
			texts = append(texts, item.texts()...)
		} else {
			texts = append(texts, item.text)
		}
	}
	return texts
}

// listOf converts Redis strings to a list of JSON values, in which a text such as "12" is a number.
func listOf(texts []string) (list []any) {
	for _, text := range texts {
		list = append(list, scalarOf(text))
	}
	return list
}

// objectOf converts a list of alternating names and values to a map, and applies convert to each
// value.
func objectOf(pairs []string, convert func(string) any) map[string]any {
	object := map[string]any{}
	for i := 0; i+1 < len(pairs); i += 2 {
		object[state.TextOf([]byte(pairs[i]))] = convert(pairs[i+1])
	}
	return object
}

// number matches a decimal number that is also a valid JSON number, such as 12 or -0.5 but not 007.
var number = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,18})(?:\.\d+)?$`)

// scalarOf converts a Redis string to a JSON value. A text such as "12" becomes a number, so that a
// report can say that a counter is too high or too low. Any other text stays a string.
func scalarOf(text string) any {
	if number.MatchString(text) {
		return json.Number(text)
	}
	return state.TextOf([]byte(text))
}

// scoreOf converts the score of a sorted set's member to a number, because versions of Redis print
// the same score with different numbers of digits. An infinite score stays a string.
func scoreOf(text string) any {
	if score, err := strconv.ParseFloat(text, 64); err == nil && !math.IsInf(score, 0) {
		return score
	}
	return text
}

// withoutCachedCount returns the raw value of a HyperLogLog with its cached cardinality set to
// zero, because even the read command PFCOUNT changes that field. Any other string is returned
// unchanged.
func withoutCachedCount(raw string) string {
	const from, to = 8, 16
	if len(raw) < to || !strings.HasPrefix(raw, "HYLL") || raw[5:from] != "\x00\x00\x00" {
		return raw
	}
	return raw[:from] + strings.Repeat("\x00", to-from) + raw[to:]
}
