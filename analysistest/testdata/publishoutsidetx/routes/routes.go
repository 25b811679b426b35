// Package routes publishes in middleware that is attached to single routes.
package routes

import (
	"database/sql"
	"net/http"

	"github.com/go-chi/chi/v5"
	"github.com/segmentio/kafka-go"
)

type Garage struct {
	db  *sql.DB
	out *kafka.Writer
}

func (g *Garage) Mount(r chi.Router) {
	r.With(g.afterWrite).Post("/park", g.park)
	r.With(g.afterNothing).Post("/ring", g.ring)
	r.Handle("/repark", g.wrapped(http.HandlerFunc(g.park)))
}

func (g *Garage) park(w http.ResponseWriter, r *http.Request) {
	if _, err := g.db.Exec("UPDATE bays SET plate = $1 WHERE id = 1", r.FormValue("plate")); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

func (g *Garage) ring(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) }

func (g *Garage) afterWrite(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r)
		g.out.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.RawQuery)}) // want dual-write "next.ServeHTTP"
	})
}

func (g *Garage) afterNothing(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r)
		g.out.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.RawQuery)})
	})
}

func (g *Garage) wrapped(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r)
		g.out.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.RawQuery)}) // want dual-write "next.ServeHTTP"
	})
}
