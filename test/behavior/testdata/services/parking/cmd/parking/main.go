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

	"example.com/parking/internal/garage"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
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
	js, err := conn.JetStream()
	if err != nil {
		return err
	}
	if _, err := js.AddStream(&nats.StreamConfig{Name: "PARKING", Subjects: []string{"parking.>"}}); err != nil {
		return err
	}
	app := garage.NewOperator(db, &Broker{js: js})
	if err := consume(ctx, js, "parking-worker", "parking.in.*", app); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /permits/{id}/issue", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Issue(r.Context(), r.PathValue("id")); {
		case errors.Is(err, garage.ErrNotFound):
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
