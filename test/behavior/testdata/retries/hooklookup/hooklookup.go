// Package hooklookup is a webhook that mistakes a failed lookup for a missing row, in several ways.
package hooklookup

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"

	"example.com/services/env"
)

type server struct{ db *sql.DB }

type author struct{ name string }

const selectAuthor = "SELECT name FROM authors WHERE name = $1 AND (SELECT accepts($1))"

func Run(_ context.Context, db *sql.DB) error {
	http.HandleFunc("POST /webhooks/documents", server{db}.handleWebhook)
	return http.Serve(env.Must(net.Listen("unix", env.Address)), nil)
}

func (s server) handleWebhook(w http.ResponseWriter, r *http.Request) {
	var e env.Payload
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	switch e.ID {
	case "break":
		a, err := s.find(e.Text)
		if err != nil {
			break
		}
		if err := s.store(a); err != nil {
			log.Print(err)
		}
	case "and":
		if a, err := s.findOrNil(e.Text); err == nil && a != nil {
			if err := s.store(a); err != nil {
				log.Print(err)
			}
		}
	case "masked":
		if err := s.masked(e); err != nil {
			log.Print(err)
		}
	case "or":
		s.withOr(e)
	case "blank":
		s.withBlank(e)
	case "text":
		s.withText(e)
	}
	w.WriteHeader(http.StatusOK)
}

func (s server) withOr(e env.Payload) {
	a, err := s.findOrNil(e.Text)
	if err != nil || a == nil {
		log.Print("no author")
		return
	}
	if err := s.store(a); err != nil {
		log.Print(err)
	}
}

func (s server) withBlank(e env.Payload) {
	a, _ := s.find(e.Text)
	if a == nil {
		return
	}
	if err := s.store(a); err != nil {
		log.Print(err)
	}
}

func (s server) withText(e env.Payload) {
	a, err := s.findOrText(e.Text)
	if err != nil {
		log.Print(err)
		return
	}
	if err := s.store(a); err != nil {
		log.Print(err)
	}
}

func (s server) find(name string) (*author, error) {
	var a author
	err := s.db.QueryRow(selectAuthor, name).Scan(&a.name)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, fmt.Errorf("no author %s: %w", name, err)
	} else if err != nil {
		return nil, err
	}
	return &a, nil
}

func (s server) findOrNil(name string) (*author, error) {
	var a author
	err := s.db.QueryRow(selectAuthor, name).Scan(&a.name)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return &a, err
}

func (s server) findOrText(name string) (*author, error) {
	var a author
	err := s.db.QueryRow(selectAuthor, name).Scan(&a.name)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, errors.New("no author")
	}
	return &a, err
}

func (s server) store(a *author) error {
	_, err := s.db.Exec("INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", a.name)
	return err
}
