package outboxrelay_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// A variant is one way to write a part of a relay, with the verdict of its publish.
type variant struct {
	code string
	want verdict.Verdict
}

const (
	safe    = verdict.Safe
	unknown = verdict.Unknown
	unsafe  = verdict.Unsafe
)

// checkVariants puts each variant in the place of PART in src, which declares pending, send and mark.
func checkVariants(t *testing.T, imports, src string, variants []variant) {
	t.Helper()
	programs := map[string]string{}
	name := func(i int) string { return fmt.Sprintf("v%c", 'a'+i) }
	for i, v := range variants {
		programs[name(i)] = strings.ReplaceAll(`package main
import ("context"; "database/sql"; "time"; "github.com/nats-io/nats.go/jetstream"; `+imports+`)
var (ctx context.Context; db *sql.DB; js jetstream.JetStream; owner string)
type NAMEOutbox struct{ ID, OrderID, State string }
type row = NAMEOutbox
func main() { for range time.Tick(1) { relay() } }
func relay() { for _, r := range pending() { if send(r) == nil { mark(r) } } }
`+strings.Replace(src, "PART", v.code, 1), "NAME", name(i))
	}
	pass := check.NewPass(outboxrelay.Name, enginetest.BuildModule(t, "", programs))
	pass.SkipOptional = true
	outboxrelay.Run(pass)
	for i, v := range variants {
		got := slices.DeleteFunc(pass.Results(), func(r verdict.Result) bool {
			isOfQuery := r.Reasons[0].Code == verdict.RelayLocked || r.Reasons[0].Code == verdict.PossibleLock
			return !strings.HasSuffix(r.Package, name(i)) || isOfQuery
		})
		if len(got) != 1 || got[0].Verdict != v.want {
			t.Errorf("%s: want %v, got %v", v.code, v.want, got)
		}
	}
}

func pendingBy(arguments string) string {
	return `func pending() (list []row) {
	rows, _ := db.Query(` + arguments + `)
	for rows.Next() { var r row; rows.Scan(&r.ID, &r.OrderID); list = append(list, r) }
	return list
};`
}

const (
	sendRow = `func send(r row) error { _, err := js.Publish(ctx, "q", []byte(r.ID)); return err };`
	markRow = `func mark(r row) { db.Exec("UPDATE NAME_outbox SET state = 'sent' WHERE id = $1", r.ID) };`
)

var pendingRows = pendingBy(`"SELECT id, order_id FROM NAME_outbox WHERE state = 'new'"`)

func TestSlowLeaseExpires(t *testing.T) {
	claim := func(set, where string) string {
		return pendingBy(`"UPDATE NAME_outbox SET owner = $1, ` + set + ` WHERE id IN (SELECT id FROM NAME_outbox WHERE ` +
			where + ` FOR UPDATE SKIP LOCKED) RETURNING id, order_id", owner`)
	}
	job := func(call string) string {
		return `func init() { go func() { for range time.Tick(1) { ` + call +
			` WHERE state = 'busy' AND ends < now()") } }() }`
	}
	const (
		lease = "ends = now() + interval '1 minute'"
		busy  = "state = 'busy', " + lease
	)
	checkVariants(t, "", sendRow+markRow+"PART", []variant{
		{claim(lease, "state = 'new' AND (ends IS NULL OR ends < now())"), safe},
		{claim(lease, "state = 'new' AND (owner IS NULL OR ends < now())"), safe},
		{claim(busy, "state IN ('new', 'busy') AND ends < now()"), safe},
		{claim(busy, "state = 'new' OR (state = 'busy' AND ends < now())"), safe},
		{claim(busy, "state = 'new' AND ends < now()") + job(`db.Exec("UPDATE NAME_outbox SET state = 'new'`), safe},
		{claim(busy, "state = 'new'"), unsafe},
		{claim(busy, "state = 'new' AND (ends IS NULL OR ends < now())"), unsafe},
		{claim(busy, "state = 'new' OR (state = 'failed' AND ends < now())"), unsafe},
		{claim(lease, "state = 'new' AND owner IS NULL AND ends < now()"), unknown},
		{claim(busy, "state = 'new' OR (state = 'busy' AND ends > now())"), unknown},
		{claim("state = 'busy'", "state = 'new' OR (state = 'busy' AND ends < now())"), unknown},
		{claim(busy, "state = 'new'") + job(`db.Exec("UPDATE NAME_outbox SET state = 'stale'`), unknown},
		{claim(busy, "state = 'new'") + job(`db.Query("SELECT id FROM NAME_outbox`), unknown},
	})
}

