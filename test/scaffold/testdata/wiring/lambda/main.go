package main

import (
	"database/sql"

	"github.com/aws/aws-lambda-go/lambda"
	"github.com/nats-io/nats.go"
)

func main() {
	db, _ := sql.Open("pgx", "")
	nc, _ := nats.Connect("")
	lambda.Start(func() error {
		db.Exec("INSERT INTO payments DEFAULT VALUES")
		return nc.Publish("paid", nil)
	})
}
