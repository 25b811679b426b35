// Command services takes a service, the URL of a database and a message. It delivers the message to
// each handler of the service, and once more after an error.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/services/bonus"
	"example.com/services/copies"
	"example.com/services/event"
	"example.com/services/foreign"
	"example.com/services/helpers"
	"example.com/services/jobs"
	"example.com/services/keyless"
	"example.com/services/layers"
	"example.com/services/layers/ledger"
	"example.com/services/narrow"
	"example.com/services/plain"
	"example.com/services/queries"
	"example.com/services/quiet"
	"example.com/services/shared"
	"example.com/services/status"
	"example.com/services/ticket"
	"example.com/services/versions"
)

func main() {
	db, err := sql.Open("pgx", os.Args[2])
	var e event.Envelope
	var update queries.ProfileUpdated
	if err != nil || json.Unmarshal([]byte(os.Args[3]), &e) != nil || json.Unmarshal([]byte(os.Args[3]), &update) != nil {
		log.Fatal("bad arguments")
	}
	db.SetMaxOpenConns(1) // a statement that misses its transaction then blocks
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	deliver := func(handle func() error) {
		if handle() == nil {
			return
		}
		if err := handle(); err != nil {
			log.Fatal(err)
		}
	}
	services := map[string][]func(context.Context, *sql.DB, event.Envelope) error{
		"bonus":   {bonus.Handle},
		"foreign": {foreign.Handle},
		"helpers": {helpers.Handle},
		"keyless": {keyless.Handle},
		"narrow":  {narrow.Handle, narrow.Credit},
		"plain":   {plain.Handle},
		"quiet":   {quiet.Handle},
		"shared":  {shared.Handle, shared.Credit},
		"status":  {status.Handle},
		"ticket":  {ticket.Handle},
	}
	for _, handle := range services[os.Args[1]] {
		deliver(func() error { return handle(ctx, db, e) })
	}
	store, generated, bank := ledger.New(db), queries.New(db), jobs.New(db)
	switch os.Args[1] {
	case "helpers/grant":
		deliver(func() error { return helpers.Grant(ctx, db, "a") })
	case "layers":
		deliver(func() error { return layers.Service{Store: store}.Handle(ctx, e) })
	case "layers/ledger":
		deliver(func() error { return errors.Join(store.Record(ctx, "1"), store.Credit(ctx, "a", 5)) })
	case "queries":
		deliver(func() error { return generated.Handle(ctx, e) })
	case "queries/db":
		deliver(func() error { return generated.Rename(ctx, update) })
	case "copies/callback":
		deliver(func() error { return copies.New(db).Refund(ctx, e) })
	case "copies/commit":
		deliver(func() error { return copies.New(db).Prize(ctx, e) })
	case "copies/claim":
		db.SetMaxOpenConns(2) // the original claims beside its transaction
		deliver(func() error { return copies.New(db).Gift(ctx, e) })
	case "versions":
		var parcel versions.ParcelUpdated
		if err := json.Unmarshal([]byte(os.Args[3]), &parcel); err != nil {
			log.Fatal(err)
		}
		deliver(func() error { return versions.Handle(ctx, db, parcel) })
	case "jobs":
		deliver(func() error { return bank.Deposit(ctx, e.ID) })
	case "jobs/reward":
		deliver(func() error { return bank.Reward(ctx, e.ID) })
	case "jobs/work":
		bank.Work(ctx)
	}
}
