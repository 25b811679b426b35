// Command services runs the consumer that its argument names.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/services/amqpreject"
	"example.com/services/amqpselect"
	"example.com/services/env"
	"example.com/services/hookitems"
	"example.com/services/hookmissing"
	"example.com/services/kafkadeadline"
	"example.com/services/kafkawrapped"
)

func main() {
	services := map[string]func(context.Context, *sql.DB) error{
		"amqpreject":    amqpreject.Run,
		"amqpselect":    amqpselect.Run,
		"hookitems":     hookitems.Run,
		"hookmissing":   hookmissing.Run,
		"kafkadeadline": kafkadeadline.Run,
		"kafkawrapped":  kafkawrapped.Run,
	}
	db := env.Must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	log.Fatal(services[os.Args[1]](context.Background(), db))
}
