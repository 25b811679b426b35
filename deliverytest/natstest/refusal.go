package natstest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file recognizes a publish that NATS refuses, and creates the streams of other services.

// saysNoResponders reports whether pkt is the server's response to a message that nobody has got.
func (pkt packet) saysNoResponders() bool { return bytes.HasPrefix(pkt.header, []byte("NATS/1.0 503")) }

// notInName matches the characters of a subject that a suggested name for a stream leaves out.
var notInName = regexp.MustCompile(`\W+`)

// unanswered returns the refusal of m, which neither a stream nor a subscriber has got.
func unanswered(m op.Message) op.Refusal {
	if strings.HasPrefix(m.Topic, "$KV.") {
		return op.Refusal{Message: m, Why: "the bucket does not exist"}
	}
	name := strings.ToUpper(notInName.ReplaceAllString(m.Topic, "_"))
	return op.Refusal{
		Message: m,
		Why:     "no stream stores the subject, and no subscriber responds",
		Advice: fmt.Sprintf("If another service creates the stream, add natstest.Stream(p, %q, %q) at the top of Start. "+
			"If another service responds, subscribe in Start with a client of your own", name, m.Topic),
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
