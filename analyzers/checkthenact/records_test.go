package checkthenact_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestRecords checks that each program is reported with the first of its alternatives, and not with the second.
func TestRecords(t *testing.T) {
	const settings = `functions: {p.get: {kind: recall, key: 0}, p.set: {kind: remember, key: 0}}`
	const program = `
		func get(key string) bool
		func set(key string)
		func Run() {
			in, _ := ch.Consume("q", "", false, false, false, false, nil)
			for d := range in { if apply(d.MessageId, string(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false) }
		}
	`
	for name, src := range map[string]string{
		"inbox of a tenant": `func apply(id, body string) error {
				var known bool
				db.QueryRow("SELECT EXISTS (SELECT 1 FROM notices WHERE <<tenant_id~guest_id>> = $1 AND event_id = $2)", body, id).Scan(&known)
				if known { return nil }
				if _, err := db.Exec("INSERT INTO notices (<<tenant_id~guest_id>>, event_id, payload) VALUES ($1, $2, $1)", body, id); err != nil { return err }
				db.Exec("UPDATE bills SET paid = true WHERE id = $1", body)
				return nil
			}`,
		"unique key behind a cache": `const schema = "CREATE TABLE gardens (id serial PRIMARY KEY, handle text <<~UNIQUE>>)"
			func apply(id, body string) error { return nil }
			func CreateIdempotent(key, handle string) error {
				if get(key) { return nil }
				if _, err := db.Exec("INSERT INTO gardens (handle) VALUES ($1)", handle); err != nil { return err }
				set(key)
				return nil
			}`,
		"middleware in a table": `var routes = map[string]func(id string) error{}
			func init() { routes["vote"] = wrap(vote) }
			func apply(id, body string) error { return routes[body](id) }
			func vote(id string) error { _, err := db.Exec("UPDATE products SET votes = <<votes + ~>>1 WHERE id = $1", id); return err }
			func has(id string) bool { return db.QueryRow("SELECT 1 FROM consumed WHERE id = $1", id).Scan(new(int)) == nil }
			func wrap(next func(string) error) func(string) error {
				return func(id string) error {
					if has(id) { return nil }
					if err := next(id); err != nil { return err }
					_, err := db.Exec("INSERT INTO consumed (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
					return err
				}
			}`,
	} {
		enginetest.NearMiss(t, name, program+src, func(t *testing.T, src string) []string {
			if len(checkthenact.Check(enginetest.BuildWith(t, settings, src).Result, nil)) > 0 {
				return []string{name}
			}
			return nil
		})
	}
}

// A lookup before an insert without a unique key is one race.
func TestOneFindingForRacyInsert(t *testing.T) {
	p := enginetest.Build(t, `
const schema = "CREATE TABLE visits (id serial PRIMARY KEY, note text); CREATE TABLE alarms (id serial PRIMARY KEY, door text)"
//deliverylint:handler
func handle(door string) error {
	var known bool
	if err := db.QueryRow("SELECT EXISTS (SELECT 1 FROM alarms WHERE door = $1)", door).Scan(&known); err != nil || known { return err }
	return raise(door)
}
func raise(door string) error {
	tx, _ := db.Begin()
	if _, err := tx.Exec("INSERT INTO visits (note) VALUES ($1)", door); err != nil { return err }
	if _, err := tx.Exec("INSERT INTO alarms (door) VALUES ($1) ON CONFLICT DO NOTHING", door); err != nil { return err }
	return tx.Commit()
}`)
	if got := checkthenact.Check(p.Result, nil); len(got) != 1 {
		t.Errorf("got %v, want one finding", got)
	}
}
