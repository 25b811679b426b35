package redistest

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file parses the commands for streams, in a test in which streams are topics.

// streamRoles holds the role of each command that treats a stream as a topic.
var streamRoles = map[string]role{
	"XADD": produce, "XACK": acknowledge,
	"XREADGROUP": consume, "XCLAIM": consume, "XAUTOCLAIM": consume, "XPENDING": consume,
	"XGROUP": manage, "XDEL": manage, "XTRIM": manage, "XSETID": manage,
}

// groupVerbs lists the commands of consumer groups.
var groupVerbs = strings.Fields("XREADGROUP XGROUP XACK XCLAIM XAUTOCLAIM XPENDING")

// needsStreams is the format of the error message for one of [groupVerbs] in a test in which streams
// are plain keys.
const needsStreams = "the service reads a stream in a consumer group (%s). " +
	"To test it with streams as topics, add this line to Start, before the service connects: redistest.Streams(p)"

// isForStream reports whether c has one of the [streamRoles].
func (c cmd) isForStream() bool {
	return c.role == produce || c.role == acknowledge || c.role == consume || c.role == manage
}

// asStreamCommand returns c, whose verb is in [streamRoles], with its role and its group.
func (c cmd) asStreamCommand() cmd {
	word := func(i int) string { return strings.Join(c.words[min(i, len(c.words)):min(i+1, len(c.words))], "") }
	c.role = streamRoles[c.verb]
	c.group = group{key{c.db, word(1)}, word(2)}
	switch c.verb {
	case "XADD":
		if _, ok := c.fields(); !ok {
			return c.refused("the service sends an XADD without fields, or with an option that is not supported")
		}
		c.group.name = ""
	case "XREADGROUP":
		if _, ok := c.groupRead(); !ok {
			return c.refused("the service sends an XREADGROUP that is not valid, or has an option that is not supported")
		}
		c.group = group{}
	case "XGROUP":
		c.group = group{key{c.db, word(2)}, word(3)}
	case "XDEL", "XTRIM", "XSETID":
		c.group.name = ""
	}
	return c
}

// newID matches the argument of XADD that says which ID the entry gets.
var newID = regexp.MustCompile(`^(?:\*|\d+(?:-(?:\d+|\*))?)$`)

// fields returns the fields of the entry that the XADD c adds. ok is false if c cannot be parsed.
func (c cmd) fields() (fields []op.Header, ok bool) {
	words := c.words[min(2, len(c.words)):]
	for len(words) > 2 && !newID.MatchString(words[0]) {
		switch strings.ToUpper(words[0]) {
		case "NOMKSTREAM", "KEEPREF", "DELREF", "ACKED":
			words = words[1:]
		case "MAXLEN", "MINID", "LIMIT":
			if words[1] == "~" || words[1] == "=" {
				words = words[1:]
			}
			words = words[2:]
		default:
			return nil, false
		}
	}
	for i := 1; i+1 < len(words); i += 2 {
		fields = append(fields, op.Header{Name: words[i], Value: words[i+1]})
	}
	return fields, len(fields) > 0 && len(words)%2 == 1
}

// published returns the entry that the XADD c adds, as a message of the final state. The message's body
// has the fields as a JSON object. The entry's ID is left out, as the offset of a Kafka record is.
func (c cmd) published() op.Message {
	fields, _ := c.fields()
	m := op.Message{Topic: c.group.stream.name}.WithHeaders(fields)
	if isOfWatermill := slices.ContainsFunc(fields, func(f op.Header) bool { return f.Name == watermillID }); isOfWatermill {
		if metadata, ok := parseStringMap(m.Headers["metadata"]); ok && len(fields) == 3 {
			return op.Message{Topic: m.Topic, ID: m.ID, Body: []byte(m.Headers["payload"])}.WithHeaders(metadata)
		}
	}
	m.Body = []byte(encode(objectOf(wordsOf(m.Headers), scalarOf)))
	m.Headers = nil
	return m
}

// watermillID is the name of the field in which Watermill stores a message's ID. Its two other fields are
// the payload and the metadata, a map in MessagePack whose order differs from run to run.
const watermillID = "_watermill_message_uuid"

// parseStringMap decodes a map of strings in MessagePack. The empty text stands for an empty map.
func parseStringMap(encoded string) (elements []op.Header, ok bool) {
	const fixMap, map16, fixStr, str8, str16, str32 = 0x80, 0xde, 0xa0, 0xd9, 0xda, 0xdb
	b := []byte(encoded)
	switch {
	case len(b) == 0:
	case b[0]&0xf0 == fixMap:
		b = b[1:]
	case b[0] == map16 && len(b) >= 3:
		b = b[3:]
	default:
		return nil, false
	}
	var texts []string
	for len(b) > 0 {
		var start, size uint64
		switch {
		case b[0]&0xe0 == fixStr:
			start, size = 1, uint64(b[0]&0x1f)
		case b[0] == str8 && len(b) >= 2:
			start, size = 2, uint64(b[1])
		case b[0] == str16 && len(b) >= 3:
			start, size = 3, uint64(binary.BigEndian.Uint16(b[1:]))
		case b[0] == str32 && len(b) >= 5:
			start, size = 5, uint64(binary.BigEndian.Uint32(b[1:]))
		}
		if start == 0 || start+size > uint64(len(b)) {
			return nil, false
		}
		texts = append(texts, string(b[start:start+size]))
		b = b[start+size:]
	}
	byName := map[string]string{}
	for i := 0; i+1 < len(texts); i += 2 {
		byName[texts[i]] = texts[i+1]
	}
	return headersOf(byName), len(texts)%2 == 0
}

// newEntries is the cursor with which XREADGROUP asks for the entries that its group has not read.
const newEntries = ">"

// A groupRead is a parsed XREADGROUP.
type groupRead struct {
	// consumer is the name under which the process reads.
	consumer string

	// groups holds the consumer group of each stream.
	groups []group

	// cursors holds, for each element of groups, either [newEntries], or the ID after which the consumer's
	// pending entries are read again.
	cursors []string

	// count is the most entries to read from each stream, or 0 for no limit.
	count int

	// blocks is true if the command waits for an entry, for the time timeout, or without a limit if that is 0.
	blocks  bool
	timeout time.Duration

	// isUnacknowledged is true for NOACK, with which an entry never becomes pending.
	isUnacknowledged bool
}

// groupRead parses the XREADGROUP c.
func (c cmd) groupRead() (r groupRead, ok bool) {
	name, hasGroup := "", false
	for words := c.words[1:]; len(words) > 2; {
		n, err := strconv.Atoi(words[1])
		switch option := strings.ToUpper(words[0]); {
		case option == "GROUP":
			name, r.consumer, hasGroup = words[1], words[2], true
			words = words[3:]
		case option == "COUNT" && err == nil:
			r.count = max(n, 0)
			words = words[2:]
		case option == "BLOCK" && err == nil && n >= 0:
			r.blocks, r.timeout = true, time.Duration(n)*time.Millisecond
			words = words[2:]
		case option == "NOACK":
			r.isUnacknowledged = true
			words = words[1:]
		case option == "STREAMS" && len(words)%2 == 1:
			streams := len(words) / 2
			for _, stream := range words[1 : 1+streams] {
				r.groups = append(r.groups, group{key{c.db, stream}, name})
			}
			r.cursors = words[1+streams:]
			return r, hasGroup
		default:
			return r, false
		}
	}
	return r, false
}
