// Each dial looks the same in every round, but reaches several brokers.
package main

import (
	"database/sql"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

var a, b, c, d *amqp.Connection

type cluster struct{ url string }

func (c *cluster) next() { c.url += "1" }

func connect(nodes *cluster, urls chan string) {
	for _, url := range os.Args {
		a, _ = amqp.Dial(url)
	}
	for url := range urls {
		b, _ = amqp.Dial(url)
	}
	for range 2 {
		c, _ = amqp.Dial(nodes.url)
		nodes.next()
	}
	url := os.Getenv("FIRST")
	d, _ = amqp.Dial(url)
	url = os.Getenv("SECOND")
	d, _ = amqp.Dial(url)
}

func pay(db *sql.DB) {
	first, _ := a.Channel()
	second, _ := b.Channel()
	third, _ := c.Channel()
	fourth, _ := d.Channel()
	db.Exec("UPDATE orders SET paid = true")
	first.Publish("", "paid", false, false, amqp.Publishing{})
	second.Publish("", "paid", false, false, amqp.Publishing{})
	third.Publish("", "paid", false, false, amqp.Publishing{})
	fourth.Publish("", "paid", false, false, amqp.Publishing{})
}

func main() {
	db, _ := sql.Open("pgx", "")
	connect(&cluster{}, nil)
	pay(db)
}
