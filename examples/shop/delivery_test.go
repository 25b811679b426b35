//go:build delivery || lint

// These tests run the correct form of three handlers. With -wrong, they also run the faulty form, and fail:
//
//	go test -tags delivery . -wrong
package shop

import (
	"context"
	"database/sql"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	_ "github.com/jackc/pgx/v5/stdlib"

	"example.org/shop/internal/catalogue"
	"example.org/shop/internal/events"
	"example.org/shop/internal/orders"
)

var wrong = flag.Bool("wrong", false, "also test the faulty handlers")

// TestLost places an order. If the process crashes after the commit, Place never sends the event.
func TestLost(t *testing.T) {
	order := orders.Order{ID: "o2", Product: "tea", Quantity: 2}
	t.Run("right", func(t *testing.T) {
		service(func(s shop) deliverytest.Handler[orders.Order] { return s.orders.PlaceGift }).Requests(t, order)
	})
	if *wrong {
		t.Run("wrong", func(t *testing.T) {
			service(func(s shop) deliverytest.Handler[orders.Order] { return s.orders.Place }).Requests(t, order)
		})
	}
}

// TestTwice changes the stock. OnOrderPlaced does so again for each delivery.
func TestTwice(t *testing.T) {
	lines := []events.Event{
		{ID: "e1", Data: json.RawMessage(`{"product": "tea", "quantity": 2}`)},
		{ID: "e2", Data: json.RawMessage(`{"product": "tea", "quantity": 1}`)},
	}
	t.Run("right", func(t *testing.T) {
		service(func(s shop) deliverytest.Handler[events.Event] { return s.stock.OnOrderCancelled }).Messages(t, lines...)
	})
	if *wrong {
		t.Run("wrong", func(t *testing.T) {
			service(func(s shop) deliverytest.Handler[events.Event] { return s.stock.OnOrderPlaced }).Messages(t, lines...)
		})
	}
}

// TestOutOfOrder follows a parcel. OnShipmentChanged lets an old state replace a newer one.
func TestOutOfOrder(t *testing.T) {
	states := []events.Event{
		{ID: "e1", Version: 1, Data: json.RawMessage(`{"order": "o1", "state": "packed"}`)},
		{ID: "e2", Version: 2, Data: json.RawMessage(`{"order": "o1", "state": "sent"}`)},
	}
	t.Run("right", func(t *testing.T) {
		service(func(s shop) deliverytest.Handler[events.Event] { return s.orders.OnShipmentTracked }).Late(t, states...)
	})
	if *wrong {
		t.Run("wrong", func(t *testing.T) {
			service(func(s shop) deliverytest.Handler[events.Event] { return s.orders.OnShipmentChanged }).Late(t, states...)
		})
	}
}

// A shop is the part of the service that the tests build.
type shop struct {
	orders *orders.Service
	stock  *catalogue.Stock
}

// service describes the shop with the handler that choose returns.
func service[M any](choose func(shop) deliverytest.Handler[M]) deliverytest.Service[M] {
	return deliverytest.Service[M]{
		Setup: func(db *sql.DB, _ string) error {
			schema, err := os.ReadFile("migrations/001_init.sql")
			if err != nil {
				return err
			}
			_, err = db.Exec(string(schema) + `
				INSERT INTO products (id, name, cents, stock) VALUES ('tea', 'Tea', 450, 10);
				INSERT INTO orders (id, product_id, quantity, status) VALUES ('o1', 'tea', 1, 'placed')`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[M], error) {
			db, err := sql.Open("pgx", p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(func() { db.Close() })
			return choose(shop{orders.New(db, orders.NewPostgres(db), publisher{p}), catalogue.NewStock(db)}), nil
		},
	}
}

// A publisher takes the place of Kafka.
type publisher struct{ process *deliverytest.Process }

func (p publisher) Publish(_ context.Context, e events.Event) error {
	return p.process.Publish(e.Type, e)
}
