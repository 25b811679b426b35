// Package hookmissing is a webhook whose lookup replaces every error, and which notes a missing row.
package hookmissing

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net"
	"net/http"

	"example.com/services/env"
)

type server struct{ db *sql.DB }

func Run(_ context.Context, db *sql.DB) error {
	http.HandleFunc("POST /webhooks/documents", server{db}.handleWebhook)
	return http.Serve(env.Must(net.Listen("unix", env.Address)), nil)
}

func (s server) handleWebhook(w http.ResponseWriter, r *http.Request) {
	var e env.Payload
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		return
	}
	text, err := s.find(e.Text)
	if err != nil {
		_, _ = s.db.Exec("INSERT INTO audit_log (text) VALUES ($1)", e.Text)
		return
	}
	if err := env.Store(r.Context(), s.db, text); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
}

func (s server) find(name string) (string, error) {
	var text string
	if err := s.db.QueryRow("SELECT name FROM known WHERE name = $1 AND (SELECT accepts($1))", name).Scan(&text); err != nil {
		return "", errors.New("unknown document")
	}
	return text, nil
}
