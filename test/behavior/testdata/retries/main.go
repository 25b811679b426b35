// Command services runs the consumer that its argument names.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/services/amqpendless"
	"example.com/services/amqpfirst"
	"example.com/services/amqplimited"
	"example.com/services/amqporder"
	"example.com/services/amqpparked"
	"example.com/services/env"
	"example.com/services/hookadd"
	"example.com/services/hookduplicate"
	"example.com/services/hooklookup"
	"example.com/services/kafkaskip"
	"example.com/services/natsdeferred"
	"example.com/services/natsfailure"
)

func main() {
	services := map[string]func(context.Context, *sql.DB) error{
		"amqpendless":   amqpendless.Run,
		"amqpfirst":     amqpfirst.Run,
		"amqplimited":   amqplimited.Run,
		"amqporder":     amqporder.Run,
		"amqpparked":    amqpparked.Run,
		"hookadd":       hookadd.Run,
		"hookduplicate": hookduplicate.Run,
		"hooklookup":    hooklookup.Run,
		"kafkaskip":     kafkaskip.Run,
		"natsdeferred":  natsdeferred.Run,
		"natsfailure":   natsfailure.Run,
	}
	db := env.Must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	if err := services[os.Args[1]](context.Background(), db); err != nil {
		log.Fatal(err)
	}
	select {}
}
