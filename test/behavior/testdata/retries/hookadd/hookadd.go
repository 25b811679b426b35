// Package hookadd has a call that can fail after it has added to a total.
package hookadd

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
		if err := credit(db, e); err != nil {
			log.Print(err)
		}
		w.WriteHeader(http.StatusOK)
	})
	return http.Serve(env.Must(net.Listen("unix", env.Address)), nil)
}

func credit(db *sql.DB, e env.Payload) error {
	var cents int
	if err := db.QueryRow("SELECT cents FROM orders WHERE id = $1", e.ID).Scan(&cents); err != nil {
		return err
	}
	if _, err := db.Exec("UPDATE orders SET cents = $2 WHERE id = $1", e.ID, len(e.Text)+cents); err != nil {
		return err
	}
	return env.Store(db, e.Text)
}
