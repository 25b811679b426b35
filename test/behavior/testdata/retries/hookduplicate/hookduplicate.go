// Package hookduplicate logs the error with which the primary key rejects a duplicate.
package hookduplicate

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"net"
	"net/http"

	"example.com/services/env"
)

func Run(_ context.Context, db *sql.DB) error {
	http.HandleFunc("POST /webhooks/documents", func(w http.ResponseWriter, r *http.Request) {
		var e env.Payload
		if json.NewDecoder(r.Body).Decode(&e) != nil {
			return
		}
		if _, err := db.Exec("INSERT INTO documents (body) VALUES ($1)", e.Text); err != nil {
			log.Print(err)
		}
		w.WriteHeader(http.StatusOK)
	})
	return http.Serve(env.Must(net.Listen("unix", env.Address)), nil)
}