func TestSlowMarksByKey(t *testing.T) {
	const update = `func mark(r row) { db.Exec("UPDATE NAME_outbox SET state = 'sent' WHERE PART) }`
	checkVariants(t, "", pendingRows+sendRow+update, []variant{
		{`id = $1", r.ID`, safe},
		{`id = $1", r.OrderID`, unknown},
		{`id = $1", owner`, unknown},
		{`id = $1", 1`, unknown},
		{`id <> $1", r.ID`, unknown},
		{`id = $1 OR id < $1", r.ID`, unknown},
		{`order_id = $1", r.OrderID`, unknown},
	})
	leased := pendingBy(`"UPDATE NAME_outbox SET ends = now() + interval '1 minute' " +
		"WHERE state = 'new' AND ends < now() RETURNING id, order_id"`)
	checkVariants(t, "", leased+sendRow+update, []variant{{`id = $1", r.ID`, safe}, {`id = $1", r.OrderID`, unknown}})
	const sent = `.Update("state", "sent")`
	checkVariants(t, `"gorm.io/gorm"`, sendRow+`var orm *gorm.DB
func pending() (list []row) { orm.Where("state = 'new'").Find(&list); return list }
func mark(r row) { PART }`, []variant{
		{`orm.Model(&r)` + sent, safe},
		{`orm.Model(&row{}).Where("id = ?", r.ID)` + sent, safe},
		{`orm.Model(&row{}).Where(map[string]any{"id": r.ID})` + sent, safe},
		{`orm.Model(&row{}).Where(&row{ID: r.ID})` + sent, safe},
		{`r.State = "sent"; orm.Save(&r)`, safe},
		{`orm.Delete(&r)`, safe},
		{`orm.Delete(&row{}, "id = ?", r.ID)`, safe},
		{`orm.Delete(&row{}, "order_id = ?", r.OrderID)`, unknown},
		{`orm.Model(&row{ID: r.OrderID})` + sent, unknown},
		{`orm.Model(&row{}).Where("id = ?", r.OrderID)` + sent, unknown},
		{`orm.Model(&row{}).Where("id = ?", r.ID).Or("state = 'new'")` + sent, unknown},
		{`orm.Model(&row{}).Not("id = ?", r.ID)` + sent, unknown},
		{`orm.Model(&row{}).Where(&row{OrderID: r.OrderID})` + sent, unknown},
		{`orm.Model(&row{}).Where(map[string]any{"state": "new"})` + sent, unknown},
		{`orm.Model(&row{}).Where("1 = 1")` + sent, unknown},
		{`orm.Session(&gorm.Session{AllowGlobalUpdate: true}).Model(&row{})` + sent, unknown},
	})
	const set = `, bson.M{"$set": bson.M{"state": "sent"}})`
	checkVariants(t, `"go.mongodb.org/mongo-driver/v2/bson"; "go.mongodb.org/mongo-driver/v2/mongo"`, sendRow+`
var docs *mongo.Database
func pending() (list []row) {
	c, _ := docs.Collection("NAME_outbox").Find(ctx, bson.M{"state": "new"}); c.All(ctx, &list); return list
}
func mark(r row) { docs.Collection("NAME_outbox").PART }`, []variant{
		{`UpdateOne(ctx, bson.M{"_id": r.ID}` + set, safe},
		{`UpdateByID(ctx, r.ID` + set, safe},
		{`DeleteOne(ctx, bson.M{"_id": r.ID})`, safe},
		{`UpdateOne(ctx, bson.M{"order_id": r.OrderID}` + set, unknown},
		{`UpdateMany(ctx, bson.M{"state": "new"}` + set, unknown},
		{`DeleteMany(ctx, bson.M{})`, unknown},
	})
}

