// This command provokes four bugs of the example in the database that its argument names, and prints the outcome.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.org/shop/internal/catalogue"
	"example.org/shop/internal/events"
	"example.org/shop/internal/orders"
	"example.org/shop/internal/outbox"
	"example.org/shop/internal/shipping"
	"example.org/shop/internal/uow"
)

type broker chan events.Event

func (b broker) Publish(_ context.Context, e events.Event) error {
	if b == nil {
		return errors.New("the broker is down")
	}
	b <- e
	return nil
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx, db := context.Background(), must(sql.Open("pgx", os.Args[1]))
	value := func(query string) (v string) {
		must(0, db.QueryRow(query).Scan(&v))
		return v
	}
	must(db.Exec("INSERT INTO products VALUES ('p', 'pen', 100, 10)"))

	// An order is placed while the broker is down. The relay runs when it is back.
	order, service := orders.Order{ID: "o", Product: "p", Quantity: 1}, orders.New(db, orders.NewPostgres(db), broker(nil))
	_ = service.Place(ctx, order)
	sent := make(broker, 10)
	go outbox.NewRelay(uow.New(db), sent).Run(ctx, time.Second)
	for start := time.Now(); value("SELECT count(*) FROM outbox") != "0" && time.Since(start) < time.Minute; {
		time.Sleep(10 * time.Millisecond)
	}

	// The first of two events arrives twice.
	first, second := must(events.New("order.placed", "o", 1, order)), must(events.New("order.placed", "o", 1, order))
	for _, e := range []events.Event{first, first, second} {
		must(0, catalogue.NewStock(db).OnOrderPlaced(ctx, e))
	}

	// Its record fails once.
	parcels := shipping.New(db, sent)
	must(db.Exec("ALTER TABLE inbox ADD CONSTRAINT down CHECK (false) NOT VALID"))
	_ = parcels.OnOrderPaid(ctx, first)
	must(db.Exec("ALTER TABLE inbox DROP CONSTRAINT down"))
	for _, e := range []events.Event{first, first, second} {
		must(0, parcels.OnOrderPaid(ctx, e))
	}

	// The carrier reports before and after the order is handed over at the counter.
	report := func(state string) string {
		must(0, service.OnShipmentChanged(ctx, must(events.New("shipment.changed", "o", 1, map[string]string{"order": "o", "state": state}))))
		return value("SELECT shipping FROM orders")
	}
	early := report("packed")
	must(0, orders.NewPostgres(db).SetShipping(ctx, "o", "handed over"))
	fmt.Printf("events=%d stock=%s shipments=%s shipping=%s,%s\n",
		len(sent), value("SELECT stock FROM products"), value("SELECT count(*) FROM shipments"), early, report("sent"))
}
