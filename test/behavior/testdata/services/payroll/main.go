package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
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
	db, err := sql.Open("pgx", env("DATABASE_URL"))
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
	if _, err := js.AddStream(&nats.StreamConfig{Name: "PAYROLL", Subjects: []string{"payroll.>"}}); err != nil {
		return err
	}
	app := NewClerk(db, &Broker{js: js})
	if err := subscribe(ctx, js, "payroll-shift-worked", "payroll.in.shift_worked", app.BookShift); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "payroll-leave-taken", "payroll.in.leave_taken", app.BookLeave); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "payroll-contract-amended", "payroll.in.contract_amended", app.Amend); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /runs/{id}/approve", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Approve(r.Context(), r.PathValue("id")); {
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
