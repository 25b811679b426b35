package recovery_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestRetryJobIsNoOutboxRelay(t *testing.T) {
	const job = `
func Add(id string) { db.Exec("INSERT INTO devices (id) VALUES ($1)", id) }
func Retry() { for range time.Tick(1) {
	rows, _ := db.Query("SELECT id FROM devices WHERE tries < 5")
	for rows.Next() {
		var id string
		rows.Scan(&id)
		ch.Publish("", "wake", false, false, amqp.Publishing{Body: []byte(id)})
		db.Exec("UPDATE devices SET tries = tries + 1 WHERE id = $1", id)
	}
} }
`
	for otherUse, want := range map[string]int{
		``: 1,
		`func Rename(id, name string) { db.Exec("UPDATE devices SET name = $2 WHERE id = $1", id, name) }`: 0,
	} {
		index := enginetest.Build(t, job+otherUse).Recovery
		if all, got := len(index.Relays()), len(index.OutboxRelays()); all != 1 || got != want {
			t.Errorf("with %q: %d of %d relays drain an outbox, want %d of 1", otherUse, got, all, want)
		}
	}
}
