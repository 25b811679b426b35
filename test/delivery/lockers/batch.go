package main

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// consumeBatches commits each fetch as a whole.
func consumeBatches() {
	c := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup(group), kgo.ConsumeTopics(bookings), kgo.DisableAutoCommit()))
	for {
		var ids []string
		for _, r := range c.PollFetches(background).Records() {
			ids = append(ids, string(r.Value))
		}
		if len(ids) > 0 {
			retry(func() error { return bookAll(ids) })
			check(c.CommitUncommittedOffsets(background))
		}
	}
}

func bookAll(ids []string) (err error) {
	switch flaw {
	case "batch-first":
		return book(ids[0])
	case "batch-last-error":
		for _, id := range ids {
			err = book(id)
		}
		return err
	}
	_, err = db.Exec(`WITH new AS (INSERT INTO bookings SELECT unnest($1::text[]) ON CONFLICT DO NOTHING RETURNING id)
		UPDATE lockers SET free = free - (SELECT count(*) FROM new)`, ids)
	return err
}

// relayBatch publishes all rows that are due. Its poll returns one row, also if there are none.
func relayBatch(publish publisher) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var list string
	const query = "SELECT coalesce(string_agg(id, ' '), '') FROM (SELECT id FROM outbox WHERE NOT sent ORDER BY row_version LIMIT 100 FOR UPDATE SKIP LOCKED) o"
	if err := tx.QueryRow(query).Scan(&list); err != nil || list == "" {
		return err
	}
	ids := strings.Fields(list)
	for _, id := range ids {
		if err := publish(id); err != nil {
			return err
		}
		if flaw == "batch-first" {
			break
		}
	}
	if _, err := tx.Exec("UPDATE outbox SET sent = true WHERE id = ANY($1)", ids); err != nil {
		return err
	}
	return tx.Commit()
}
