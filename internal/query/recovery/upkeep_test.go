package recovery_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// Each case answers for its program, and not for the near miss of that program.
func TestUpkeepCases(t *testing.T) {
	const (
		outbox = `func Add(id string) { db.Exec("INSERT INTO outbox (id, body) VALUES ($1, $1)", id) }` + "\n"
		inbox  = `func Consume() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { db.Exec("INSERT INTO inbox (message_id) VALUES ($1)", m.MessageId) }
		}` + "\n"
	)
	pruning, draining := (*recovery.Index).Pruning, (*recovery.Index).Draining
	for _, test := range []struct {
		name          string
		ask           func(*recovery.Index, recovery.Mailbox) verdict.Reason
		settings, src string
	}{
		{"deletedByProgram", pruning, "", inbox + `func Drop(x string) { db.Exec("DELETE FROM inbox WHERE <<seen_at <~message_id =>> $1", x) }`},
		{"doubtfulDelete", pruning, "", inbox + `func Drop(x string) { db.Exec("DELETE FROM <<inbox~carts>> WHERE message_id = $1", x) }`},
		{"declaredKept", pruning, "tables: {<<inbox~carts>>: {role: log, reason: r}}", inbox},
		{"liveRelay", draining, "", outbox + `func Relay() {
			rows, _ := db.Query("SELECT id, body FROM <<outbox~orders>>")
			for rows.Next() {
				var id, body []byte
				rows.Scan(&id, &body)
				ch.Publish("", "q", false, false, amqp.Publishing{Body: body})
				db.Exec("DELETE FROM <<outbox~orders>> WHERE id = $1", id)
			}
		}`},
		{"declaredRole", draining, "tables: {<<outbox~carts>>: {role: cdc, reason: r}}", outbox},
		{"unrecognizedUse", draining, "", outbox + `func Count() { db.QueryRow("SELECT count(*) FROM <<outbox~orders>>") }`},
		{"otherProgram", draining, "<<~tables: {outbox: {role: cdc, reason: r}}>>", outbox},
	} {
		enginetest.NearMiss(t, "recovery."+test.name, test.settings+"\f"+test.src, func(t *testing.T, both string) []string {
			settings, src, _ := strings.Cut(both, "\f")
			index := enginetest.BuildWith(t, settings, src).Recovery
			boxes := index.Mailboxes()
			if len(boxes) != 1 {
				t.Fatalf("got %d mailboxes, want 1", len(boxes))
			}
			return []string{test.ask(index, boxes[0]).Case}
		})
	}
}
