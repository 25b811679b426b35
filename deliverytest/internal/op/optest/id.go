package optest

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var storedID = regexp.MustCompile(`^(relay )?(poll )?(answer to )?(.*?)(?: after (.*?))?(?: \((\d+)\))?$`)

// ID parses text, the name of a request as it appears in the names of subtests, such as "relay
// publish orders (2)". It lets the table of a test name requests as users do. The empty text gives
// the zero ID.
func ID(text string) op.ID {
	if text == "" {
		return op.ID{}
	}
	m := storedID.FindStringSubmatch(text)
	id := op.NameOf(m[4]).First()
	if topic, ok := strings.CutPrefix(m[4], "acknowledgement of "); ok {
		id.Name = op.Name{Verb: op.Acknowledgement.Verb, Target: topic}
	}
	if m[1] != "" {
		id.Phase = op.Relaying
	}
	id.Name.IsPoll = m[2] != ""
	id.Name.IsResponse = m[3] != ""
	id.Name.After = m[5]
	if n, err := strconv.Atoi(m[6]); err == nil {
		id.Occurrence = n
	}
	return id
}

// Name parses text, the name of a request as it appears in the names of subtests, such as "poll
// SELECT outbox".
func Name(text string) op.Name { return ID(text).Name }
