package main

import (
	"database/sql"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// startBeside starts what runs beside the consumer or the relay.
func startBeside() {
	switch {
	case strings.HasPrefix(flaw, "backlog"):
		go repeat(time.Second, "SELECT count(*), coalesce(now() - min(due), '0') FROM outbox WHERE NOT sent")
	case flaw == "totals":
		go repeat(time.Second, "SELECT sent, count(*) FROM outbox GROUP BY sent")
	case flaw == "cleanup":
		go repeat(time.Second, "DELETE FROM outbox WHERE sent")
	case flaw == "retention":
		go repeat(time.Second, "DELETE FROM outbox WHERE sent AND due < now() - interval '30 minutes'")
	case flaw == "jobs-alerts-in-tx":
		must(db.Exec("CREATE TABLE IF NOT EXISTS jobs (id text, done bool DEFAULT false)"))
		go repeat(300*time.Millisecond, "UPDATE jobs SET done = true WHERE NOT done")
	case flaw == "one-connection":
		db.SetMaxOpenConns(1)
	case strings.HasPrefix(flaw, "reads-own"):
		go consumeOwn()
	}
}

var alerts = sync.OnceValue(func() *kgo.Client {
	return must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic("alerts"), kgo.AllowAutoTopicCreation()))
})

func alert(id string) error {
	return alerts().ProduceSync(background, kgo.KeyStringRecord(id, id)).FirstErr()
}

// consumeOwn is a second handler, for the events of the service itself.
func consumeOwn() {
	c := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup("own"), kgo.ConsumeTopics(receipts), kgo.DisableAutoCommit()))
	for {
		for _, r := range c.PollFetches(background).Records() {
			retry(func() error {
				if flaw == "reads-own-alerts" { // without an inbox
					return alert(string(r.Value))
				}
				_, err := db.Exec("INSERT INTO bookings VALUES ('own ' || $1) ON CONFLICT DO NOTHING", string(r.Value))
				return err
			})
			check(c.CommitRecords(background, r))
		}
	}
}

const alertPrefix = "alert-"

// withAlerts returns a publisher that sends some events to a second topic.
func withAlerts(publish publisher) publisher {
	return func(event string) error {
		if id, isAlert := strings.CutPrefix(event, alertPrefix); isAlert {
			return alert(id)
		}
		return publish(event)
	}
}

// bookEagerly publishes an event right after its commit. The relay takes its row only if that fails.
func bookEagerly(id, event string, publish publisher, within ...func(*sql.Tx) error) error {
	err := book(id, append(within, func(tx *sql.Tx) error {
		_, err := tx.Exec("INSERT INTO outbox (id, due) VALUES ($1, now() + interval '1 minute')", event)
		return err
	})...)
	if err == nil && publish(event) == nil {
		db.Exec("UPDATE outbox SET sent = true WHERE id = $1 AND NOT sent", event)
	}
	return err
}

func addJob(id string) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		_, err := tx.Exec("INSERT INTO jobs (id) VALUES ($1)", id)
		return err
	}
}
