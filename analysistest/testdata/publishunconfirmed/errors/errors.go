package errors

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

type Bus interface{ Send(topic string) error }

type stream struct{ js jetstream.JetStream }

func New(js jetstream.JetStream) Bus { return &stream{js} }

func (s *stream) Send(topic string) error {
	if _, err := s.js.Publish(context.Background(), topic, nil); err != nil {
		return fmt.Errorf("send: %w", err)
	}
	return nil
}

func wrongDiscarded(b Bus) {
	b.Send("paid")     // want dropped-error "discarded"
	_ = b.Send("paid") // want dropped-error "discarded"
	go b.Send("paid")  // want dropped-error "discarded"
}

func wrongPrinted(b Bus) error {
	if err := b.Send("paid"); err != nil { // want logged-error "only logged"
		log.Printf("send: %s", err.Error())
	}
	return nil
}

func rightReturned(b Bus) error {
	return b.Send("paid") // verdict confirmed
}

func rightFatal(b Bus) {
	if err := b.Send("paid"); err != nil { // verdict confirmed
		log.Fatal(err)
	}
}

func rightRetried(b Bus) {
	for {
		err := b.Send("paid") // verdict confirmed
		if err == nil {
			break
		}
		log.Print(err)
	}
}

func rightStatus(b Bus, w http.ResponseWriter, _ *http.Request) {
	if err := b.Send("paid"); err != nil { // verdict confirmed
		http.Error(w, "try again", http.StatusBadGateway)
	}
}

func rightNotAcked(b Bus, m jetstream.Msg) {
	if err := b.Send("paid"); err != nil { // verdict confirmed
		log.Print(err)
		return
	}
	m.Ack()
}

func rightPassedOn(b Bus, failures chan<- error) {
	failures <- b.Send("paid") // verdict error-unfollowed
}

func rightCounted(b Bus, topics []string) (failed int) {
	for _, topic := range topics {
		if b.Send(topic) != nil { // verdict error-unfollowed
			failed++
		}
	}
	return failed
}

func rightWakeUp(b Bus, db *sql.DB) {
	db.Exec("INSERT INTO outbox (topic) VALUES ('paid')")
	b.Send("wake") // verdict stored-copy
}

func rightRecorded(dlq Bus, db *sql.DB, id string) {
	dlq.Send("jobs.dlq") // verdict stored-copy
	db.Exec("UPDATE jobs SET state = 'dead' WHERE id = $1", id)
}

func rightOtherRule(b Bus, db *sql.DB, id string) {
	db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id)
	if err := b.Send("paid"); err != nil { // verdict logged-after-write
		log.Print(err)
	}
}

func wrongRequired(b Bus) {
	b.Send("presence")        // verdict declared-delivery
	b.Send("cpu.metrics")     // verdict telemetry-name
	b.Send("billing.metrics") // want dropped-error "discarded"
}

var queue = make(chan string, 100)

func rightQueued() {
	queue <- "paid" // verdict confirmed-later
}

func wrongWorker(b Bus) {
	for topic := range queue {
		switch err := b.Send(topic).(type) { // want logged-error "only logged"
		case nil:
		default:
			log.Print(err)
		}
	}
}

func rightTally(b Bus, topics []string) {
	failed := 0
	for _, topic := range topics {
		if b.Send(topic) != nil { // verdict error-unfollowed
			failed++
		}
	}
	fmt.Println(failed)
}

type syncer struct{ version, sent int }

func (s *syncer) done() { s.sent = s.version }

func (s *syncer) rightStaysPending(b Bus) {
	if err := b.Send("state"); err != nil { // verdict error-unfollowed
		log.Print(err)
		return
	}
	s.done()
}

func rightPeriodic(b Bus) {
	for range time.Tick(time.Minute) {
		b.Send("state") // verdict error-unfollowed
	}
}

func wrongWithBackoff(b Bus, c jetstream.Consumer) {
	for {
		m, err := c.Next()
		if err != nil {
			time.Sleep(time.Second)
			continue
		}
		b.Send("paid") // want dropped-error "discarded"
		m.Ack()
	}
}
