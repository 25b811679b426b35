// Command services takes the URL of a database, and the number of times that each message is delivered.
// For each of many entities, it delivers two messages and runs a request, all at once.
//
// The test adds a file with the functions handle and request, and the naming strategy.
package main

import (
	"log"
	"os"
	"strconv"
	"sync"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"
)

const entities = 60

type Event struct {
	EventID, ID, ItemID string
	Cents, Version      int64
}

type ProcessedMessage struct {
	MessageID string `gorm:"primaryKey"`
}

func (ProcessedMessage) TableName() string { return "processed_messages" }

type Order struct {
	ID       string
	Complete bool
	Cents    int64
}

type OrderItem struct {
	ID, OrderID      string
	Picked, Quantity int
}

// A Line is another model of the table of OrderItem.
type Line struct {
	ID, OrderID      string
	Picked, Quantity int
}

func (Line) TableName() string { return "order_items" }

// An OpenItem is a row of a view.
type OpenItem struct{ OrderID string }

type Payment struct {
	ID             string
	Paid           bool
	Cents, Version int64
}

type PaymentRecord struct {
	ID        uint
	PaymentID string
}

// A Transfer is another model of the table of PaymentRecord.
type Transfer struct {
	ID        uint
	PaymentID string
}

func (Transfer) TableName() string { return "payment_records" }

// An OrderRecord is a line of the history of an order.
type OrderRecord struct {
	ID      uint
	OrderID string
}

// Person is stored in the table people.
type Person struct {
	ID        uint
	PaymentID string
}

func main() {
	db, err := gorm.Open(postgres.Open(os.Args[1]), &gorm.Config{NamingStrategy: naming, Logger: logger.Discard, SkipDefaultTransaction: true})
	if err != nil {
		log.Fatal(err)
	}
	if pool, err := db.DB(); err == nil {
		pool.SetMaxIdleConns(8)
	}
	copies, _ := strconv.Atoi(os.Args[2])
	for i := range entities {
		var wg sync.WaitGroup
		id := strconv.Itoa(i)
		for range copies {
			wg.Go(func() { deliver(db, Event{"a" + id, id, "a" + id, 1, 1}) })
			wg.Go(func() { deliver(db, Event{"b" + id, id, "b" + id, 1, 2}) })
		}
		if err := request(db, id); err != nil {
			log.Fatal(err)
		}
		wg.Wait()
	}
}

// deliver delivers a message, and once more after an error.
func deliver(db *gorm.DB, e Event) {
	if handle(db, e) == nil {
		return
	}
	if err := handle(db, e); err != nil {
		log.Fatal(err)
	}
}
