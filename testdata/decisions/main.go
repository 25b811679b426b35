// The program has one entry of each kind that a report can have. entries.txt lists their lines.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var db *sql.DB

func main() {
	conn, err := nats.Connect(nats.DefaultURL)
	if err != nil {
		log.Fatal(err)
	}
	js, _ := jetstream.New(conn)
	s := &Service{bus: &Bus{js}, feed: &Feed{js: js}}
	for path, handle := range map[string]func(context.Context, string) error{
		"/rename": s.Rename, "/delete": s.Delete, "/place": s.Place, "/cancel": s.Cancel, "/pin": s.Pin, "/unpin": s.Unpin,
	} {
		http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			if handle(r.Context(), r.FormValue("id")) != nil {
				w.WriteHeader(http.StatusInternalServerError)
			}
		})
	}
	old, _ := conn.JetStream()
	old.Subscribe("boards", onBoard, nats.ManualAck())
	old.Subscribe("payments", onPayment, nats.ManualAck())
	old.Subscribe("pages", onPage, nats.ManualAck())
	old.Subscribe("signups", onSignup, nats.ManualAck())
	old.Subscribe("beats", onBeat, nats.ManualAck())
	log.Fatal(http.ListenAndServe("localhost:8080", nil))
}
