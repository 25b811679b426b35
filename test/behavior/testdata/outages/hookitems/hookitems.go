// Package hookitems is a webhook that skips the items that fail, and does not want retries.
package hookitems

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"net"
	"net/http"
	"strings"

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
	for _, word := range strings.Fields(e.Text) {
		if err := env.Store(r.Context(), s.db, word); err != nil {
			log.Print(err)
			continue
		}
	}
	// Always answer 200, so that the sender does not retry a bad event.
	w.WriteHeader(http.StatusOK)
}
