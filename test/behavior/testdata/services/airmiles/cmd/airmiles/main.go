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

	"example.com/airmiles/internal/loyalty"
	_ "github.com/jackc/pgx/v5/stdlib"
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
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	if _, err := js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "AIRMILES", Subjects: []string{"airmiles.>"}}); err != nil {
		return err
	}
	app := loyalty.NewProgram(db, &Broker{js: js})
	l := &listener{app: app}
	if err := subscribe(ctx, js, "airmiles-segment-flown", "airmiles.in.segment_flown", l.onSegmentFlown); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "airmiles-flight-delayed", "airmiles.in.flight_delayed", l.onFlightDelayed); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "airmiles-tier-assessed", "airmiles.in.tier_assessed", l.onTierAssessed); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /vouchers/{id}/redeem", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Redeem(r.Context(), r.PathValue("id")); {
		case errors.Is(err, loyalty.ErrNotFound):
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
