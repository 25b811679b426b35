package outbox

import (
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"time"
)

// ErrRefused is wrapped by the error of a publisher that can never send the message.
var ErrRefused = errors.New("message refused")

// refusalText matches the errors with which a client refuses a message for good.
var refusalText = regexp.MustCompile(`nats: (maximum payload exceeded|invalid subject)` + // NATS
	`|size exceeds maximum allowed|wrong last (sequence|msg ID)` + // JetStream
	`|PRECONDITION_FAILED - (message size|invalid expiration)` + // RabbitMQ
	`|larger than configured Producer.MaxMessageBytes|(^|: )\[10\] Message Size Too Large|MESSAGE_TOO_LARGE` + // sarama, kafka-go, franz-go
	`|invalid bulk length|ID specified in XADD` + // Redis
	`|exceeds bundle byte limit|Message (must be shorter|too long)`) // Pub/Sub, AWS

func refusal(cause error) error { return fmt.Errorf("%w: %w", ErrRefused, cause) }

// judge records the result of an attempt in w. A message that can never be sent is parked.
// Any other failure is retried, for ever unless MaxAttempts is set.
func (r *relay) judge(w *row, err error) {
	w.sent, w.err = err == nil, err
	// A broker may fail a whole batch for one message, so the retries must drift apart.
	w.delay = r.backoff(w.attempts)
	w.delay += w.delay / 400 * time.Duration(crc32.ChecksumIEEE(fmt.Append(nil, w.position, w.attempts))%100)
	switch {
	case w.sent:
	case errors.Is(err, errPending): // no relay may try the row until the call has ended
		w.delay = r.Timeout + r.Poll
	case errors.Is(err, ErrRefused), refusalText.MatchString(err.Error()):
		w.parked = true
	case w.attempts > 0 && r.confirmed.Load() > w.due.Add(-r.backoff(w.attempts-1)).UnixNano():
		// Another message was confirmed since the last failure, so this is no outage.
		var waited time.Duration
		for n := 0; n < w.refusals && waited < r.ParkAfter; n++ {
			waited += r.backoff(n)
		}
		w.refusals++
		w.parked = r.MaxAttempts > 0 && w.refusals >= r.MaxAttempts && waited >= r.ParkAfter
	}
}

// backoff returns the pause after a failure that follows n others.
func (r *relay) backoff(n int) time.Duration { return min(r.RetryDelay<<min(n, 8), r.MaxBackoff) }
