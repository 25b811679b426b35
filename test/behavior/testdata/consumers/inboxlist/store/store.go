// Package store keeps documents.
package store

import (
	"context"
	"database/sql"
	"encoding/json"
)

type Trip struct {
	ID      string
	Tickets []string
}

type Trips struct{ db *sql.DB }

func New(db *sql.DB) *Trips { return &Trips{db} }

// Update runs a function between a read and a write.
func (s *Trips) Update(ctx context.Context, id string, change func(*Trip) error) error {
	var data []byte
	if err := s.db.QueryRowContext(ctx, "SELECT data FROM lists WHERE id = $1", id).Scan(&data); err != nil {
		return err
	}
	var t Trip
	if err := json.Unmarshal(data, &t); err != nil {
		return err
	}
	if err := change(&t); err != nil {
		return err
	}
	data, err := json.Marshal(t)
	if err != nil {
		return err
	}
	_, err = s.db.ExecContext(ctx, "UPDATE lists SET data = $1 WHERE id = $2", data, id)
	return err
}
