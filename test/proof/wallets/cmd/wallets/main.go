// Wallets serves the operations that the examples test as functions. It shows the linter who calls them.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/proof/wallets"
)

func main() {
	pool := must(pgxpool.New(context.Background(), os.Getenv("DATABASE_URL")))
	service := wallets.Wallets{Pool: pool, Jobs: must(wallets.NewJobs(pool)), Writer: wallets.NewWriter(os.Getenv("KAFKA_BROKERS"))}
	ch := must(must(amqp091.Dial(os.Getenv("AMQP_URL"))).Channel())
	go consumeCredits(service, ch)
	go consumeLimits(service, ch)
	http.HandleFunc("POST /close", func(w http.ResponseWriter, r *http.Request) {
		answer(w, service.Close(r.Context(), r.FormValue("wallet")))
	})
	http.HandleFunc("POST /remind", func(w http.ResponseWriter, r *http.Request) {
		answer(w, service.Remind(r.Context(), r.FormValue("wallet")))
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func consumeCredits(service wallets.Wallets, ch *amqp091.Channel) {
	deliveries, err := ch.Consume("credits", "", false, false, false, false, nil)
	if err != nil {
		log.Fatal(err)
	}
	for d := range deliveries {
		var credit wallets.Credit
		switch {
		case json.Unmarshal(d.Body, &credit) != nil:
			d.Reject(false)
		case service.OnCredit(context.Background(), credit) != nil:
			d.Nack(false, true)
		default:
			d.Ack(false)
		}
	}
}

func consumeLimits(service wallets.Wallets, ch *amqp091.Channel) {
	deliveries, err := ch.Consume("limits", "", false, false, false, false, nil)
	if err != nil {
		log.Fatal(err)
	}
	for d := range deliveries {
		var limit wallets.Limit
		switch {
		case json.Unmarshal(d.Body, &limit) != nil:
			d.Reject(false)
		case service.OnLimit(context.Background(), limit) != nil:
			d.Nack(false, true)
		default:
			d.Ack(false)
		}
	}
}

func answer(w http.ResponseWriter, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
