package publishoutsidetx_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// gormRelay is a relay for the model Row, whose table is outgoing.
const gormRelay = `package main
import ("context"; "time"; "github.com/segmentio/kafka-go"; "gorm.io/gorm")
var db *gorm.DB; var w = &kafka.Writer{RequiredAcks: kafka.RequireAll}; var ctx = context.Background()
type Row struct{ ID int; Body string; SentAt *time.Time }
func (Row) TableName() string { return "outgoing" }
func relay() {
	for range time.Tick(time.Second) {
		var rows []Row
		db.Where("sent_at IS NULL").Find(&rows)
		for _, r := range rows {
			if w.WriteMessages(ctx, kafka.Message{Value: []byte(r.Body)}) != nil { break }
			db.Model(&Row{}).Where("id = ?", r.ID).Update("sent_at", time.Now())
		}
	}
}
func main() { go relay(); println(change("a")) }
`

func TestTableIdentity(t *testing.T) {
	enginetest.Broken(t, "one model, two tables", category.DualWrite, gormRelay+`func change(id string) error {
		if err := db.Table("<<outgoing~drafts>>").Create(&Row{Body: id}).Error; err != nil { return err }
		return w.WriteMessages(ctx, kafka.Message{Value: []byte(id)}) }`, publishoutsidetx.Name, publishoutsidetx.Run)

	enginetest.Broken(t, "name from a setting", category.OutboxOutsideTx, `package main;
		type Events struct{ table string }
		var events = &Events{table: "seat_outbox"}
		func quote(name string) string { for range name { name += "'" }; return name }
		func book(id string) error {
			tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
			if _, err := tx.Exec("UPDATE seats SET booked = true WHERE id = $1", id); err != nil { return err }
			if _, err := <<tx~db>>.Exec("INSERT INTO "+quote(events.table)+" (body) VALUES ($1)", id); err != nil { return err }
			return tx.Commit()
		}
		func main() {
			go book("a")
			for range time.Tick(5) {
				var id, body string
				if db.QueryRow("SELECT id, body FROM "+quote(events.table)+" LIMIT 1").Scan(&id, &body) != nil { continue }
				if ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(body)}) == nil {
					db.Exec("DELETE FROM "+quote(events.table)+" WHERE id = $1", id)
				}
			}
		}`, publishoutsidetx.Name, publishoutsidetx.Run)
}

func TestJoinOrBegin(t *testing.T) {
	const work = `func change(id string) error {
		return atomically(db, func(tx *gorm.DB) error {
			if err := tx.Exec("UPDATE seats SET booked = true WHERE id = ?", id).Error; err != nil { return err }
			return <<tx~db>>.Create(&Row{Body: id}).Error
		}) }
	`
	for name, helper := range map[string]string{
		"assertion": `func atomically(db *gorm.DB, fn func(*gorm.DB) error) error {
			if _, ok := db.Statement.ConnPool.(gorm.TxCommitter); ok { return fn(db) }
			return db.Transaction(fn) }`,
		"helper": `func inTx(db *gorm.DB) bool { tx, ok := db.Statement.ConnPool.(gorm.TxCommitter); return ok && tx != nil }
			func atomically(db *gorm.DB, fn func(*gorm.DB) error) error {
			if inTx(db) { return fn(db) }
			return db.Transaction(fn) }`,
	} {
		enginetest.Broken(t, name, category.OutboxOutsideTx, gormRelay+work+helper, publishoutsidetx.Name, publishoutsidetx.Run)
	}

	enginetest.Broken(t, "context", category.OutboxOutsideTx, `package main;
		type key struct{}
		func current(ctx context.Context) (*sql.Tx, bool) { tx, ok := ctx.Value(key{}).(*sql.Tx); return tx, ok }
		func write(tx *sql.Tx, id string) error {
			if _, err := tx.Exec("INSERT INTO seats (id) VALUES ($1)", id); err != nil { return err }
			_, err := <<tx~db>>.Exec("INSERT INTO outbox (topic, payload) VALUES ('seat', $1)", id); return err
		}
		func save(ctx context.Context, id string) error {
			if tx, ok := current(ctx); ok { return write(tx, id) }
			tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
			if err := write(tx, id); err != nil { return err }
			return tx.Commit()
		}
		func book(ctx context.Context, id string) error {
			if err := save(ctx, id); err != nil { return err }
			_, err := db.Exec("INSERT INTO requests (id) VALUES ($1) ON CONFLICT DO NOTHING", id); return err
		}
		func main() { book(context.Background(), "a") }`, publishoutsidetx.Name, publishoutsidetx.Run)

	enginetest.Broken(t, "nested stores", category.OutboxOutsideTx, `package main;
		type store struct{ conn interface{ Exec(string, ...any) (sql.Result, error) } }
		func (s *store) book(id string) error { _, err := s.conn.Exec("INSERT INTO seats (id) VALUES ($1)", id); return err }
		func (s *store) tell(id string) error { _, err := s.conn.Exec("INSERT INTO outbox (topic, payload) VALUES ('seat', $1)", id); return err }
		type stores struct{ seats, events *store }
		func both(s *stores, id string) error { if err := s.seats.book(id); err != nil { return err }; return s.events.tell(id) }
		func run(id string) error {
			tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
			if err := both(&stores{&store{tx}, &store{<<tx~db>>}}, id); err != nil { return err }
			return tx.Commit()
		}
		func main() { run("a") }`, publishoutsidetx.Name, publishoutsidetx.Run)
}

