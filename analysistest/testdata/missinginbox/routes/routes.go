// Package routes has webhooks that only a route or a signed query identifies.
package routes

import (
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"io"
	"net/http"
)

type API struct {
	db  *sql.DB
	key []byte
}

func (a *API) Mount(mux *http.ServeMux) {
	mux.HandleFunc("/webhooks/bank", a.bank)
	mux.HandleFunc("/gifts", a.gift)
	mux.HandleFunc("/result", a.notify)
}

func (a *API) bank(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	a.db.Exec(`UPDATE purses SET coins = coins + 1 WHERE id = $1`, body) // want no-dedupe
}

// gift is an ordinary endpoint, which no sender retries.
func (a *API) gift(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	a.db.Exec(`UPDATE purses SET coins = coins + 1 WHERE id = $1`, body)
}

func (a *API) notify(w http.ResponseWriter, r *http.Request) {
	mac := hmac.New(sha256.New, a.key)
	mac.Write([]byte(r.FormValue("id")))
	if hmac.Equal(mac.Sum(nil), []byte(r.FormValue("mac"))) {
		a.db.Exec(`UPDATE purses SET coins = coins + 1 WHERE id = $1`, r.FormValue("id")) // want no-dedupe
	}
}
