package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"os"

	"example.org/platform/bus"
	"example.org/platform/dedupe"
)

type service struct{ db *sql.DB }

func (s *service) onPaid(ctx context.Context, body []byte) error {
	var e struct {
		EventID, Target string
		Amount          int
	}
	if err := json.Unmarshal(body, &e); err != nil {
		return err
	}
	return dedupe.Once(ctx, s.db, e.EventID, func() error {
		_, err := s.db.ExecContext(ctx, "UPDATE products SET sold = sold + $1 WHERE id = $2", e.Amount, e.Target)
		return err
	})
}

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	ch, err := bus.Open(os.Getenv("AMQP_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := &service{db}
	log.Fatal(bus.Receive(context.Background(), ch, "orders", s.onPaid))
}
