package publishoutsidetxfix_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

const deferredService = `package main;
func publish(topic string, data []byte) error { return ch.Publish("", topic, false, false, amqp.Publishing{Body: data}) }
func AddToOutbox(tx *sql.Tx, topic string, data []byte) error {
	_, err := tx.Exec("INSERT INTO outbox (topic, data) VALUES ($1, $2)", topic, data)
	return err
}
func Relay() error {
	var (id int; topic string; data []byte)
	if err := db.QueryRow("SELECT id, topic, data FROM outbox ORDER BY id").Scan(&id, &topic, &data); err != nil { return err }
	if err := publish(topic, data); err != nil { return err }
	_, err := db.Exec("DELETE FROM outbox WHERE id = $1", id)
	return err
}
func load(id string) (data []byte) { db.QueryRow("SELECT data FROM orders WHERE id = $1", id).Scan(&data); return data }
func flush()
var errDown = errors.New("down")
func main() { go Relay(); place("a") }
func place(id string) (err error) {
	tx, err := db.Begin()
	if err != nil {
		return
	}
	// begun
	defer func() {
		if err != nil {
			tx.Rollback()
			return
		}
		if err = tx.Commit(); err == nil {
			err = publish("placed", []byte(id))
		}
	}()
	_, err = tx.Exec("INSERT INTO orders (id) VALUES ($1)", id)
	// written
	return
}
`

func TestDeferredCommit(t *testing.T) {
	const (
		publish   = `err = publish("placed", []byte(id))`
		stored    = "if err = AddToOutbox(tx, \"placed\", []byte(id)); err != nil {\n\t\t\t_ = tx.Rollback()\n\t\t\treturn\n\t\t}\n\t\terr = tx.Commit()"
		otherForm = "no: in a deferred call"
	)
	for _, test := range []struct{ name, old, new, want string }{
		{"success branch", "", "", stored},
		{"early return", "== nil {\n\t\t\t" + publish + "\n\t\t}", "!= nil {\n\t\t\treturn\n\t\t}\n\t\t" + publish, stored},
		{"work before the publish", publish, "flush(); " + publish, otherForm},
		{"work after the publish", "\t}()", "\t\tflush()\n\t}()", otherForm},
		{"condition", "err == nil {", `err == nil && id != "" {`, otherForm},
		{"hidden result", "err = tx.Commit()", "err := tx.Commit()", otherForm},
		{"second result", "(err error) {", "(n int, err error) {", otherForm},
		{"comment", publish, publish + " // last", "no: drop a comment"},
		{"watched result", "// begun", "defer func() { if err != nil { flush() } }()", "no: may react"},
		{"event from the committed row", "[]byte(id))", "load(id))", "no: must stay outside"},
		{"open rows", "// written", `rows, _ := tx.Query("SELECT id FROM orders"); rows.Next()`, "no: may still be open"},
		{"fallback", `place("a")`, `if place("a") == errDown { db.Exec("INSERT INTO unsent (id) VALUES ('a')") }`, "no: may react"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := strings.Replace(deferredService, test.old, test.new, 1)
			fixtest.Expect(t, fixtest.Build(t, src), publishoutsidetx.Check(enginetest.Build(t, src).Result, nil), publishoutsidetx.Fix, test.want)
		})
	}
}