// TestRelayElsewhere checks a table that nothing in the module reads. Its columns tell whether it holds messages.
func TestRelayElsewhere(t *testing.T) {
	for name, insert := range map[string]string{
		"transaction": `<<tx~db>>.Exec("INSERT INTO outbox (aggregateid, payload) VALUES ($1, '{}')", id)`,
		"columns":     `db.Exec("INSERT INTO outbox (<<author, title~aggregateid, payload>>) VALUES ($1, '{}')", id)`,
	} {
		enginetest.Broken(t, name, category.OutboxOutsideTx, `package main;
			func book(id string) error {
				tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
				if _, err := tx.Exec("UPDATE seats SET booked = true WHERE id = $1", id); err != nil { return err }
				if _, err := `+insert+`; err != nil { return err }
				return tx.Commit()
			}
			func main() { book("a") }`, publishoutsidetx.Name, publishoutsidetx.Run)
	}
}

func TestPublisherThatIsNeverSet(t *testing.T) {
	enginetest.Broken(t, "nil", category.DualWrite, `package main;
		type Publisher interface{ PublishBooked(id string) error }
		type broker struct{}
		func (broker) PublishBooked(id string) error { return ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)}) }
		type desk struct{ events Publisher }
		func newDesk(p Publisher) *desk { return &desk{p} }
		func (d *desk) book(id string) error {
			if _, err := db.Exec("UPDATE seats SET booked = true WHERE id = $1", id); err != nil || d.events == nil { return err }
			return d.events.PublishBooked(id)
		}
		func main() { newDesk(<<nil~broker{}>>).book("a") }`, publishoutsidetx.Name, publishoutsidetx.Run)
}

// TestWrappedTransaction checks that a helper around the transaction of an ORM leaves an outbox confirmed.
func TestWrappedTransaction(t *testing.T) {
	for returned, want := range map[string]bool{"return fn(tx)": true, "println(fn(tx)); return nil": false} {
		pass := check.NewPass(publishoutsidetx.Name, enginetest.BuildModule(t, "", map[string]string{"app": gormRelay + `
			func atomically(fn func(*gorm.DB) error) error { return db.Transaction(func(tx *gorm.DB) error { ` + returned + ` }) }
			func change(id string) error {
				return atomically(func(tx *gorm.DB) error {
					if err := tx.Exec("UPDATE seats SET booked = true WHERE id = ?", id).Error; err != nil { return err }
					return tx.Create(&Row{Body: id}).Error
				}) }`}))
		publishoutsidetx.Run(pass)
		isSafe := !slices.ContainsFunc(pass.Results(), func(r verdict.Result) bool { return r.Verdict != verdict.Safe })
		if isSafe != want {
			t.Errorf("with %q, got %v, want all safe: %t", returned, pass.Results(), want)
		}
	}
}
