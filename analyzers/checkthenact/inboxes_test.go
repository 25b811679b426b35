package checkthenact_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// storedInbox returns a program whose handler runs intake, and whose worker runs work for each waiting row.
func storedInbox(intake, work string) string {
	return `package main;
const schema = "CREATE TABLE inbox_refunds (id text PRIMARY KEY, card text, status text, taken_at timestamptz)"
type Refund struct{ ID, Card string }
func store(id, card string) error { ` + intake + ` }
func work(r Refund) error { ` + work + ` }
func waiting() (all []Refund) {
	rows, _ := db.Query("SELECT id, card FROM inbox_refunds WHERE status = 'new'")
	for rows.Next() { var r Refund; rows.Scan(&r.ID, &r.Card); all = append(all, r) }
	return all
}
func poll() { for range time.Tick(5) { for _, r := range waiting() { if work(r) != nil { break } } } }
func main() {
	go poll()
	in, _ := ch.Consume("refunds", "", false, false, false, false, nil)
	for d := range in { if store(d.MessageId, string(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false) }
}`
}

func TestStoredInbox(t *testing.T) {
	const (
		insert = `"INSERT INTO inbox_refunds (id, card, status) VALUES ($1, $2, 'new')`
		intake = `_, err := db.Exec(` + insert + ` ON CONFLICT DO NOTHING", id, card); return err`
		begin  = `tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback();`
		credit = `.Exec("UPDATE cards SET cents = cents + 5 WHERE id = $1", r.Card); err != nil { return err };`
		finish = `.Exec("UPDATE inbox_refunds SET status = 'done' WHERE id = $1", r.ID); err != nil { return err };`
		take   = `.Exec("UPDATE inbox_refunds SET status = 'busy', taken_at = now() WHERE id = $1", r.ID); err != nil { return err };`
		atomic = begin + `if _, err := tx` + credit + `if _, err := tx` + finish + `return tx.Commit()`
		late   = `if _, err := db` + credit + `if _, err := db` + finish + `return nil`
	)
	test := func(name, want, src string) {
		enginetest.Broken(t, name, want, src, checkthenact.Name, checkthenact.Run)
	}

	test("mark after the work", category.RecordOutsideTx, storedInbox(intake, `<<`+atomic+`~`+late+`>>`))
	test("work that must not repeat", category.RecordOutsideTx, storedInbox(intake,
		`if _, err := db.Exec("UPDATE cards SET <<refunded = true~cents = cents + 5>> WHERE id = $1", r.Card); err != nil { return err };
		if _, err := db`+finish+`return nil`))
	test("mark before the work", category.MarkBeforeEffect, storedInbox(intake,
		begin+`if _, err := <<tx~db>>`+finish+`if _, err := tx`+credit+`return tx.Commit()`))
	test("lease", category.MarkBeforeEffect, storedInbox(intake, `if _, err := db`+take+atomic)+`
		func init() { go func() { for range time.Tick(9) {
			<<db.Exec("UPDATE inbox_refunds SET status = 'new' WHERE status = 'busy' AND taken_at < $1", time.Now())~>>
		} }() }`)
	test("duplicate reopens the row", category.ClaimIgnored, storedInbox(
		`_, err := db.Exec(`+insert+` ON CONFLICT (id) DO UPDATE SET <<card = $2~status = 'new'>>", id, card); return err`, atomic))
	test("duplicate hides the row", category.ClaimIgnored, storedInbox(`var known bool
		if err := db.QueryRow("SELECT EXISTS (SELECT 1 FROM inbox_refunds WHERE id = $1)", id).Scan(&known); err != nil { return err }
		if known { _, err := db.Exec("UPDATE inbox_refunds SET <<taken_at = now()~status = 'again'>> WHERE id = $1", id); return err }
		_, err := db.Exec(`+insert+`", id, card); return err`, atomic))

	// The status is a duplicate check, so the write does not lack one. Without the mark, it does.
	enginetest.Broken(t, "left to this rule", category.NoDedupe, storedInbox(
		intake+` }; func other() { in, _ := ch.Consume("x", "", false, false, false, false, nil)
		for d := range in { <<~db.Exec("UPDATE totals SET n = n + 1 WHERE id = $1", d.MessageId);>> d.Ack(false) } }; func init() { go other()`,
		late), missinginbox.Name, missinginbox.Run)
}

// kafkaConsumer returns a program with the given imports and declarations, which include handle.
func kafkaConsumer(imports, decls string) string {
	return `package main
import ("context"; "encoding/json"; "github.com/segmentio/kafka-go"; ` + imports + `)
type Event struct{ EventID, Item string }
var ctx = context.Background()
` + decls + `
func main() {
	r := kafka.NewReader(kafka.ReaderConfig{GroupID: "g", Topic: "t"})
	for {
		m, err := r.FetchMessage(ctx)
		var e Event
		if err != nil || json.Unmarshal(m.Value, &e) != nil || handle(e) != nil || r.CommitMessages(ctx, m) != nil { return }
	}
}`
}

