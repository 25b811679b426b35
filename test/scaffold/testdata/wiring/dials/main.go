// Each function dials one broker until it answers.
package main

import (
	"database/sql"
	"fmt"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func withElse(address func() string) (connection *amqp.Connection) {
	for failures := 0; ; time.Sleep(time.Duration(failures) * time.Second) {
		c, err := amqp.Dial(address())
		if err != nil {
			failures++
		} else {
			connection = c
			break
		}
	}
	return connection
}

func whileNil(host string) (conn *amqp.Connection) {
	for conn == nil {
		url := fmt.Sprintf("amqp://%s@%s/", os.Getenv("USER"), host)
		c, err := amqp.Dial(url)
		if err == nil {
			conn = c
		}
	}
	return conn
}

func afterFailure(url string) *amqp.Connection {
	conn, err := amqp.Dial(url)
	for err != nil {
		conn, err = amqp.Dial(url)
	}
	return conn
}

func onTicks(url string, stop chan bool) *amqp.Connection {
	for {
		select {
		case <-stop:
			return nil
		case <-time.After(time.Second):
			conn, err := amqp.Dial(url)
			if err != nil {
				continue
			}
			return conn
		}
	}
}

func dial(url string) (*amqp.Connection, error) { return amqp.Dial(url) }

func withDelays(url string) *amqp.Connection {
	for _, delay := range []time.Duration{time.Second, time.Minute} {
		if conn, err := dial(url); err == nil {
			return conn
		}
		time.Sleep(delay)
	}
	return nil
}

func pay(db *sql.DB, a, b, c, d, e *amqp.Channel) {
	db.Exec("UPDATE orders SET paid = true")
	a.Publish("", "paid", false, false, amqp.Publishing{})
	b.Publish("", "paid", false, false, amqp.Publishing{})
	c.Publish("", "paid", false, false, amqp.Publishing{})
	d.Publish("", "paid", false, false, amqp.Publishing{})
	e.Publish("", "paid", false, false, amqp.Publishing{})
}

func main() {
	db, _ := sql.Open("pgx", "")
	a, _ := withElse(func() string { return os.Args[1] }).Channel()
	b, _ := whileNil(os.Args[2]).Channel()
	c, _ := afterFailure(os.Args[3]).Channel()
	d, _ := onTicks(os.Args[4], nil).Channel()
	e, _ := withDelays(os.Args[5]).Channel()
	pay(db, a, b, c, d, e)
}