func TestSlowReadsConfirmation(t *testing.T) {
	relay := pendingRows + markRow + `func send(r row) (err error) { `
	checkVariants(t, "", relay+`f, err := js.PublishAsync("q", []byte(r.ID))
if err != nil { return err }; PART; return err }`, []variant{
		{`select { case <-f.Ok(): case err = <-f.Err(): }`, safe},
		{`select { case <-f.Ok(): case err = <-f.Err(): case <-time.After(1): err = context.Canceled }`, safe},
		{`select { case <-f.Ok(): case err = <-f.Err(): case <-ctx.Done(): err = ctx.Err() }`, safe},
		{`select { case <-f.Ok(): case <-f.Err(): }`, unsafe},
		{`select { case <-f.Ok(): case err = <-f.Err(): case <-time.After(1): }`, unknown},
		{`select { case <-f.Ok(): case err = <-f.Err(): case <-ctx.Done(): }`, unsafe},
		{`select { case err = <-f.Err(): default: }`, unsafe},
		{`_ = f; <-js.PublishAsyncComplete()`, unsafe},
	})
	const (
		deferred = `c, err := ch.PublishWithDeferredConfirm("", "q", false, false, m); if err != nil { return err }; `
		notified = `acks := ch.NotifyPublish(make(chan amqp.Confirmation, 1))
			if err := ch.Publish("", "q", false, false, m); err != nil { return err }; `
	)
	checkVariants(t, `amqp "github.com/rabbitmq/amqp091-go"`, `var conn *amqp.Connection;`+relay+`
ch, _ := conn.Channel(); ch.Confirm(false); m := amqp.Publishing{Body: []byte(r.ID), DeliveryMode: 2}
PART; return err }`, []variant{
		{deferred + `if !c.Wait() { return amqp.ErrClosed }`, safe},
		{deferred + `if c.Wait() { return amqp.ErrClosed }`, unsafe},
		{deferred + `_, err = c.WaitContext(ctx)`, unsafe},
		{deferred + `<-c.Done()`, unsafe},
		{notified + `if c := <-acks; !c.Ack { return amqp.ErrClosed }`, safe},
		{notified + `if c := <-acks; c.Ack { return amqp.ErrClosed }`, unsafe},
		{notified + `if c := <-acks; !c.Ack { println() }`, unsafe},
		{notified + `select { case c := <-acks: if !c.Ack { return amqp.ErrClosed }; case <-time.After(1): }`, unsafe},
	})
	checkVariants(t, `"github.com/IBM/sarama"`, relay+`
c := sarama.NewConfig(); c.Producer.Return.Successes = true; c.Producer.RequiredAcks = sarama.WaitForAll
p, _ := sarama.NewAsyncProducer(nil, c)
p.Input() <- &sarama.ProducerMessage{Topic: "q", Value: sarama.StringEncoder(r.ID)}
select { case <-p.Successes(): case e := <-p.Errors(): PART }; return err }`, []variant{
		{`err = e.Err`, unknown}, // the answer may be that of another message
		{`println(e)`, unsafe},
		{`err = e.Err; default:`, unknown},
	})
}

func TestMarksKeyOfOtherRow(t *testing.T) {
	const lastOrder = `
func lastOrder() (id string) { db.QueryRow("SELECT id FROM orders LIMIT 1").Scan(&id); return id }`
	for key, isSafe := range map[string]bool{
		"ids[i]": true, "ids...": false, "lastOrder()": false,
		"ids[0]": false, "ids[1]": false, "ids[i/2]": false, "ids[len(ids)-1]": false,
	} {
		relay := "ids := pending(); for i := range ids { if send(ids[i]) == nil { mark(" + key + ") } }"
		p := enginetest.Build(t, program(stores["update"]+lastOrder, relay))
		if got := results(outboxrelay.Name, outboxrelay.Run, p); hasCode(got, verdict.MarkAfterPublish) != isSafe {
			t.Errorf("mark(%s): got %v, want safe: %t", key, got, isSafe)
		}
	}
}

func TestStaysAtFirstRow(t *testing.T) {
	for _, body := range []string{
		"if send(id) == nil { mark(ids[0]) }",
		"x := ids[0]; if sent(id) { mark(x) }",
		"if send(ids[0]) == nil { mark(id) }",
		"if sent(first) { mark(id) }",
	} {
		for store, decls := range stores {
			relay := "ids := pending(); first := ids[0]; _ = first; for _, id := range ids { " + body + " }"
			p := enginetest.Build(t, program(decls, relay))
			if got := results(outboxrelay.Name, outboxrelay.Run, p); !hasCode(got, verdict.RelayUnresolved) {
				t.Errorf("%s: %s: got %v, want unknown", store, body, got)
			}
		}
	}
}