func TestIndirectClaims(t *testing.T) {
	test := func(name, want, src string) {
		enginetest.Broken(t, name, want, src, checkthenact.Name, checkthenact.Run)
	}
	const (
		imports = `"database/sql"; "time"; "github.com/redis/go-redis/v9"`
		stores  = `var db *sql.DB; var rdb *redis.Client; const day = 24 * time.Hour
			func count(e Event) error { _, err := db.Exec("UPDATE items SET n = n + 1 WHERE id = $1", e.Item); return err }
			`
	)
	test("count of SADD", category.MarkBeforeEffect, kafkaConsumer(imports, stores+`func handle(e Event) error {
		added, err := rdb.SAdd(ctx, "counted", e.EventID).Result()
		if err != nil <<~|| added == 0>> { return err }
		println(added)
		return count(e) }`))
	test("lock value", category.MarkBeforeEffect, kafkaConsumer(imports, stores+`type Hold struct{ key string; won bool }
		func (h *Hold) Won() bool { return h.won }
		func (h *Hold) Drop() { rdb.Del(ctx, h.key) }
		func take(key string, ttl time.Duration) (*Hold, error) { won, err := rdb.SetNX(ctx, key, 1, ttl).Result(); return &Hold{key, won}, err }
		func handle(e Event) (err error) {
			hold, err := take(e.EventID, day)
			if err != nil || !hold.Won() { return err }
			defer func() { if <<true~err != nil>> { hold.Drop() } }()
			return count(e) }`))
	test("registry", category.RecordOutsideTx, kafkaConsumer(imports, stores+`
		func rename(e Event) error { _, err := db.Exec("UPDATE items SET name = $1 WHERE id = $1", e.Item); return err }
		var registry = map[string]func(Event) error{"a": rename, "b": <<rename~count>>}
		func handle(e Event) error {
			var seen bool
			if err := db.QueryRow("SELECT EXISTS (SELECT 1 FROM processed_events WHERE id = $1)", e.EventID).Scan(&seen); err != nil || seen { return err }
			if err := registry[e.Item](e); err != nil { return err }
			_, err := db.Exec("INSERT INTO processed_events (id) VALUES ($1) ON CONFLICT DO NOTHING", e.EventID)
			return err }`))
	test("status test behind a claim", category.CheckOutsideTx, kafkaConsumer(imports, stores+`
		func block(tx *sql.Tx, id string) error {
			var status string
			if err := tx.QueryRow("SELECT status FROM cards WHERE id = $1", id).Scan(&status); err != nil || status != "active" { return err }
			if _, err := tx.Exec("UPDATE cards SET status = 'blocked' WHERE id = $1", id); err != nil { return err }
			_, err := tx.Exec("UPDATE totals SET blocked = blocked + 1"); return err }
		func handle(e Event) error {
			tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
			<<res, err := tx.Exec("INSERT INTO inbox (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", e.EventID); if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { return nil }~>>
			if err := block(tx, e.Item); err != nil { return err }
			return tx.Commit() }`))
	test("cache before a unique key", category.VolatileStore, kafkaConsumer(`"errors"; "github.com/redis/go-redis/v9"; "gorm.io/gorm"`, `
		var db *gorm.DB; var rdb *redis.Client; var _ = errors.Is
		type Run struct{ ID uint; Item string }
		func handle(e Event) error {
			if n, err := rdb.Exists(ctx, "processed:"+e.EventID).Result(); err != nil || n > 0 { return err }
			if err := db.Create(&Run{Item: e.Item}).Error; err != nil <<&& !errors.Is(err, gorm.ErrDuplicatedKey)~>> { return err }
			return rdb.Set(ctx, "processed:"+e.EventID, 1, 0).Err() }`))
	test("shared update", category.RecordOutsideTx, kafkaConsumer(`"go.mongodb.org/mongo-driver/v2/bson"; "go.mongodb.org/mongo-driver/v2/mongo"`, `
		var db *mongo.Database; var items, seen = db.Collection("items"), db.Collection("processed_events")
		func update(id string, change bson.M) error { _, err := items.UpdateOne(ctx, bson.M{"_id": id}, change); return err }
		func handle(e Event) error {
			if n, err := seen.CountDocuments(ctx, bson.M{"_id": e.EventID}); err != nil || n > 0 { return err }
			if e.Item == "all" { return update(e.Item, bson.M{"<<$inc~$set>>": bson.M{"left": 1}}) }
			if err := update(e.Item, bson.M{"<<$set~$inc>>": bson.M{"left": 1}}); err != nil { return err }
			_, err := seen.InsertOne(ctx, bson.M{"_id": e.EventID})
			return err }`))
}

// A key that is reserved before the work stops a duplicate, so a result that is stored under it repeats nothing.
func TestResultAfterReservation(t *testing.T) {
	enginetest.Broken(t, "middleware", category.MarkBeforeEffect, `package main
		import ("database/sql"; "time"; "github.com/gin-gonic/gin"; "github.com/redis/go-redis/v9")
		var rdb *redis.Client; var db *sql.DB
		func reserve(c *gin.Context, key string) (bool, error) { return rdb.SetNX(c, key, "running", 24*time.Hour).Result() }
		func once(c *gin.Context) {
			key := c.GetHeader("Idempotency-Key")
			<<~if ok, err := reserve(c, key); err != nil || !ok { c.AbortWithStatus(409); return }>>
			c.Next()
			rdb.Set(c, key, "done", 24*time.Hour)
		}
		func main() { r := gin.New(); r.POST("/pay", once, func(*gin.Context) { db.Exec("UPDATE cards SET cents = cents + 1") }); r.Run() }`,
		checkthenact.Name, checkthenact.Run)
}
