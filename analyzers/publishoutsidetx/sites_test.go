package publishoutsidetx

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestSiteCases covers the cases that show only in the verdicts of a whole run. In its
// programs, "---" precedes further settings.
func TestSiteCases(t *testing.T) {
	const (
		send  = `func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }` + "\n"
		place = `func place(id string) error {
			tx, _ := db.Begin()
			tx.Exec("DELETE FROM carts WHERE id = $1", id)
			tx.Exec("INSERT INTO outbox (body) VALUES ($1)", id)
			return tx.Commit()
		}` + "\n"
		declared = `---<<~outbox: {tables: [outbox]}>>`
	)
	answered := func(t *testing.T, src string) (names []string) {
		src, more, _ := strings.Cut(src, "---")
		pass := check.NewPass(Name, enginetest.BuildWith(t, library+more, declarations+send+src).Result)
		Run(pass)
		for _, r := range pass.Results() {
			for _, why := range r.Reasons {
				names = append(names, why.Case)
			}
		}
		return names
	}
	for name, src := range map[string]string{
		"outboxOnlyByName":    do("place(id)") + place + declared,
		"wakeUpWithoutOutbox": do("place(id)", "send(id)") + place + declared,
		"relayThatWrites": `func Relay() {
			var id string
			db.QueryRow("SELECT body FROM outbox").Scan(&id)
			<<db.Exec("INSERT INTO parcels (id) VALUES ($1)", id)~>>
			if send(id) == nil { db.Exec("DELETE FROM outbox WHERE id = $1", id) }
		}` + "\n" + do("place(id)") + place,
		"writeAfterPublish": `func Do(<<r *http.Request~r http.Header>>, id string) {
			db.QueryRow("SELECT id FROM orders LIMIT 1").Scan(&id); send(id); save(id) }`,
		"writeBesideGoroutine": `func Do(id string) { go func() { send(id) }(); <<save(id)~>> }`,
		"missedWrite":          `func Do(<<tx *sql.Tx, ~>>id string) error { return send(id) }`,
	} {
		enginetest.NearMiss(t, "publishoutsidetx."+name, src, answered)
	}
	for name, publishInLoop := range map[string]string{
		"writeAfterPublish": `func Do(r *http.Request, id string) {
			db.QueryRow("SELECT id FROM orders LIMIT 1").Scan(&id); for range id { send(id) }; <<save(id)~>> }`,
		"writeBesideGoroutine": `func Do(id string, parts []string) {
			for _, p := range parts { go func() { send(p) }() }; <<save(id)~>> }`,
		"logAfterPublish": `func Do(id string, parts []string) {
			for range parts { send(id) }; <<db.Exec("INSERT INTO lot_logs (id) VALUES ($1)", id)~>> }`,
	} {
		enginetest.NearMiss(t, "publishoutsidetx."+name, publishInLoop, answered)
	}
	for _, bus := range []string{
		`var listeners []any
			func on(f func(string)) { <<listeners = append(listeners, f)~f("")>> }
			func Start() { on(func(id string) { send(id) }) }`,
		`func Forward(ids <<chan ~[]>>string) { for <<id~_, id>> := range ids { send(id) } }`,
	} {
		enginetest.NearMiss(t, "publishoutsidetx.missedWrite", bus, answered)
	}
	enginetest.NearMiss(t, "publishoutsidetx.missedWrite", `func Do(id string) error {
		tx, _ := db.Begin()
		go func() { send(id) }()
		tx.Exec("<<UPDATE orders SET state = 'paid'~SELECT 1>>")
		return tx.Commit() }`, answered)
}