func TestSlowLosesUnsentRow(t *testing.T) {
	const publish = `_, err = js.Publish(ctx, "q", []byte(r.ID))`
	onFailure := func(sql string) string {
		return publish + `; if err != nil { db.Exec("` + sql + ` WHERE id = $1", r.ID) }`
	}
	checkVariants(t, "", pendingRows+markRow+`func send(r row) (err error) { PART; return err }
func thrice(f func() error) (err error) { for range 3 { if err = f(); err == nil { break } }; return err }`, []variant{
		{`err = thrice(func() (err error) { ` + publish + `; return err })`, safe},
		{`if js == nil { return context.Canceled }; ` + publish, safe},
		{`if r.OrderID == "" { return nil }; ` + publish, unknown},
		{`if ctx.Err() != nil { return ctx.Err() }; ` + publish, safe},
		{`if ctx.Err() != nil { return nil }; ` + publish, unknown},
		{`if ctx.Err() != nil { return context.Cause(ctx) }; ` + publish, safe},
		{`select { case <-ctx.Done(): return ctx.Err(); default: }; ` + publish, safe},
		{`select { case <-ctx.Done(): return context.Cause(ctx); case <-time.After(time.Second): }; ` + publish, safe},
		{`select { case <-ctx.Done(): return nil; default: }; ` + publish, unknown},
		{`select { case <-time.After(time.Second): return ctx.Err(); default: }; ` + publish, unknown},
		{`c, stop := context.WithTimeout(ctx, time.Second); defer stop(); select { case <-c.Done(): return ctx.Err(); default: }; ` + publish, unknown},
		{onFailure("UPDATE NAME_outbox SET attempts = attempts + 1"), safe},
		{onFailure("UPDATE NAME_outbox SET state = 'failed', attempts = attempts + 1"), unsafe},
		{publish + `; db.Exec("DELETE FROM NAME_outbox WHERE id = $1", r.ID)`, unsafe},
	})
	const old = " now() - interval '1 hour'"
	prune := func(where string) string {
		return pendingRows + `func init() { db.Exec("DELETE FROM NAME_outbox WHERE ` + where + old + `") }`
	}
	checkVariants(t, "", sendRow+markRow+"PART", []variant{
		{prune("state = 'sent' AND created_at <"), safe},
		{prune("sent_at <"), safe},
		{prune("created_at <"), unknown},
		{pendingBy(`"SELECT id, order_id FROM NAME_outbox WHERE state = 'new' AND created_at >` + old + `"`), unknown},
	})
}

func TestMarksRowThatIsOnlyQueued(t *testing.T) {
	const relay = `queue := make(chan string, 9)
		for range time.Tick(1) { for _, id := range pending() { queue <- id; mark(id) } }`
	pass := check.NewPass(outboxrelay.Name, enginetest.Build(t, program(stores["update"], relay)).Result)
	pass.SkipOptional = true
	outboxrelay.Run(pass)
	if got := pass.Results(); len(got) != 2 || hasCode(got, verdict.Relayed) || !hasCode(got, verdict.RelayUnresolved) {
		t.Errorf("got %v, want an unknown table and an unknown mark", got)
	}
}

func TestSavedEntity(t *testing.T) {
	checkVariants(t, `"gorm.io/gorm"`, `var orm *gorm.DB
func pending() (list []*row) { orm.Where("state = 'new'").Find(&list); return list }
func publish(r *row) error { _, err := js.Publish(ctx, "q", []byte(r.ID)); return err }
func (r *NAMEOutbox) fail() { r.State = "failed" }
func (r *NAMEOutbox) finish() { r.enter("sent") }
func (r *NAMEOutbox) enter(state string) { r.State = state }
func send(r *row) error { PART; return err }
func mark(r *row) { r.State = "sent"; orm.Save(r) }`, []variant{
		{`err := publish(r); if err != nil { r.fail(); orm.Save(r) }`, unsafe},
		{`err := publish(r); if err != nil { r.State = "failed"; orm.Save(r) }`, unsafe},
		{`err := publish(r); if err != nil { if r.OrderID == "" { r.fail() }; orm.Save(r) }`, unknown},
		{`r.State = "sending"; orm.Save(r); err := publish(r)`, unsafe},
		{`r.finish(); orm.Save(r); err := publish(r)`, unsafe},
		{`r.OrderID = owner; orm.Save(r); err := publish(r)`, unknown},
	})
}

