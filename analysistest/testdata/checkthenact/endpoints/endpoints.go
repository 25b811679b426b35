// Package endpoints claims a request in a transaction that its endpoint may not use.
package endpoints

import (
	"database/sql"
	"net/http"
)

func Once(db *sql.DB, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tx, err := db.Begin()
		if err != nil {
			return
		}
		defer tx.Rollback()
		key := r.Header.Get("Idempotency-Key")
		res, err := tx.Exec("INSERT INTO requests (key) VALUES ($1) ON CONFLICT DO NOTHING", key) // verdict handle-unresolved
		if err != nil {
			return
		}
		if n, _ := res.RowsAffected(); n == 0 {
			return
		}
		next.ServeHTTP(w, r)
		_ = tx.Commit()
	})
}
