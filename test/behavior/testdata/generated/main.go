// Command generated places the orders in $ORDERS through a service that has no outbox. If $OUTAGE is
// set, the service has lost its connection, which a relay does not share.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"

	"example.com/services/blamed"
	"example.com/services/carried"
	"example.com/services/channel"
	"example.com/services/deferred"
	"example.com/services/request"
	"example.com/services/spawned"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	check(err)
	conn, err := amqp.Dial(os.Getenv("BROKER"))
	check(err)
	ch, err := conn.Channel()
	check(err)
	other, err := conn.Channel()
	check(err)
	third, err := conn.Channel()
	check(err)
	fourth, err := conn.Channel()
	check(err)
	fifth, err := conn.Channel()
	check(err)
	sixth, err := conn.Channel()
	check(err)
	if os.Getenv("OUTAGE") != "" {
		check(conn.Close())
	}
	direct := channel.New(db, ch)
	layered := carried.New(db, other)
	background := spawned.New(db, third)
	endpoint := request.New(db, fourth)
	http.HandleFunc("POST /orders", endpoint.Place)
	strict := blamed.New(db, fifth)
	http.HandleFunc("POST /blamed", strict.Place)
	for _, id := range strings.Fields(os.Getenv("ORDERS")) {
		switch os.Args[1] {
		case "channel":
			log.Println(direct.Place(ctx, os.Getenv("QUEUE"), id))
		case "spawned":
			log.Println(background.Place(ctx, os.Getenv("QUEUE"), id))
		case "request":
			log.Println("status", post("/orders?id="+id+"&queue="+os.Getenv("QUEUE")))
		case "blamed":
			log.Println("status", post("/blamed?id="+id+"&queue="+os.Getenv("QUEUE")))
		case "deferred":
			log.Println("status", deferred.Place(ctx, db, sixth, os.Getenv("QUEUE"), id) == nil)
		default:
			log.Println(layered.Place(ctx, os.Getenv("QUEUE"), id))
		}
	}
	log.Println("done")
	select {}
}

// post serves a request and returns its status. Like a server, it then cancels the request's context.
func post(target string) int {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	w := httptest.NewRecorder()
	http.DefaultServeMux.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "POST", target, nil))
	return w.Code
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