func TestSlowMarkReleasesNoClaim(t *testing.T) {
	const (
		schema = `func init() { db.Exec("CREATE TABLE NAME_outbox (serial bigint PRIMARY KEY, order_id text, owner text, ends timestamp, sent_at timestamp)") };`
		mark   = `func mark(r row) { db.Exec("UPDATE NAME_outbox SET sent_at = now(), owner = NULL WHERE serial = $1 AND owner = $2", r.ID, owner) };`
	)
	claim := pendingBy(`"UPDATE NAME_outbox SET owner = $1, ends = now() + interval '1 minute' WHERE serial IN ` +
		`(SELECT serial FROM NAME_outbox WHERE sent_at IS NULL AND PART FOR UPDATE SKIP LOCKED) RETURNING serial, order_id", owner`)
	checkVariants(t, "", schema+sendRow+mark+claim, []variant{
		{"(ends IS NULL OR ends < now())", safe},
		{"owner IS NULL", unsafe},
	})
}

// TestSlowCollectedRows checks relays that mark a list of rows after the batch.
func TestSlowCollectedRows(t *testing.T) {
	const (
		skips  = `for _, r := range rows { if publish(r) != nil { continue }; ids = append(ids, r.ID) }; `
		update = `orm.Model(&row{}).Where("id IN ?", ids).Update("state", "sent")`
		upTo   = `if len(ids) > 0 { orm.Model(&row{}).Where("id <= ?", ids[len(ids)-1]).Update("state", "sent") }`

		notes    = `var failed []string; for _, r := range rows { if publish(r) != nil { failed = append(failed, r.ID); continue }; ids = append(ids, r.ID) }; `
		onFailed = `orm.Model(&row{}).Where("id IN ?", failed).`
		requeue  = `; orm.Model(&row{}).Where("state = 'retry'").Update("state", "new")`
	)
	checkVariants(t, `"gorm.io/gorm"`, `var orm *gorm.DB
func pending() []row { flush(); return nil }
func send(row) error { return nil }
func mark(row) {}
func publish(r row) error { _, err := js.Publish(ctx, "q", []byte(r.ID)); return err }
func markAll(ids []string) { if len(ids) > 0 { `+update+` } }
func flush() { var rows []row; var ids []string; orm.Where("state = 'new'").Find(&rows); PART }`, []variant{
		{skips + update, safe},
		{skips + `markAll(ids)`, safe},
		{strings.Replace(skips, "if", `if r.OrderID == "" { continue }; if`, 1) + update, safe},
		{skips + `orm.Where("id IN ?", ids).Delete(&row{})`, safe},
		{strings.Replace(skips, "continue", "println()", 1) + `markAll(ids)`, unsafe},
		{`for _, r := range rows { ids = append(ids, r.ID); if publish(r) != nil { println() } }; ` + update, unsafe},
		{skips + `ids = nil; for _, r := range rows { ids = append(ids, r.ID) }; ` + update, unsafe},
		{skips + upTo, unsafe},
		{strings.Replace(skips, "continue", "break", 1) + upTo, unknown},
		{`_ = ids; for len(rows) > 0 { if publish(rows[0]) != nil { continue }; orm.Model(&row{}).Where("id <= ?", rows[0].ID).Update("state", "sent"); rows = rows[1:] }`, unknown},
		{notes + `orm.Where("id IN ?", append(ids, failed...)).Delete(&row{})`, unsafe},
		{notes + `orm.Model(&row{}).Where("id IN ? AND id NOT IN ?", append(ids, failed...), failed).Update("state", "sent")`, unknown},
		{notes + onFailed + `Update("state", "retry"); ` + strings.Replace(upTo, "?", "? AND state = 'new'", 1) + requeue, unknown},
		{notes + upTo + `; ` + onFailed + `Update("state", "new")`, unknown},
		{notes + `db.Exec("INSERT INTO returns (id) SELECT unnest($1)", failed); ` + upTo, unknown},
		{notes + onFailed + `Update("note", "outage"); ` + upTo, unsafe},
		{notes + onFailed + `Update("state", "new"); ` + strings.Replace(upTo, "?", "? AND state = 'new'", 1), unsafe},
		{notes + onFailed + `Update("state", "retry"); ` + upTo + requeue, unsafe},
		{skips + `db.Exec("INSERT INTO rounds (owner) VALUES ($1)", owner); ` + upTo, unsafe},
	})
}

