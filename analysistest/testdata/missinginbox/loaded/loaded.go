// Package loaded runs statements that are loaded from files, assembled or prepared by a helper.
package loaded

import (
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"fmt"
	"os"
	"strings"

	"github.com/jmoiron/sqlx"
	amqp "github.com/rabbitmq/amqp091-go"
)

const schema = `CREATE TABLE purse_moves (id bigserial PRIMARY KEY, purse text); CREATE TABLE purse_fees (id text PRIMARY KEY, purse text)`

var (
	db      *sql.DB
	queries map[string]string
	tagged  struct {
		Raise string `query:"raise-purse"`
	}
)

type preparer interface {
	PrepareNamed(query string) (*sqlx.NamedStmt, error)
}

func get[T any](p preparer, query string, arg any) (out T, err error) {
	stmt, err := p.PrepareNamed(query)
	if err != nil {
		return out, err
	}
	return out, stmt.Get(&out, arg)
}

func apply(p preparer, kind, id string, n int) (err error) {
	switch kind {
	case "tag":
		err = db.QueryRow(tagged.Raise, n, id).Scan(&n) // want no-dedupe "coins"
	case "key":
		err = db.QueryRow(queries["raise-purse"], n, id).Scan(&n) // want no-dedupe "coins"
	case "idempotent":
		_, err = db.Exec(queries["empty-purse"], id)
	case "file":
		text, _ := os.ReadFile("sql/fill_purse.sql")
		_, err = db.Exec(string(text), n, id) // want no-dedupe "coins"
	case "helper":
		_, err = get[int](p, "UPDATE purses SET coins = coins + :n WHERE id = :id RETURNING coins", map[string]any{"n": n, "id": id}) // want no-dedupe "coins"
	case "builder":
		var b strings.Builder
		var args []any
		b.WriteString("INSERT INTO purse_moves (purse) VALUES")
		b.WriteByte(' ')
		for i := range n {
			if i > 0 {
				b.WriteString(", ")
			}
			b.WriteString("(?)")
			args = append(args, id)
		}
		_, err = db.Exec(b.String(), args...) // want no-dedupe "purse_moves"
	case "join":
		var rows []string
		var args []any
		for range n {
			rows, args = append(rows, "(?)"), append(args, id)
		}
		_, err = db.Exec(fmt.Sprintf("INSERT INTO purse_moves (purse) VALUES %s", strings.Join(rows, ",")), args...) // want no-dedupe "purse_moves"
	case "random":
		var key [16]byte
		rand.Read(key[:])
		_, err = db.Exec("INSERT INTO purse_fees (id, purse) VALUES ($1, $2)", hex.EncodeToString(key[:]), id) // want no-dedupe "purse_fees"
	}
	return err
}

func Consume(deliveries <-chan amqp.Delivery, p preparer) {
	for d := range deliveries {
		if apply(p, d.Type, d.MessageId, len(d.Body)) != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}
