//go:build ignore

package ackkafkago

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func (p *Parcels) consume(ctx context.Context, reader *kafka.Reader) error {
	//example:begin ack/kafka-go
	for {
		msg, err := reader.FetchMessage(ctx) // ReadMessage would commit before the work
		if err != nil {
			return err
		}
		err = p.keep(ctx, string(msg.Value)) // keep is idempotent
		for err != nil && !isInvalid(err) {  // retry in place: the next commit would cover this message
			if ctx.Err() != nil {
				return err
			}
			time.Sleep(retryDelay)
			err = p.keep(ctx, string(msg.Value))
		}
		if err != nil { // no retry helps, so keep the message; the writer has kafka.RequireAll and is not Async
			dead := kafka.Message{Topic: "parcels.dead-letter", Key: msg.Key, Value: msg.Value, Headers: msg.Headers}
			if err := p.deadLetters.WriteMessages(ctx, dead); err != nil {
				return err // do not read on; a new reader starts at this message
			}
		}
		if err := reader.CommitMessages(ctx, msg); err != nil {
			return err
		}
	}
	//example:end
}

const retryDelay = 20 * time.Millisecond // short, for the tests

// isInvalid reports whether err is of SQL's class of data exceptions.
func isInvalid(err error) bool {
	var refusal interface{ SQLState() string }
	return errors.As(err, &refusal) && strings.HasPrefix(refusal.SQLState(), "22")
}
