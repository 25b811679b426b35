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

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file reads what keys hold, and turns that into rows.

// readScript gets the database and the name of each key. It returns their types, their milliseconds left, and their data.
const readScript = `
	local reads = {string = {'GET'}, hash = {'HGETALL'}, set = {'SMEMBERS'}, list = {'LRANGE', 0, -1},
		zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'}}
	local contents = {}
	for i = 1, #ARGV, 2 do
		redis.call('SELECT', ARGV[i])
		local name = ARGV[i + 1]
		local kind = redis.call('TYPE', name).ok
		local read = reads[kind] or {'DUMP'}
		contents[#contents + 1] = {kind, redis.call('PTTL', name), redis.call(read[1], name, unpack(read, 2)) or ''}
	end
	return contents`

// reading returns the command whose reply [contentsOf] takes.
func reading(keys []key) []string {
	words := []string{"EVAL", readScript, "0"}
	for _, k := range keys {
		words = append(words, strconv.Itoa(k.db), k.name)
	}
	return words
}

// A content is what a key holds.
type content struct {
	// row is "" if there is no such key.
	row string
	// deadline is zero for a key that stays. Any other does not expire before it.
	deadline time.Time
}

// contentsOf decodes the reply to [reading], which was sent after the given time.
func contentsOf(keys []key, reply value, sent time.Time) (map[key]content, error) {
	if len(reply.items) != len(keys) || reply.isFailure() {
		return nil, fmt.Errorf("reading keys: %s", reply.text)
	}
	contents := map[key]content{}
	for i, k := range keys {
		typeName, left, data := reply.items[i].items[0].text, reply.items[i].items[1].text, reply.items[i].items[2]
		var c content
		if typeName != "none" {
			row := map[string]any{"key": result.TextOf([]byte(k.name)), "value": jsonOf(typeName, data)}
			if ms, _ := strconv.ParseInt(left, 10, 64); ms >= 0 {
				row[result.ExpiresField] = true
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
		return objectOf(texts, scoreOf)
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
		return result.TextOf([]byte(data.text))
	}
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
		object[result.TextOf([]byte(pairs[i]))] = convert(pairs[i+1])
	}
	return object
}

var number = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,18})(?:\.\d+)?$`)

// scalarOf keeps a counter a number, so that a report can call it too high or too low.
func scalarOf(text string) any {
	if number.MatchString(text) {
		return json.Number(text)
	}
	return result.TextOf([]byte(text))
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
