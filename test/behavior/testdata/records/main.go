// Command services takes a service, the URL of a database and a message. It delivers the message to
// each handler of the service, and once more after an error.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/services/bonus"
	"example.com/services/event"
	"example.com/services/foreign"
	"example.com/services/keyless"
	"example.com/services/narrow"
	"example.com/services/plain"
	"example.com/services/quiet"
	"example.com/services/shared"
	"example.com/services/status"
	"example.com/services/ticket"
)

func main() {
	services := map[string][]func(context.Context, *sql.DB, event.Envelope) error{
		"bonus":   {bonus.Handle},
		"foreign": {foreign.Handle},
		"keyless": {keyless.Handle},
		"narrow":  {narrow.Handle, narrow.Credit},
		"plain":   {plain.Handle},
		"quiet":   {quiet.Handle},
		"shared":  {shared.Handle, shared.Credit},
		"status":  {status.Handle},
		"ticket":  {ticket.Handle},
	}
	db, err := sql.Open("pgx", os.Args[2])
	var e event.Envelope
	if err != nil || json.Unmarshal([]byte(os.Args[3]), &e) != nil {
		log.Fatal("bad arguments")
	}
	for _, handle := range services[os.Args[1]] {
		if handle(context.Background(), db, e) == nil {
			continue
		}
		if err := handle(context.Background(), db, e); err != nil {
			log.Fatal(err)
		}
	}
}
