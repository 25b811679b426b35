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

	"example.com/crowdfund/internal/funding"
	"github.com/nats-io/nats.go"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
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
	db, err := gorm.Open(postgres.Open(env("DATABASE_URL")), &gorm.Config{})
	if err != nil {
		return err
	}
	conn, err := nats.Connect(env("BROKER_URL"))
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := conn.JetStream()
	if err != nil {
		return err
	}
	if _, err := js.AddStream(&nats.StreamConfig{Name: "CROWDFUND", Subjects: []string{"crowdfund.>"}}); err != nil {
		return err
	}
	app := funding.NewPlatform(db, &Broker{js: js})
	l := &listener{app: app}
	if err := subscribe(ctx, js, "crowdfund-pledge-collected", "crowdfund.in.pledge_collected", l.onPledgeCollected); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "crowdfund-sponsor-matched", "crowdfund.in.sponsor_matched", l.onSponsorMatched); err != nil {
		return err
	}
	if err := subscribe(ctx, js, "crowdfund-backer-moved", "crowdfund.in.backer_moved", l.onBackerMoved); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /campaigns/{id}/launch", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.Launch(r.Context(), r.PathValue("id")); {
		case errors.Is(err, funding.ErrNotFound):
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
