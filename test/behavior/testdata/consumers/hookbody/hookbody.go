// Package hookbody is a webhook that copies the state of a payment. Its sender waits for a certain body.
package hookbody

import (
	"context"
	"database/sql"
	"encoding/json"
	"net"
	"net/http"

	"example.com/services/env"
	"example.com/services/wallets"
)

type server struct{ payments wallets.Store }

func Run(_ context.Context, db *sql.DB) error {
	http.HandleFunc("POST /webhooks/documents", server{wallets.Store{DB: db}}.handleWebhook)
	return http.Serve(env.Must(net.Listen("unix", env.Address)), nil)
}

func (s server) handleWebhook(w http.ResponseWriter, r *http.Request) {
	var n wallets.Notice
	if err := json.NewDecoder(r.Body).Decode(&n); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p, err := s.payments.Find(r.Context(), n.ID)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	if err := s.payments.SetStatus(r.Context(), p.ID, n.Status); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	_, _ = w.Write([]byte("success"))
}
