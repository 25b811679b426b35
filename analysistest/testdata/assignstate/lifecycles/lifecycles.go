// Package lifecycles stores states whose order the settings declare, or only their names suggest.
package lifecycles

import (
	"context"
	"database/sql"
	"encoding/json"
	"net/http"

	"example.org/testdata/assignstate/lifecycles/payments"
)

type Notice struct {
	ID, Reason string
	Status     payments.Status
}

type Store struct {
	db    *sql.DB
	cards *payments.Repo
}

func (s *Store) Correct(w http.ResponseWriter, r *http.Request) {
	if err := s.cards.SetStatus(r.Context(), r.FormValue("id"), payments.Status(r.FormValue("status"))); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

func (s *Store) release(ctx context.Context, id string) error {
	_, err := s.db.ExecContext(ctx, `DELETE FROM seat_holds WHERE payment_id = $1`, id)
	return err
}

func (s *Store) book(ctx context.Context, id string) error {
	_, err := s.db.ExecContext(ctx, `INSERT INTO takings (payment_id) VALUES ($1) ON CONFLICT DO NOTHING`, id)
	return err
}

// Paid has a duplicate check, which a late message passes.
//
//deliverylint:handler
func (s *Store) Paid(ctx context.Context, n Notice) error {
	p, err := s.cards.Find(ctx, n.ID)
	if err != nil {
		return err
	}
	if p.Status == payments.StatusPaid {
		return nil
	}
	return s.cards.SetStatus(ctx, p.ID, payments.StatusPaid) // want unguarded
}

// Failed must not release the seats of a payment that is paid.
//
//deliverylint:handler
func (s *Store) Failed(ctx context.Context, n Notice) error {
	p, err := s.cards.Find(ctx, n.ID)
	if err != nil {
		return err
	}
	if err := s.cards.SetStatus(ctx, p.ID, payments.StatusFailed); err != nil { // want unguarded
		return err
	}
	return s.release(ctx, p.ID)
}

// Callback copies the state, and its sender expects an answer.
//
//deliverylint:handler
func (s *Store) Callback(w http.ResponseWriter, r *http.Request) {
	var n Notice
	if err := json.NewDecoder(r.Body).Decode(&n); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p, err := s.cards.Find(r.Context(), n.ID)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	if err := s.cards.SetStatus(r.Context(), p.ID, n.Status); err != nil { // want unguarded
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	_, unsent := w.Write([]byte("accepted"))
	if unsent != nil {
		println(unsent)
	}
}

// Receipt answers with data that does not exist yet where the fix returns.
//
//deliverylint:handler
func (s *Store) Receipt(w http.ResponseWriter, r *http.Request) {
	var n Notice
	if err := json.NewDecoder(r.Body).Decode(&n); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p, err := s.cards.Find(r.Context(), n.ID)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	if err := s.cards.SetStatus(r.Context(), p.ID, n.Status); err != nil { // want unguarded
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	receipt := map[string]string{"id": p.ID}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(receipt)
}

// Unread has no row to compare, and shares its statement.
//
//deliverylint:handler
func (s *Store) Unread(ctx context.Context, n Notice) error {
	return s.cards.SetStatus(ctx, n.ID, payments.StatusFailed) // want unguarded
}

// Assigned passes the new state in the field that had the stored one.
//
//deliverylint:handler
func (s *Store) Assigned(ctx context.Context, n Notice) error {
	p, err := s.cards.Find(ctx, n.ID)
	if err != nil {
		return err
	}
	p.Status = payments.StatusFailed
	return s.cards.SetStatus(ctx, p.ID, p.Status) // want unguarded
}

// Released has acted on the message before it stores the state.
//
//deliverylint:handler
func (s *Store) Released(ctx context.Context, n Notice) error {
	p, err := s.cards.Find(ctx, n.ID)
	if err != nil {
		return err
	}
	if err := s.release(ctx, p.ID); err != nil {
		return err
	}
	return s.cards.SetStatus(ctx, p.ID, payments.StatusFailed) // want unguarded
}
