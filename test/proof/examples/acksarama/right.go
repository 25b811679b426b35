//go:build ignore

package acksarama

import (
	"errors"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

// ConsumeClaim handles the messages of one partition.
func (p *Parcels) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	//example:begin ack/sarama
	// In ConsumeClaim. A rebalance cancels ctx, and the partition's next owner starts after the last mark.
	ctx := session.Context()
	for msg := range claim.Messages() {
		err := p.keep(ctx, string(msg.Value)) // keep is idempotent
		for err != nil && !isInvalid(err) {   // retry in place: the next mark would cover this message
			if ctx.Err() != nil {
				return err
			}
			time.Sleep(retryDelay)
			err = p.keep(ctx, string(msg.Value))
		}
		if err != nil { // no retry helps, so keep the message; the SyncProducer has sarama.WaitForAll
			dead := &sarama.ProducerMessage{Topic: "parcels.dead-letter", Key: sarama.ByteEncoder(msg.Key), Value: sarama.ByteEncoder(msg.Value)}
			for _, h := range msg.Headers {
				dead.Headers = append(dead.Headers, *h)
			}
			if _, _, err := p.deadLetters.SendMessage(dead); err != nil {
				return err // ends the session, so call Consume in a loop
			}
		}
		session.MarkMessage(msg, "")
	}
	return nil
	//example:end
}

const retryDelay = 20 * time.Millisecond // short, for the tests

// isInvalid reports whether err is of SQL's class of data exceptions.
func isInvalid(err error) bool {
	var refusal interface{ SQLState() string }
	return errors.As(err, &refusal) && strings.HasPrefix(refusal.SQLState(), "22")
}
