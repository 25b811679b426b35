package main

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); !errors.Is(err, http.ErrServerClosed) {
		log.Fatal(err)
	}
}

func env(key string) string {
	v := os.Getenv(key)
	if v == "" {
		log.Fatalf("%s is required", key)
	}
	return v
}

func run(ctx context.Context) error {
	db, err := pgxpool.New(ctx, env("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close()
	conn, err := nats.Connect(env("BROKER_URL"))
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	if _, err := js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "FLEET", Subjects: []string{"fleet.>"}}); err != nil {
		return err
	}
	app := NewDepot(db, &Broker{js: js})
	if err := subscribe(ctx, js, "fleet-trip-ended", "fleet.in.trip_ended", app.LogTrip); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "fleet-tank-filled", "fleet.in.tank_filled", app.BookFuel); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "fleet-driver-assigned", "fleet.in.driver_assigned", app.HandOver); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /vehicles/{id}/retire", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Retire(r.Context(), r.PathValue("id")); {
		case errors.Is(err, ErrNotFound):
			http.NotFound(w, r)
		case err != nil:
			slog.Error("request failed", "err", err)
			http.Error(w, "internal error", http.StatusInternalServerError)
		default:
			w.WriteHeader(http.StatusNoContent)
		}
	})
	srv := &http.Server{Addr: env("LISTEN_ADDR"), Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(ctx, func() { srv.Close() })
	return srv.ListenAndServe()
}
