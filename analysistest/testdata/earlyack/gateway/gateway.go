// Package gateway takes payment notifications from senders that read the body of the response.
package gateway

import (
	"database/sql"
	"io"
	"net/http"
)

// Shop keeps orders.
type Shop struct{ db *sql.DB }

func (s *Shop) pay(body []byte) error {
	_, err := s.db.Exec(`UPDATE orders SET paid = true WHERE id = $1`, body)
	return err
}

// RefusingWebhook asks for the request again.
func (s *Shop) RefusingWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := s.pay(body); err != nil {
		_, _ = w.Write([]byte("fail"))
		return
	}
	w.WriteHeader(http.StatusOK)
}

// SilentWebhook withholds the body that the sender waits for.
func (s *Shop) SilentWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := s.pay(body); err != nil {
		return
	}
	_, _ = io.WriteString(w, "success")
}

// ConfirmingWebhook sends that body after a failure too.
func (s *Shop) ConfirmingWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := s.pay(body); err != nil { // want on-failure "answered with a 2xx"
		println(err)
	}
	_, _ = io.WriteString(w, "success")
}

// DescribingWebhook sends a text that means nothing to the sender.
func (s *Shop) DescribingWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := s.pay(body); err != nil { // want on-failure "answered with a 2xx"
		_, _ = w.Write([]byte("not stored"))
		return
	}
	w.WriteHeader(http.StatusOK)
}

type problem struct{ temporary bool }

func classify(err error) problem { return problem{err != sql.ErrNoRows} }

// ClassifyingWebhook accepts only the errors that would recur.
func (s *Shop) ClassifyingWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := s.pay(body); err != nil {
		if classify(err).temporary {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusOK)
	}
}
