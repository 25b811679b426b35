// Package signed has a webhook that no name identifies.
package signed

import (
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"io"
	"net/http"
)

type Till struct {
	db  *sql.DB
	key []byte
}

func (t *Till) same(data []byte, sum string) bool {
	mac := hmac.New(sha256.New, t.key)
	mac.Write(data)
	return hmac.Equal(mac.Sum(nil), []byte(sum))
}

// Incoming authenticates the body, as the senders of webhooks require.
func (t *Till) Incoming(_ http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || !t.same(body, r.Header.Get("X-Sum")) {
		return
	}
	t.db.Exec("UPDATE tills SET cents = cents + 100 WHERE id = $1", body) // want no-dedupe "cents"
}

// Topup authenticates a user. Nothing redelivers the request.
func (t *Till) Topup(_ http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || !t.same([]byte(r.Header.Get("X-User")), r.Header.Get("X-Sum")) {
		return
	}
	t.db.Exec("UPDATE tills SET cents = cents + 100 WHERE id = $1", body)
}
