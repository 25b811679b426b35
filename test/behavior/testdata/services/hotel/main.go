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

	amqp "github.com/rabbitmq/amqp091-go"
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
	conn, err := amqp.Dial(env("BROKER_URL"))
	if err != nil {
		return err
	}
	defer conn.Close()

	app := NewReception(db, &Broker{conn: conn})
	l := &listener{app: app}
	if err := subscribe(ctx, conn, "hotel-minibar-used", "hotel.in.minibar_used", l.onMinibarUsed); err != nil {
		return err
	}
	if err := subscribe(ctx, conn, "hotel-deposit-paid", "hotel.in.deposit_paid", l.onDepositPaid); err != nil {
		return err
	}
	if err := subscribe(ctx, conn, "hotel-room-inspected", "hotel.in.room_inspected", l.onRoomInspected); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /bookings/{id}/check-in", func(w http.ResponseWriter, r *http.Request) {
		switch err := app.CheckIn(r.Context(), r.PathValue("id")); {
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
