package outages

import (
	"context"
	"log"
	"net/http"
	"net/smtp"

	amqp "github.com/rabbitmq/amqp091-go"
)

// AdmitWebhook would answer 200 although a new error had skipped the work.
func (h *Hotel) AdmitWebhook(w http.ResponseWriter, r *http.Request) {
	if err := h.admit(r.Context(), r.FormValue("id")); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
}

func (h *Hotel) admit(ctx context.Context, id string) error {
	err := h.assignRoom(ctx, id) // want on-failure
	log.Print(err)
	return nil
}

func (h *Hotel) assignRoom(ctx context.Context, id string) error {
	found, _ := h.findRoom(ctx, id) // want on-failure
	if found == nil {
		return nil
	}
	return h.take(ctx, id)
}

func (h *Hotel) findRoom(ctx context.Context, id string) (*room, error) {
	var r room
	if err := h.db.QueryRowContext(ctx, `SELECT id FROM rooms WHERE id = $1`, id).Scan(&r.id); err != nil {
		return nil, err
	}
	return &r, nil
}

// AnsweredWebhook lets the error choose its answer.
func (h *Hotel) AnsweredWebhook(w http.ResponseWriter, r *http.Request) {
	err := h.air(r.Context(), r.FormValue("id"))
	switch {
	case err != nil:
		w.WriteHeader(http.StatusInternalServerError)
	default:
		w.WriteHeader(http.StatusOK)
	}
}

func (h *Hotel) air(ctx context.Context, id string) error {
	found, _ := h.findRoom(ctx, id) // want on-failure
	if found == nil {
		return nil
	}
	return h.book(ctx, id)
}

// MailsFirst would send the mail again each time a later step fails, whichever failure the fix is about.
func (h *Hotel) MailsFirst(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.mailAndTake(ctx, string(d.Body)); err != nil { // want on-failure
			log.Print(err)
		}
		_ = d.Ack(false)
	}
}

func (h *Hotel) mailAndTake(ctx context.Context, id string) error {
	found, _ := h.findRoom(ctx, id) // want on-failure
	if found == nil {
		return nil
	}
	mail(id)
	return h.take(ctx, id)
}

func mail(to string) {
	if err := smtp.SendMail("mail.example:25", nil, "desk@hotel.example", []string{to}, []byte(to)); err != nil {
		log.Print(err)
	}
}

// MailsLast repeats only the booking.
func (h *Hotel) MailsLast(ctx context.Context, msgs <-chan amqp.Delivery) {
	for d := range msgs {
		if err := h.bookAndMail(ctx, string(d.Body)); err != nil { // want on-failure
			log.Print(err)
		}
		_ = d.Ack(false)
	}
}

func (h *Hotel) bookAndMail(ctx context.Context, id string) error {
	if err := h.book(ctx, id); err != nil {
		return err
	}
	return smtp.SendMail("mail.example:25", nil, "desk@hotel.example", []string{id}, []byte(id))
}

// Billed has one handler whose duplicate check works, and one that never records a request.
func (h *Hotel) Billed(ctx context.Context) {
	go readBills(ctx, func(id string) { _ = h.billOnce(ctx, id) })
	go readBills(ctx, func(id string) { _ = h.billUnrecorded(ctx, id) })
}

func readBills(ctx context.Context, handle func(string)) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		handle(string(m.Value))
	}
}

// BilledOnce has only the handler whose check works.
func (h *Hotel) BilledOnce(ctx context.Context) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.billOnce(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

func (h *Hotel) billOnce(ctx context.Context, id string) error {
	var seen bool
	if err := h.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM bills WHERE booking = $1)`, id).Scan(&seen); err != nil {
		return err
	}
	if seen {
		return nil
	}
	_, err := h.db.ExecContext(ctx, `INSERT INTO bills (booking) VALUES ($1)`, id)
	return err
}

func (h *Hotel) billUnrecorded(ctx context.Context, id string) error {
	var seen bool
	if err := h.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM requests WHERE id = $1)`, id).Scan(&seen); err != nil {
		return err
	}
	if seen {
		return nil
	}
	_, err := h.db.ExecContext(ctx, `INSERT INTO bills (booking) VALUES ($1)`, id)
	return err
}

// Hooked also runs a function that nothing in the module provides.
func (h *Hotel) Hooked(ctx context.Context, hook func([]byte)) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.book(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
		hook(m.Value)
	}
}
