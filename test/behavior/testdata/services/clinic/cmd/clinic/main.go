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

	"example.com/clinic/internal/practice"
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
	if _, err := js.AddStream(&nats.StreamConfig{Name: "CLINIC", Subjects: []string{"clinic.>"}}); err != nil {
		return err
	}
	app := practice.NewOffice(db, &Broker{js: js})
	if err := subscribe(ctx, js, "clinic-visit-finished", "clinic.in.visit_finished", app.UseSession); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "clinic-lab-completed", "clinic.in.lab_completed", app.BillLab); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "clinic-coverage-changed", "clinic.in.coverage_changed", app.SetInsurer); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /appointments/{id}/confirm", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Confirm(r.Context(), r.PathValue("id")); {
		case errors.Is(err, practice.ErrNotFound):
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