// TestSlowNotedFailure checks relays that change or save a row after its publish has failed, and then mark it.
func TestSlowNotedFailure(t *testing.T) {
	const (
		byModel = `orm.Model(&r).Update("state", "sent")`
		byKey   = `orm.Model(&row{}).Where("id = ?", r.ID).Update("state", "sent")`
		bySQL   = `db.Exec("UPDATE NAME_outboxes SET state = 'sent' WHERE id = $1", r.ID)`
		note    = `orm.Model(&r).Update("order_id", err.Error())`
		reload  = `r = reload(r.ID)`
	)
	after := func(reaction string) string { return `if err := publish(r); err != nil { ` + reaction + ` }; ` }
	checkVariants(t, `"gorm.io/gorm"`, `var orm *gorm.DB
func pending() []row { flush(); return nil }
func send(row) error { return nil }
func mark(row) {}
func publish(r row) error { _, err := js.Publish(ctx, "q", []byte(r.ID)); return err }
func reload(id string) (r row) { db.QueryRow("UPDATE tries SET n = n + 1 WHERE id = $1 RETURNING id", id).Scan(&r.ID); return r }
func flush() { var rows []row; orm.Where("state = 'new'").Find(&rows); for _, r := range rows { PART } }`, []variant{
		{after(note+`; continue`) + byModel, safe},
		{after(note+`; continue`) + byKey, safe},
		{after(reload+`; continue`) + byKey, safe},
		{after(note) + byModel, unsafe},
		{after(note) + byKey, unsafe},
		{after(note) + bySQL, unsafe},
		{after(`r.OrderID = err.Error()`) + byModel, unsafe},
		{after(`r.OrderID = "outage"; orm.Save(&r)`) + byModel, unsafe},
		{`orm.Model(&r).Update("order_id", owner); ` + after(note) + byModel, unsafe},
		{after(note) + `orm.Delete(&r)`, unknown},
		{after(reload) + byKey, unknown},
		{after(reload) + bySQL, unknown},
		{`r.State = "sent"; ` + after(`r.State = "new"`) + `orm.Model(&r).Update("state", r.State)`, unknown},
	})
}

// TestSlowNotedFailureInBun is like TestSlowNotedFailure for an ORM whose last call is given no row.
func TestSlowNotedFailureInBun(t *testing.T) {
	const (
		note   = `orm.NewUpdate().Model(&r).Set("order_id = ?", err.Error()).WherePK().Exec(ctx)`
		reload = `var current row; orm.NewSelect().Model(&current).Where("id = ?", r.ID).Scan(ctx); r = current`
		set    = `orm.NewUpdate().Model(&r).Set("state = 'sent'").WherePK().Exec(ctx)`
		store  = `orm.NewUpdate().Model(&r).Column("state").WherePK().Exec(ctx)`
	)
	after := func(reaction string) string { return `if err := publish(r); err != nil { ` + reaction + ` }; ` }
	checkVariants(t, `"github.com/uptrace/bun"`, `var orm *bun.DB
func pending() []row { flush(); return nil }
func send(row) error { return nil }
func mark(row) {}
func publish(r row) error { _, err := js.Publish(ctx, "q", []byte(r.ID)); return err }
func flush() { var rows []row; orm.NewSelect().Model(&rows).Where("state = 'new'").Scan(ctx); for _, r := range rows { PART } }`, []variant{
		{after(note+`; continue`) + set, safe},
		{after(note) + set, unsafe},
		{after(note) + `r.State = "sent"; ` + store, unsafe},
		{`r.State = "sent"; ` + after(`r.State = "new"`) + store, unknown},
		{after(reload) + set, unknown},
	})
}
