// The service stores orders, announces them and credits accounts.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"

	"example.org/service/credits"
	"example.org/service/orders"
	"example.org/service/parcels"
)

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	conn, err := amqp.Dial(os.Getenv("AMQP_URL"))
	if err != nil {
		log.Fatal(err)
	}
	ch, err := conn.Channel()
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Print(credits.Consume(context.Background(), db, ch)) }()
	go func() { log.Print(parcels.Consume(context.Background(), db, ch)) }()
	s := &orders.Service{DB: db, Ch: ch}
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if err := s.Place(r.Context(), r.FormValue("id")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Print(http.ListenAndServe("localhost:8080", nil))
}
