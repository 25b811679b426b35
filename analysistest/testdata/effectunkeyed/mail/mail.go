// Package mail sends mail, which has no idempotency key.
package mail

import (
	"database/sql"
	"errors"
	"net/smtp"

	"github.com/ThreeDotsLabs/watermill/message"
)

type Handler struct {
	db   *sql.DB
	addr string
	to   []string
}

func (h *Handler) Register(r *message.Router, sub message.Subscriber) {
	r.AddNoPublisherHandler("wrongUnguarded", "orders", sub, h.wrongUnguarded)
	r.AddNoPublisherHandler("wrongRecordAfter", "orders", sub, h.wrongRecordAfter)
	r.AddNoPublisherHandler("wrongInsideInbox", "orders", sub, h.wrongInsideInbox)
	r.AddNoPublisherHandler("rightClaimFirst", "orders", sub, h.rightClaimFirst)
	r.AddNoPublisherHandler("rightAlert", "orders", sub, h.rightAlert)
}

func (h *Handler) wrongUnguarded(m *message.Message) error {
	return smtp.SendMail(h.addr, nil, "shop@example.org", h.to, m.Payload) // want no-idempotency-key "sends a message"
}

func (h *Handler) wrongRecordAfter(m *message.Message) error {
	var sent bool
	if err := h.db.QueryRow(`SELECT true FROM receipts WHERE message_id = $1`, m.UUID).Scan(&sent); !errors.Is(err, sql.ErrNoRows) {
		return err
	}
	if err := smtp.SendMail(h.addr, nil, "shop@example.org", h.to, m.Payload); err != nil { // want before-record "db.Exec"
		return err
	}
	_, err := h.db.Exec(`INSERT INTO receipts (message_id) VALUES ($1)`, m.UUID)
	return err
}

func (h *Handler) wrongInsideInbox(m *message.Message) error {
	tx, err := h.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.Exec(`INSERT INTO receipts (message_id) VALUES ($1) ON CONFLICT DO NOTHING`, m.UUID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if err := smtp.SendMail(h.addr, nil, "shop@example.org", h.to, m.Payload); err != nil { // want before-commit "tx.Commit"
		return err
	}
	return tx.Commit()
}

func (h *Handler) rightClaimFirst(m *message.Message) error {
	res, err := h.db.Exec(`INSERT INTO receipts (message_id) VALUES ($1) ON CONFLICT DO NOTHING`, m.UUID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	return smtp.SendMail(h.addr, nil, "shop@example.org", h.to, m.Payload)
}

func (h *Handler) rightAlert(m *message.Message) error {
	if _, err := h.db.Exec(`DELETE FROM carts WHERE id = $1`, m.UUID); err != nil {
		return smtp.SendMail(h.addr, nil, "shop@example.org", h.to, m.Payload) // verdict error-path
	}
	return nil
}
