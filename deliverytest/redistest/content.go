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

// This file reads what keys hold, and turns that into rows.

// A reader is the command for the data of one type. The key goes between its verb and its other arguments.
type reader struct {
	typeName, verb string
	more           []string
}

// readers ends with the one for any other type.
var readers = []reader{
	{"string", "GET", nil}, {"hash", "HGETALL", nil}, {"set", "SMEMBERS", nil}, {"list", "LRANGE", []string{"0", "-1"}},
	{"zset", "ZRANGE", []string{"0", "-1", "WITHSCORES"}}, {"stream", "XRANGE", []string{"-", "+"}}, {"", "DUMP", nil},
}

// reading returns the commands whose replies [contentsOf] takes. They belong in a transaction, in which no key expires.
// Redis 6.0 may let one expire even there, so TYPE comes last: a key that still exists then has existed for all earlier reads.
//
// The type of a key is not known yet, so all readers are sent, and those for other types fail. A script could choose the
// right one. But older servers, such as Redis 7.0, read the clock again when a script starts, so a key could expire before it is read.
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

// A content is what a key holds.
type content struct {
	// row is "" if there is no such key.
	row string
	// deadline is zero for a key that stays. Any other does not expire before it.
	deadline time.Time
}

// contentsOf decodes the replies to [reading], which was sent after the given time.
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

// encode returns the JSON of a row, which has only texts, finite numbers and collections of those.
func encode(row map[string]any) string {
	encoded, err := json.Marshal(row)
	if err != nil {
		panic(err)
	}
	return string(encoded)
}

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
	default: // the type of a module
		return state.TextOf([]byte(data.text))
	}
}

// flatten returns the members and scores of a sorted set in turn. RESP3 has them in pairs.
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

func listOf(texts []string) (list []any) {
	for _, text := range texts {
		list = append(list, scalarOf(text))
	}
	return list
}

func objectOf(pairs []string, convert func(string) any) map[string]any {
	object := map[string]any{}
	for i := 0; i+1 < len(pairs); i += 2 {
		object[state.TextOf([]byte(pairs[i]))] = convert(pairs[i+1])
	}
	return object
}

var number = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,18})(?:\.\d+)?$`)

// scalarOf keeps a counter a number, so that a report can call it too high or too low.
func scalarOf(text string) any {
	if number.MatchString(text) {
		return json.Number(text)
	}
	return state.TextOf([]byte(text))
}

// scoreOf evens out the number of digits, which differs between versions.
func scoreOf(text string) any {
	if score, err := strconv.ParseFloat(text, 64); err == nil && !math.IsInf(score, 0) {
		return score
	}
	return text
}

// withoutCachedCount clears the part of a HyperLogLog that a read changes.
func withoutCachedCount(raw string) string {
	const from, to = 8, 16
	if len(raw) < to || !strings.HasPrefix(raw, "HYLL") || raw[5:from] != "\x00\x00\x00" {
		return raw
	}
	return raw[:from] + strings.Repeat("\x00", to-from) + raw[to:]
}
