package main

import (
	"cmp"
	"database/sql"
	"errors"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"time"
)

// relay does not return.
func relay(publish publisher) {
	ticks := time.Tick(must(time.ParseDuration(cmp.Or(os.Getenv("TICK"), "300ms"))))
	if flaw == "reaper" {
		go repeat(10*time.Second, "UPDATE outbox SET taken = NULL WHERE NOT sent AND taken < now() - interval '1 minute'")
	}
	if flaw == "leader" {
		becomeLeader(ticks)
	}
	for range ticks {
		if hasWork := false; strings.HasPrefix(flaw, "counts-first") {
			if db.QueryRow("SELECT count(*) > 0 FROM outbox WHERE NOT sent").Scan(&hasWork); !hasWork {
				continue
			}
		}
		if strings.HasPrefix(flaw, "batch") {
			relayBatch(publish)
			continue
		}
		err := relayOne(publish)
		for err == nil && flaw != "idle" {
			err = relayOne(publish)
		}
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			if log.Print(err); flaw == "stops" {
				time.Sleep(time.Hour)
			}
		}
	}
}

func repeat(period time.Duration, statement string) {
	for range time.Tick(period) {
		db.Exec(statement)
	}
}

// becomeLeader returns when this process holds the lock that only one relay has.
func becomeLeader(ticks <-chan time.Time) {
	session := must(sql.Open("pgx", os.Getenv("DATABASE")))
	for isLeader := false; !isLeader; <-ticks {
		check(session.QueryRow("SELECT pg_try_advisory_lock(1)").Scan(&isLeader))
	}
}

type querier interface {
	QueryRow(string, ...any) *sql.Row
	Exec(string, ...any) (sql.Result, error)
}

var failures int

func relayOne(publish publisher) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var q querier = tx
	if strings.HasSuffix(flaw, "no-lock") || flaw == "mark-first" || flaw == "leader" || flaw == "reaper" {
		q = db
	}
	query := "SELECT id FROM outbox WHERE NOT sent AND due <= now() ORDER BY row_version LIMIT 1 FOR UPDATE SKIP LOCKED"
	switch flaw {
	case "reaper":
		query = "UPDATE outbox SET taken = now() WHERE id = (SELECT id FROM outbox WHERE NOT sent AND taken IS NULL LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id"
	case "waits": // this keeps the order of events
		query = strings.TrimSuffix(query, " SKIP LOCKED")
	case "changing-poll":
		query = "SELECT id AS " + randomWord() + " FROM outbox WHERE NOT sent LIMIT 1 FOR UPDATE"
	}
	var id string
	if err := q.QueryRow(query).Scan(&id); err != nil || flaw == "idle" {
		return err
	}
	if flaw != "mark-first" && flaw != "publishes-nothing" {
		err = publish(id)
	}
	if err != nil {
		switch failures++; {
		case flaw == "backs-off", flaw == "retention":
			_, err = q.Exec("UPDATE outbox SET due = now() + interval '10 minutes' WHERE id = $1", id)
			return cmp.Or(err, tx.Commit())
		case flaw != "skips" && (flaw != "gives-up" || failures < 3):
			return err
		}
	}
	if _, err := q.Exec("UPDATE outbox SET sent = true WHERE id = $1 OR $2", id, flaw == "marks-all"); err != nil {
		return err
	}
	if flaw == "mark-first" {
		return publish(id)
	}
	return tx.Commit()
}

func randomWord() string {
	word := []byte("w________")
	for i := range word[1:] {
		word[i+1] = byte('a' + rand.IntN(26))
	}
	return string(word)
}
