package natstest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file recognizes a publish that NATS refuses and a stream that a client misses, and creates the
// streams of other services.

// saysNoResponders reports whether pkt is the server's response to a message that nobody has got.
func (pkt packet) saysNoResponders() bool { return bytes.HasPrefix(pkt.header, []byte("NATS/1.0 503")) }

// notInName matches the characters of a subject that a suggested name for a stream leaves out.
var notInName = regexp.MustCompile(`\W+`)

// nameFor suggests a name for a stream that stores subject.
func nameFor(subject string) string {
	return strings.ToUpper(notInName.ReplaceAllString(strings.TrimRight(subject, ".*>"), "_"))
}

// unanswered returns the refusal of m, which neither a stream nor a subscriber has got.
func unanswered(m op.Message) op.Refusal {
	if strings.HasPrefix(m.Topic, "$KV.") {
		return op.Refusal{Message: m, Why: "the bucket does not exist"}
	}
	return op.Refusal{
		Message: m,
		Why:     "no stream stores the subject, and no subscriber responds",
		Advice: fmt.Sprintf("If another service creates the stream, add natstest.Stream(p, %q, %q) at the top of Start. "+
			"If another service responds, subscribe in Start with a client of your own", nameFor(m.Topic), m.Topic),
	}
}

// whyRefused returns the error in pkt, a stream's response to a publish. It returns "" if there is
// none, or if the publisher has asked for the error by a condition on the stream's last message.
func whyRefused(pkt packet) string {
	// These are JetStream's codes for a wrong last ID, and its two codes for a wrong last sequence.
	const wrongID, wrongSequence, wrongPendingSequence = 10070, 10071, 10164
	var response natsd.JSPubAckResponse
	if json.Unmarshal(pkt.body, &response) != nil || response.Error == nil {
		return ""
	}
	switch response.Error.ErrCode {
	case wrongID, wrongSequence, wrongPendingSequence:
		return ""
	}
	return response.Error.Description
}

// A lookup is a client's request for a stream. Exactly one of its fields is set.
type lookup struct {
	// name is the name of the stream.
	name string
	// subject is a subject that the stream must store. It may have wildcards.
	subject string
}

// aboutStream matches the subject of a request that a consumer makes about its stream. Its group is
// the name of the stream.
var aboutStream = regexp.MustCompile(`^\$JS\.API\.(?:STREAM\.INFO|CONSUMER\.(?:INFO|CREATE|DURABLE\.CREATE))\.([^.]+)`)

// noteLookup records the stream, if any, that the JetStream API request pkt looks for.
func (s *server) noteLookup(pkt packet) {
	var l lookup
	if m := aboutStream.FindStringSubmatch(pkt.args[0]); m != nil && !strings.HasPrefix(m[1], "KV_") {
		l.name = m[1]
	} else if pkt.args[0] == natsd.JSApiStreams {
		var request natsd.JSApiStreamNamesRequest
		json.Unmarshal(pkt.body, &request) // A request without a body lists all streams.
		l.subject = request.Subject
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if l != (lookup{}) {
		s.wanted[l] = true
	}
}

var _ op.Diagnoser = (*server)(nil)

// WhyStuck implements [op.Diagnoser]. It gives advice for each stream that a client has looked for,
// and that nobody has created since.
func (s *server) WhyStuck() string {
	streams, err := s.streams()
	if err != nil {
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	const format = "NATS has no stream %s. If another service creates it, add natstest.Stream(p, %q, %q) at the top of Start"
	var advice []string
	for l := range s.wanted {
		overlaps := func(subject string) bool { return l.subject != "" && natsd.SubjectsCollide(subject, l.subject) }
		switch {
		case slices.ContainsFunc(streams, func(d natsd.StreamDetail) bool {
			return d.Name == l.name || slices.ContainsFunc(d.Config.Subjects, overlaps)
		}):
		case l.name != "":
			advice = append(advice, fmt.Sprintf(format, l.name, l.name, "SUBJECT"))
		default:
			advice = append(advice, fmt.Sprintf(format, "for "+l.subject, nameFor(l.subject), l.subject))
		}
	}
	slices.Sort(advice)
	return strings.Join(advice, ".\n")
}

// createForeign creates a stream on disk in place of another service, unless the server has a
// stream with that name.
func (s *server) createForeign(name string, subjects []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	_, err := s.js.CreateStream(ctx, jetstream.StreamConfig{Name: name, Subjects: subjects})
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		return nil
	}
	return err
}
