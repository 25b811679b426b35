package retrycopy

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

// A query collects its arguments for one statement.
type query struct {
	db   *sql.DB
	args []any
}

func (q *query) with(arg []byte) *query {
	_ = q.db.QueryRow(`SELECT 1`)
	q.args = append(q.args, arg)
	return q
}

func (q *query) run() error {
	_, err := q.db.Exec(`DELETE FROM notes WHERE id = $1`, q.args...)
	return err
}

// Builds keeps the message in a builder, which is no queue.
func Builds(db *sql.DB, in <-chan amqp.Delivery) {
	for d := range in {
		q := (&query{db: db}).with(d.Body)
		if d.Type == "" || q.run() == nil {
			_ = d.Ack(false)
		}
	}
}
