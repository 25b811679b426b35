// Package queues holds test inputs: programs whose messages wait in RabbitMQ, Redis or a table, some of
// them wrong on purpose. Each returns when it has nothing left to do.
//
// ../queues_test.go runs each with a fault, and checks that the linter reports exactly those that are
// harmed. The publishers meet a restart of RabbitMQ, the workers a failed write, and the outbox relays a
// failed send.
package queues

import (
	"context"
	"database/sql"
	"errors"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The test sets these clients.
var (
	DB      *sql.DB
	Channel *amqp.Channel
	Redis   *redis.Client
	Kafka   *kgo.Client
)

var body = []byte("parcel")

// confirmed waits until the broker has confirmed a publish.
func confirmed(answer *amqp.DeferredConfirmation, err error) error {
	if err == nil && !answer.Wait() {
		return errors.New("refused")
	}
	return err
}

// Transient loses its message in a restart: the queue is durable, but the message is not persistent.
func Transient(ctx context.Context) error {
	q, err := Channel.QueueDeclare("refunds", true, false, false, false, nil)
	if err != nil {
		return err
	}
	return confirmed(Channel.PublishWithDeferredConfirmWithContext(ctx, "", q.Name, false, false, amqp.Publishing{Body: body}))
}

// Persistent is the correct form of Transient.
func Persistent(ctx context.Context) error {
	q, err := Channel.QueueDeclare("payouts", true, false, false, false, nil)
	if err != nil {
		return err
	}
	return confirmed(Channel.PublishWithDeferredConfirmWithContext(ctx, "", q.Name, false, false, amqp.Publishing{Body: body, DeliveryMode: amqp.Persistent}))
}

// TransientToQuorum is correct, because a quorum queue stores every message on disk. The test lints it but
// does not run it: a new quorum queue may not answer after its server was killed.
func TransientToQuorum(ctx context.Context) error {
	q, err := Channel.QueueDeclare("invoices", true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	if err != nil {
		return err
	}
	return confirmed(Channel.PublishWithDeferredConfirmWithContext(ctx, "", q.Name, false, false, amqp.Publishing{Body: body}))
}

// TransientByBinding loses its message like Transient, but reaches the durable queue through an exchange.
func TransientByBinding(ctx context.Context) error {
	if _, err := Channel.QueueDeclare("orders", true, false, false, false, nil); err != nil {
		return err
	}
	if err := Channel.QueueBind("orders", "order.*", "amq.topic", false, nil); err != nil {
		return err
	}
	m := amqp.Publishing{Body: body}
	return confirmed(Channel.PublishWithDeferredConfirmWithContext(ctx, "amq.topic", "order.paid", false, false, m))
}

// save is the work of the workers below. The test makes it fail in their first run.
func save(ctx context.Context, id string) error {
	_, err := DB.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT DO NOTHING`, id)
	return err
}

// ReadsNew reads only new entries (">") of a stream, so an entry whose work failed stays pending for ever.
func ReadsNew(ctx context.Context) error {
	var entries []redis.XMessage
	for _, s := range Redis.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorters", Consumer: "c", Streams: []string{"parcels", ">"}, Block: -1}).Val() {
		entries = append(entries, s.Messages...)
	}
	for _, m := range entries {
		if err := save(ctx, m.ID); err != nil {
			return err
		}
		Redis.XAck(ctx, "parcels", "sorters", m.ID)
	}
	return nil
}

// Reclaims is the correct form of ReadsNew: it first takes over the pending entries.
func Reclaims(ctx context.Context) error {
	entries, _ := Redis.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: "parcels", Group: "packers", Consumer: "c", Start: "0"}).Val()
	for _, s := range Redis.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "packers", Consumer: "c", Streams: []string{"parcels", ">"}, Block: -1}).Val() {
		entries = append(entries, s.Messages...)
	}
	for _, m := range entries {
		if err := save(ctx, m.ID); err != nil {
			return err
		}
		Redis.XAck(ctx, "parcels", "packers", m.ID)
	}
	return nil
}

// ClaimsForGood takes only pending jobs, so a job whose work failed stays 'running' for ever.
func ClaimsForGood(ctx context.Context) error {
	for {
		var id string
		err := DB.QueryRowContext(ctx, `UPDATE print_jobs SET status = 'running', claimed_at = now() WHERE id = (
			SELECT id FROM print_jobs WHERE status = 'pending'
			LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id`).Scan(&id)
		if err != nil {
			return err
		}
		if err := save(ctx, id); err != nil {
			return err
		}
		if _, err := DB.ExecContext(ctx, `UPDATE print_jobs SET status = 'done' WHERE id = $1`, id); err != nil {
			return err
		}
	}
}

// Leases is the correct form of ClaimsForGood: it also takes jobs that were claimed over five minutes ago.
func Leases(ctx context.Context) error {
	for {
		var id string
		err := DB.QueryRowContext(ctx, `UPDATE bind_jobs SET status = 'running', claimed_at = now() WHERE id = (
			SELECT id FROM bind_jobs WHERE status = 'pending' OR status = 'running' AND claimed_at < now() - interval '5 minutes'
			LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id`).Scan(&id)
		if err != nil {
			return err
		}
		if err := save(ctx, id); err != nil {
			return err
		}
		if _, err := DB.ExecContext(ctx, `UPDATE bind_jobs SET status = 'done' WHERE id = $1`, id); err != nil {
			return err
		}
	}
}

// An event is a row of the outbox.
type event struct {
	ID        int
	Key, Body []byte
}

// waiting returns the unsent events, oldest first.
func waiting(ctx context.Context) (list []event, err error) {
	rows, err := DB.QueryContext(ctx, `SELECT id, key, body FROM outbox WHERE sent_at IS NULL ORDER BY id`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var e event
		if err := rows.Scan(&e.ID, &e.Key, &e.Body); err != nil {
			return nil, err
		}
		list = append(list, e)
	}
	return list, rows.Err()
}

// SkipsRow is a relay that goes on after a failed send, so a later event with the same key arrives first.
func SkipsRow(ctx context.Context) error {
	rows, err := waiting(ctx)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := Kafka.ProduceSync(ctx, &kgo.Record{Topic: "gates", Key: r.Key, Value: r.Body}).FirstErr(); err != nil {
			continue
		}
		if _, err := DB.ExecContext(ctx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, r.ID); err != nil {
			return err
		}
	}
	return nil
}

// EndsBatch is a relay that keeps the order by stopping at the first failed send.
func EndsBatch(ctx context.Context) error {
	rows, err := waiting(ctx)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := Kafka.ProduceSync(ctx, &kgo.Record{Topic: "gates", Key: r.Key, Value: r.Body}).FirstErr(); err != nil {
			break
		}
		if _, err := DB.ExecContext(ctx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, r.ID); err != nil {
			return err
		}
	}
	return nil
}

// SkipsKey is a relay that keeps the order by skipping the later events of a key whose send has failed.
func SkipsKey(ctx context.Context) error {
	rows, err := waiting(ctx)
	if err != nil {
		return err
	}
	failed := map[string]bool{}
	for _, r := range rows {
		if failed[string(r.Key)] {
			continue
		}
		if err := Kafka.ProduceSync(ctx, &kgo.Record{Topic: "gates", Key: r.Key, Value: r.Body}).FirstErr(); err != nil {
			failed[string(r.Key)] = true
			continue
		}
		if _, err := DB.ExecContext(ctx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, r.ID); err != nil {
			return err
		}
	}
	return nil
}
