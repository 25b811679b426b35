// Package outages has failures that the code has a reaction to, which is wrong only in an outage.
package outages

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
)

var errUnknownRoom = errors.New("unknown room")

// Hotel keeps bookings.
type Hotel struct {
	db   *sql.DB
	done chan struct{}
}

type room struct {
	id, state string
	free      int
}

func (h *Hotel) book(ctx context.Context, id string) error {
	_, err := h.db.ExecContext(ctx, `UPDATE bookings SET state = 'booked' WHERE id = $1`, id)
	return err
}

func (h *Hotel) room(ctx context.Context, id string) (r room, err error) {
	err = h.db.QueryRowContext(ctx, `SELECT id, state, free FROM rooms WHERE id = $1`, id).Scan(&r.id, &r.state, &r.free)
	return r, err
}

func (h *Hotel) saveRoom(ctx context.Context, r room) error {
	_, err := h.db.ExecContext(ctx, `UPDATE rooms SET free = $2 WHERE id = $1`, r.id, r.free)
	return err
}

func (h *Hotel) setState(ctx context.Context, id, state string) error {
	_, err := h.db.ExecContext(ctx, `UPDATE rooms SET state = $2 WHERE id = $1`, id, state)
	return err
}

// take lowers a count in memory, so it must not run twice.
func (h *Hotel) take(ctx context.Context, id string) error {
	r, err := h.room(ctx, id)
	if err != nil {
		return err
	}
	r.free--
	return h.saveRoom(ctx, r)
}

// release computes the new count in a variable.
func (h *Hotel) release(ctx context.Context, id string) error {
	r, err := h.room(ctx, id)
	if err != nil {
		return err
	}
	free := r.free + 1
	return h.saveRoom(ctx, room{id: id, free: free})
}

func (h *Hotel) takeOnce(ctx context.Context, id string) error {
	r, err := h.room(ctx, id)
	if err != nil {
		return err
	}
	if r.state == "taken" {
		return nil
	}
	_, err = h.db.ExecContext(ctx, `UPDATE rooms SET free = free - 1, state = 'taken' WHERE id = $1`, id)
	return err
}

// addGuest turns the error of the database into text.
func (h *Hotel) addGuest(ctx context.Context, name string) error {
	if _, err := h.db.ExecContext(ctx, `INSERT INTO guests (name) VALUES ($1) ON CONFLICT DO NOTHING`, name); err != nil {
		return fmt.Errorf("add guest %q: %v", name, err)
	}
	return nil
}

// floorOf replaces it.
func (h *Hotel) floorOf(ctx context.Context, id string) (string, error) {
	var floor string
	if err := h.db.QueryRowContext(ctx, `SELECT floor FROM rooms WHERE id = $1`, id).Scan(&floor); err != nil {
		return "", errors.New("no such room")
	}
	return floor, nil
}

// priceOf does so too, and a page relies on that.
func (h *Hotel) priceOf(ctx context.Context, id string) (string, error) {
	var price string
	if err := h.db.QueryRowContext(ctx, `SELECT price FROM rooms WHERE id = $1`, id).Scan(&price); err != nil {
		return "", errors.New("no such room")
	}
	return price, nil
}

// ShowPrice handles no message.
func (h *Hotel) ShowPrice(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintln(w, fmt.Sprint(h.priceOf(r.Context(), r.FormValue("id"))))
}

func (h *Hotel) begin(ctx context.Context) (*sql.Tx, error) { return h.db.BeginTx(ctx, nil) }

// checkIn rolls back its insert, although a helper begins the transaction.
func (h *Hotel) checkIn(ctx context.Context, id string) error {
	tx, err := h.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `INSERT INTO stays (room) VALUES ($1)`, id); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE rooms SET state = 'taken' WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
}

// checkInBeside makes the insert outside that transaction.
func (h *Hotel) checkInBeside(ctx context.Context, id string) error {
	tx, err := h.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := h.db.ExecContext(ctx, `INSERT INTO stays (room) VALUES ($1)`, id); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE rooms SET state = 'taken' WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
}

// clean stores a state that does not make it skip the next attempt.
func (h *Hotel) clean(ctx context.Context, id string) error {
	r, err := h.room(ctx, id)
	if err != nil {
		return err
	}
	if r.state == "clean" {
		return nil
	}
	if err := h.setState(ctx, id, "cleaning"); err != nil {
		return err
	}
	return h.book(ctx, id)
}

// cleanOnce stores one that does.
func (h *Hotel) cleanOnce(ctx context.Context, id string) error {
	r, err := h.room(ctx, id)
	if err != nil {
		return err
	}
	if r.state == "clean" || r.state == "cleaning" {
		return nil
	}
	if err := h.setState(ctx, id, "cleaning"); err != nil {
		return err
	}
	return h.book(ctx, id)
}

// confirm asks another service first, which is harmless to repeat.
func (h *Hotel) confirm(ctx context.Context, id string) error {
	answer, err := http.Get("https://agency.example/bookings/" + id)
	if err != nil {
		return err
	}
	answer.Body.Close()
	return h.book(ctx, id)
}

// charge tells another service first.
func (h *Hotel) charge(ctx context.Context, id string) error {
	answer, err := http.Post("https://bank.example/charges/"+id, "", nil)
	if err != nil {
		return err
	}
	answer.Body.Close()
	return h.book(ctx, id)
}
