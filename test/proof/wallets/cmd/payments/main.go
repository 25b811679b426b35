// Payments takes payments over HTTP, and announces them on Kafka.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/segmentio/kafka-go"

	"github.com/deliverylint/deliverylint/test/proof/wallets"
)

func main() {
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	writer := &kafka.Writer{Addr: kafka.TCP(os.Getenv("KAFKA_BROKERS")), RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond}
	service := wallets.Wallets{Pool: pool, Writer: writer}
	go service.RelayPayments()
	http.HandleFunc("POST /payments", func(w http.ResponseWriter, r *http.Request) {
		var payment struct {
			Wallet string
			Cents  int
		}
		if err := json.NewDecoder(r.Body).Decode(&payment); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		event, _ := json.Marshal(payment)
		if err := service.Pay(r.Context(), payment.Wallet, payment.Cents, event); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
