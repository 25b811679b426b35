package main

import (
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

// book takes one locker for each booking. It calls each function of within before it commits.
func book(id string, within ...func(*sql.Tx) error) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if flaw == "changing-text" {
		if _, err := tx.Exec(fmt.Sprint("SELECT ", time.Now().UnixNano())); err != nil {
			return err
		}
	}
	if isNew, err := claim(tx, id); err != nil || !isNew && !strings.Contains(flaw, "twice") {
		return err
	}
	if _, err := tx.Exec("UPDATE lockers SET free = free - 1"); err != nil {
		return err
	}
	if role == "forwarder" {
		within = append(within, enqueue(id))
	}
	for _, f := range within {
		if err := f(tx); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func claim(tx *sql.Tx, id string) (isNew bool, err error) {
	if flaw == "checks-first" {
		if err := tx.QueryRow("SELECT NOT EXISTS (SELECT FROM bookings WHERE id = $1)", id).Scan(&isNew); err != nil || !isNew {
			return false, err
		}
	}
	result, err := tx.Exec("INSERT INTO bookings VALUES ($1) ON CONFLICT DO NOTHING", id)
	if err != nil {
		return false, err
	}
	n, err := result.RowsAffected()
	return isNew || n > 0, err
}

func enqueue(id string) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		_, err := tx.Exec("INSERT INTO outbox (id) VALUES ($1)", id)
		return err
	}
}

var (
	announce = sync.OnceValue(publisherFranz)
	isKnown  = map[string]bool{}
	batch    = sync.OnceValue(func() chan<- string {
		ids := make(chan string, 100)
		go func() {
			for range time.Tick(2 * time.Second) {
				for len(ids) > 0 {
					id := <-ids
					retry(func() error { return book(id) })
				}
			}
		}()
		return ids
	})
)

// handle deals with a message from Kafka, which is committed afterwards in any case.
func handle(id string) {
	switch {
	case flaw == "twice-batched":
		batch() <- id
	case flaw == "twice-delayed" && isKnown[id]:
		time.AfterFunc(time.Minute, func() { book(id) })
	case flaw == "skips":
		book(id)
	case flaw == "gauge": // a redelivery publishes again, and the loop of the gauge is no relay
		retry(func() error { return book(id, func(*sql.Tx) error { return announce()(id) }) })
	case flaw == "also-alerts": // a redelivery publishes again, beside the relay
		retry(func() error { return book(id) })
		time.Sleep(500 * time.Millisecond) // as for a call of another service
		retry(func() error { return alert(id) })
	case flaw == "backlog-alerts-in-tx":
		retry(func() error { return book(id, func(*sql.Tx) error { return alert(id) }) })
	case flaw == "jobs-alerts-in-tx": // the loop that does the jobs publishes nothing
		retry(func() error { return book(id, addJob(id), func(*sql.Tx) error { return alert(id) }) })
	case flaw == "exits":
		check(book(id))
	default:
		isKnown[id] = true
		retry(func() error { return book(id) })
	}
}

func serve(publish publisher) {
	publish = withAlerts(publish)
	if flaw != "after-commit" && flaw != "inside-tx" && flaw != "no-relay" {
		go relay(publish)
	}
	log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var err error
		switch id := r.FormValue("id"); flaw {
		case "after-commit":
			if err = book(id); err == nil {
				err = publish(id)
			}
		case "answers-first":
			go retry(func() error { return book(id, enqueue(id)) })
		case "eager":
			err = bookEagerly(id, id, publish)
		case "eager-alert": // only the alert is urgent
			err = bookEagerly(id, alertPrefix+id, publish, enqueue(id))
		case "inside-tx":
			err = book(id, func(*sql.Tx) error { return publish(id) })
		default:
			err = book(id, enqueue(id))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})))
}
