// Command franz passes each ID in $IDS to one service, prints "done", and keeps running.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/twmb/franz-go/pkg/kgo"

	"example.com/services/headed"
	"example.com/services/inline"
	"example.com/services/offset"
	"example.com/services/pair"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	if err != nil {
		log.Fatal(err)
	}
	first, _ := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")))
	second, _ := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")), kgo.ProducerBatchMaxBytes(1024))
	third, _ := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")))
	fourth, _ := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")), kgo.DefaultProduceTopic("orders"))
	a := &inline.Service{DB: db, Kafka: first}
	b := &headed.Service{DB: db, Kafka: second}
	c := offset.New(db, third)
	d := &pair.Service{DB: db, Kafka: fourth}
	for _, id := range strings.Fields(os.Getenv("IDS")) {
		switch os.Args[1] {
		case "inline":
			log.Println(a.Place(ctx, id))
		case "headed":
			log.Println(b.Place(ctx, id))
		case "offset":
			log.Println(c.Place(ctx, id))
		case "pair":
			log.Println(d.Place(ctx, id))
		}
	}
	log.Println("done")
	time.Sleep(time.Hour)
}
