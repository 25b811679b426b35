// Command injected gets its reader by reflection and reads through a wrapper.
package main

import (
	"context"
	"database/sql"
	"reflect"

	"github.com/segmentio/kafka-go"

	"example.org/testdata/earlyack/injected/broker"
)

var db *sql.DB

func next(r *kafka.Reader) (kafka.Message, error) { return r.ReadMessage(context.Background()) }

func consume(r *kafka.Reader) error {
	for {
		m, err := next(r) // want auto-ack
		if err != nil {
			return err
		}
		if _, err := db.Exec("DELETE FROM stamps WHERE id = $1", m.Value); err != nil {
			return err
		}
	}
}

func main() { reflect.ValueOf(consume).Call(reflect.ValueOf(broker.NewReader).Call(nil)) }
