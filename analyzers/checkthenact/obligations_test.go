package checkthenact_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// In the programs below, <<name:a~b>> is b in the variant that breaks the named obligation, and a
// in the others. A # stands for the number of the variant, so that each has its own tables.
var breakPoint = regexp.MustCompile(`(?s)<<(\w+):(.*?)~(.*?)>>`)

// wantedForBreak holds a pattern for the finding about each break.
var wantedForBreak = map[string]string{
	"key":       "new in each delivery|regenerates",
	"unique":    "unique key",
	"condition": "applie[sd]( it)? twice",
	"lock":      "two deliveries both pass",
	"lockPool":  "two deliveries both pass",
	"untested":  "gets past|does not stop a duplicate|does not keep a duplicate|row count|both pass|no deduplication check",
	"record":    "a redelivery applies it twice",
	"reversed":  "reversed",
	"aborted":   "Postgres has aborted it",
	"claimPool": "marks the message before",
	"workPool":  "in a transaction that .* does not use",
}

const (
	inboxDDL = `const schema = "CREATE TABLE processed_m#s (event_id text <<unique:PRIMARY KEY~NOT NULL>>); CREATE TABLE audit_log_# (body text)"
`
	claimKey   = `<<key:id~time.Now().String()>>`
	claimSQL   = `"INSERT INTO processed_m#s (event_id) VALUES ($1) ON CONFLICT DO NOTHING", ` + claimKey
	insertSQL  = `"INSERT INTO processed_m#s (event_id) VALUES ($1)", ` + claimKey
	paySQL     = `"UPDATE orders_# SET status = 'paid' WHERE id = $1 <<condition:AND status = 'open'~>>", id`
	creditSQL  = `"UPDATE cards_# SET cents = cents + 5 WHERE id = $1", id`
	auditSQL   = `"INSERT INTO audit_log_# (body) VALUES ($1)", id`
	orFail     = "; if err != nil { return err }\n"
	skipIfNone = "if n <<reversed:==~!=>> 0 { <<untested:return nil~println()>> }\n"

	sqlTx = `var db *sql.DB
func apply(ctx context.Context, id string) error { tx, err := db.Begin()` + orFail + "defer tx.Rollback()\n"
	sqlCount  = orFail + "n, _ := res.RowsAffected()\n" + skipIfNone
	sqlCredit = `_, err = <<workPool:tx~db>>.Exec(` + creditSQL + `)` + orFail + `return tx.Commit() }`
	pgxTx     = `var db *pgxpool.Pool
func apply(ctx context.Context, id string) error { return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
`
	pgxCredit = `_, err = <<workPool:tx~db>>.Exec(ctx, ` + creditSQL + `); return err }) }`
	gormTx    = `var db *gorm.DB
type Card# struct{ ID, Status string; Cents int }
type Order# struct{ ID, Status string }
func apply(ctx context.Context, id string) error { return db.Transaction(func(tx *gorm.DB) error {
`
	gormInbox  = "type ProcessedG# struct{ ID uint; EventID string `gorm:\"<<unique:uniqueIndex~index>>\"` }\nfunc init() { db.AutoMigrate(&ProcessedG#{}) }\n"
	gormCount  = "; if res.Error != nil { return res.Error }; n := res.RowsAffected\n" + skipIfNone
	gormCredit = `return <<workPool:tx~db>>.Model(&Card#{}).Where("id = ?", id).Update("cents", gorm.Expr("cents + ?", 5)).Error }) }`
)

var protections = map[string]string{
	"sql inbox":      inboxDDL + sqlTx + `res, err := <<claimPool:tx~db>>.Exec(` + claimSQL + `)` + sqlCount + sqlCredit,
	"sql transition": sqlTx + `res, err := <<claimPool:tx~db>>.Exec(` + paySQL + `)` + sqlCount + sqlCredit,
	"sql insert":     inboxDDL + sqlTx + `_, err = <<claimPool:tx~db>>.Exec(` + insertSQL + ")\nif err != nil { <<untested:return err~println()>> }\n" + sqlCredit,
	"sql locked state": sqlTx + `var s string
err = <<lockPool:tx~db>>.QueryRow("SELECT status FROM orders_# WHERE id = $1 <<lock:FOR UPDATE~>>", id).Scan(&s)` + orFail + `
if s == "paid" { <<untested:return nil~println()>> }
_, err = tx.Exec("UPDATE orders_# SET status = 'paid' WHERE id = $1", id)` + orFail + `_, err = tx.Exec(` + creditSQL + `)` + orFail + `return tx.Commit() }`,
	"sql named lock": `func lockOrder(q interface{ QueryRow(string, ...any) *sql.Row }, id string) (s string, err error) {
err = q.QueryRow("SELECT status FROM orders_# WHERE id = $1 <<lock:FOR UPDATE~>>", id).Scan(&s); return s, err }
` + sqlTx + `s, err := lockOrder(<<lockPool:tx~db>>, id)` + orFail + `if s == "paid" { <<untested:return nil~println()>> }
_, err = tx.Exec("UPDATE orders_# SET status = 'paid' WHERE id = $1", id)` + orFail + sqlCredit,
	"sql late record": withBreak(inboxDDL, "") + `func Drain(ctx context.Context, ch *amqp.Channel) {
in, _ := ch.Consume("q", "", false, false, false, false, nil)
for m := range in { if apply(ctx, m.MessageId) == nil { m.Ack(false) } }
m := <-in; if apply(ctx, m.MessageId) == nil { m.Ack(false) } }
func isProcessed(tx *sql.Tx, id string) (bool, error) { var n int
err := tx.QueryRow("SELECT COUNT(*) FROM processed_m#s WHERE event_id = $1", id).Scan(&n); return n > 0, err }
` + sqlTx + `var version int; old, err := isProcessed(tx, id)` + orFail + `if old { return nil }
err = tx.QueryRow("SELECT version FROM cards_# WHERE id = $1 FOR UPDATE", id).Scan(&version)` + orFail + `
if len(id) > 9 { _, err = tx.Exec(` + withBreak(insertSQL, "") + `)` + orFail + `return tx.Commit() }
_, err = tx.Exec("UPDATE cards_# SET cents = cents + 5, version = version + 1 WHERE id = $1 AND version = $2", id, version)` + orFail + `
<<record:_, err = tx.Exec("INSERT INTO processed_m#s (event_id) VALUES ($1)", id)~>>
if err != nil { <<untested:return err~println()>> }; return tx.Commit() }`,
	"sql unique row": inboxDDL + `var db *sql.DB
func apply(ctx context.Context, id string) error {
_, err := db.Exec("INSERT INTO processed_m#s (event_id) VALUES ($1) ON CONFLICT (event_id) DO NOTHING", ` + claimKey + `); return err }`,
	"sql conditional sum": `var db *sql.DB
func apply(ctx context.Context, id string) error {
_, err := db.Exec("UPDATE orders_# SET status = 'paid', cents = cents + 5 WHERE id = $1 <<condition:AND status = 'open'~>>", id); return err }`,
	"sql lookup and insert": inboxDDL + `func has(tx *sql.Tx, id string) (ok bool, err error) {
err = tx.QueryRow("SELECT EXISTS (SELECT 1 FROM processed_m#s WHERE event_id = $1)", id).Scan(&ok); return ok, err }
` + sqlTx + `old, err := has(tx, id)` + orFail + `if <<reversed:~!>>old { return nil }
_, err = <<claimPool:tx~db>>.Exec(` + insertSQL + `)` + orFail + `_, err = <<workPool:tx~db>>.Exec(` + auditSQL + `)` + orFail + `return tx.Commit() }`,
	"sqlx helper and log": inboxDDL + `var db *sqlx.DB
func first(q sqlx.Execer, id string) (bool, error) {
res, err := q.Exec(` + claimSQL + `); if err != nil { return false, err }; n, _ := res.RowsAffected(); return n > 0, nil }
func apply(ctx context.Context, id string) error { tx, err := db.Beginx()` + orFail + `defer tx.Rollback()
ok, err := first(<<claimPool:tx~db>>, id)` + orFail + `if <<reversed:!~>>ok { <<untested:return nil~println()>> }
_, err = <<workPool:tx~db>>.Exec(` + auditSQL + `)` + orFail + `return tx.Commit() }`,
	"sql callback": inboxDDL + `var db *sql.DB
func processOnce(id string, work func(*sql.Tx) error) error { tx, err := db.Begin()` + orFail + `defer tx.Rollback()
res, err := <<claimPool:tx~db>>.Exec(` + claimSQL + `)` + sqlCount + `err = work(tx)` + orFail + `return tx.Commit() }
func apply(ctx context.Context, id string) error {
return processOnce(id, func(tx *sql.Tx) error { _, err := <<workPool:tx~db>>.Exec(` + creditSQL + `); return err }) }`,
	"pgx inbox":       inboxDDL + pgxTx + `tag, err := <<claimPool:tx~db>>.Exec(ctx, ` + claimSQL + `)` + orFail + "n := tag.RowsAffected()\n" + skipIfNone + pgxCredit,
	"pgx transition":  pgxTx + `tag, err := <<claimPool:tx~db>>.Exec(ctx, ` + paySQL + `)` + orFail + "n := tag.RowsAffected()\n" + skipIfNone + pgxCredit,
	"gorm inbox":      gormInbox + gormTx + `res := <<claimPool:tx~db>>.Clauses(clause.OnConflict{DoNothing: true}).Create(&ProcessedG#{EventID: ` + claimKey + `})` + gormCount + gormCredit,
	"gorm transition": gormTx + `res := <<claimPool:tx~db>>.Model(&Order#{}).Where("id = ? <<condition:AND status = 'open'~>>", id).Update("status", "paid")` + gormCount + gormCredit,
	"gorm first or create": gormInbox + `var db *gorm.DB
func apply(ctx context.Context, id string) error { row := ProcessedG#{EventID: id}; return db.Where(&row).FirstOrCreate(&row).Error }`,
	"bun inbox": inboxDDL + `var db *bun.DB
type ProcessedM# struct{ EventID string }
func apply(ctx context.Context, id string) error { return db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
res, err := <<claimPool:tx~db>>.NewInsert().Model(&ProcessedM#{EventID: ` + claimKey + `}).On("CONFLICT DO NOTHING").Exec(ctx)` + sqlCount + `
_, err = <<workPool:tx~db>>.NewUpdate().Table("cards_#").Set("cents = cents + 5").Where("id = ?", id).Exec(ctx); return err }) }`,
	"mongo insert": "var db *mongo.Database\ntype Processed struct{ EventID string `bson:\"_id\"` }" + `
func apply(ctx context.Context, id string) error { session, err := db.Client().StartSession()` + orFail + `
_, err = session.WithTransaction(ctx, func(tx context.Context) (any, error) {
if _, err := db.Collection("processed_#").InsertOne(<<claimPool:tx~ctx>>, Processed{EventID: ` + claimKey + `}); err != nil { return nil, err }
return db.Collection("cards_#").UpdateOne(<<workPool:tx~ctx>>, bson.M{"_id": id}, bson.M{"$inc": bson.M{"cents": 5}}) }); return err }`,
}

// unproven holds programs that have no finding, although they need not be safe.
var unproven = map[string]string{
	"state behind a named claim": `const schema = "CREATE TABLE inbox_# (event_id text PRIMARY KEY)"
func dedupe(tx *sql.Tx, id string) (bool, error) { res, err := tx.Exec("INSERT INTO inbox_# (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id)
if err != nil { return false, err }; n, _ := res.RowsAffected(); return n == 1, nil }
` + sqlTx + `isNew, err := dedupe(tx, id)` + orFail + `if !isNew { <<untested:return nil~println()>> }; var s string
err = tx.QueryRow("SELECT status FROM orders_# WHERE id = $1", id).Scan(&s)` + orFail + `if s == "paid" { return nil }
_, err = tx.Exec("UPDATE orders_# SET status = 'paid' WHERE id = $1", id)` + orFail + withBreak(sqlCredit, ""),
	"claim in a CTE": withBreak(inboxDDL, "") + `var db *sql.DB
func run(query string, args ...any) error { _, err := db.Exec(query, args...); return err }
func other() { run("DELETE FROM drafts_#") }
func apply(ctx context.Context, id string) error {
return run("WITH c AS (INSERT INTO processed_m#s (event_id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1) " +
"UPDATE cards_# SET cents = cents + 5 WHERE id = $1 <<untested:AND EXISTS (SELECT 1 FROM c)~>>", id) }`,
	"conflict after an unguarded write": withBreak(inboxDDL, "") + `var db *sql.DB
func record(tx *sql.Tx, id string) error { _, err := tx.Exec("INSERT INTO processed_m#s (event_id) VALUES ($1)<<aborted: ON CONFLICT DO NOTHING~>>", id)
var pg *pgconn.PgError; if errors.As(err, &pg) && pg.Code == "23505" { return nil }; return err }
func apply(ctx context.Context, id string) error { <<aborted:~db.Exec(` + creditSQL + `)>>
tx, err := db.Begin()` + orFail + `defer tx.Rollback()
err = record(tx, id)` + orFail + `return tx.Commit() }`,
	"link to an event": sqlTx + `_, err = tx.Exec("INSERT INTO notes_# (body) VALUES ($1)", id)` + orFail + `
_, err = tx.Exec("INSERT INTO guests_# (room_id, event_id) VALUES ($1, $1) ON CONFLICT DO NOTHING", id)` + orFail + `return tx.Commit() }`,
	"difference of sets": sqlTx + `var old string; added := map[string]bool{id: true}
err = tx.QueryRow("SELECT tag FROM orders_# WHERE id = 1 FOR UPDATE").Scan(&old)` + orFail + `<<untested:delete(added, old)~>>
for id := range added { _, err = tx.Exec(` + creditSQL + `)` + orFail + `}
_, err = tx.Exec("UPDATE orders_# SET tag = $1 WHERE id = 1", id)` + orFail + `return tx.Commit() }`,
	"redis script": `type WalletStore struct{ rdb *redis.Client }
var wallets WalletStore
var credit = redis.NewScript("<<untested:if~local new =>> redis.call('SADD', KEYS[2], ARGV[1]) <<untested:== 1 then~do>> redis.call('INCRBY', KEYS[1], ARGV[2]) end")
func (s WalletStore) Add(ctx context.Context, id string) error { return credit.Run(ctx, s.rdb, []string{"wallet:" + id, "credits"}, id, len(id)).Err() }
func apply(ctx context.Context, id string) error { return wallets.Add(ctx, id) }`,
	"webhook whose helper responds": `var db *sql.DB
func apply(context.Context, string) error { return nil }
func init() { http.HandleFunc("POST /webhook", webhook) }
func grant(w http.ResponseWriter, tx *sql.Tx, id string) {
if _, err := <<claimPool:tx~db>>.Exec("UPDATE teams_# SET plan = 'pro' WHERE id = $1", id); err != nil { w.WriteHeader(500); return }
<<claimPool:if tx.Commit() != nil { w.WriteHeader(500) }~>> }
func webhook(w http.ResponseWriter, r *http.Request) { var e struct{ ID, Team string }; json.NewDecoder(r.Body).Decode(&e)
<<claimPool:tx, _ := db.Begin(); defer tx.Rollback()~var tx *sql.Tx>>
res, err := <<claimPool:tx~db>>.Exec("INSERT INTO calls_# (event_id, team_id, body) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING", e.ID, e.Team, e)
if err != nil { w.WriteHeader(500); return }
if n, _ := res.RowsAffected(); n == 0 { return }
grant(w, tx, e.Team) }`,
}

// TestObligations checks that each protection is safe, and is reported once any one obligation is broken.
func TestObligations(t *testing.T) {
	type variant struct{ protection, broken string }
	variants, sources := map[string]variant{}, map[string]string{}
	programs := maps.Clone(protections)
	maps.Copy(programs, unproven)
	for name, src := range programs {
		breaks := []string{""}
		for _, m := range breakPoint.FindAllStringSubmatch(src, -1) {
			breaks = append(breaks, m[1])
		}
		for _, broken := range slices.Compact(breaks) {
			number := fmt.Sprintf("%03d", len(variants))
			variants["v"+number] = variant{name, broken}
			sources["v"+number] = strings.ReplaceAll(withBreak(src, broken), "#", number)
		}
	}
	results := analyzeConsumers(t, sources)
	for pkg, v := range variants {
		var reasons []string
		isSafe, isReported := len(results[pkg]) > 0, false
		for _, r := range results[pkg] {
			why := fmt.Sprint(r.Reasons)
			reasons = append(reasons, r.Rule+why)
			isSafe = isSafe && (r.Verdict == verdict.Safe || r.Verdict == verdict.Unknown && unproven[v.protection] != "")
			isReported = isReported || r.Verdict == verdict.Unsafe && regexp.MustCompile(wantedForBreak[v.broken]).MatchString(why)
		}
		if v.broken == "" && !isSafe || v.broken != "" && !isReported {
			t.Errorf("%s, broken %q: got %q", v.protection, v.broken, reasons)
		}
	}
}

// TestUnprovenTransitions checks that a conditional update proves nothing if the state may stay the
// same, or if the delivery that loses it still stores an event. Nor does a key of MongoDB, if the
// transaction that a duplicate has aborted is committed.
func TestUnprovenTransitions(t *testing.T) {
	const (
		stays = sqlTx + `res, err := tx.Exec("UPDATE orders_# SET status = <<doubt:'paid'~CASE WHEN due = 0 THEN 'paid' ELSE 'open' END>> WHERE id = $1 AND status = 'open'", id)` +
			sqlCount + sqlCredit
		event = sqlTx + `var s string
err = tx.QueryRow("SELECT status FROM orders_# WHERE id = $1", id).Scan(&s)` + orFail + `if s == "paid" { return nil }
res, err := tx.Exec(` + paySQL + `)` + orFail + `if n, _ := res.RowsAffected(); n == 0 { <<doubt:return nil~println()>> }
_, err = tx.Exec("INSERT INTO outbox (body) VALUES ($1)", id)` + orFail + `return tx.Commit() }`
		session = `var db *mongo.Database
func work(ctx context.Context, id string) error {
	_, err := db.Collection("processed_#").InsertOne(ctx, bson.M{"_id": id})
	if mongo.IsDuplicateKeyError(err) { return <<doubt:err~nil>> }` + orFail + `
	_, err = db.Collection("cards_#").UpdateByID(ctx, id, bson.M{"$inc": bson.M{"cents": 5}}); return err }
func apply(ctx context.Context, id string) error { session, err := db.Client().StartSession()` + orFail + "defer session.EndSession(ctx)\n"
		orDuplicate = "; if mongo.IsDuplicateKeyError(err) { return nil }; return err }\n"
		callback    = session + `_, err = session.WithTransaction(ctx, func(tx context.Context) (any, error) { return nil, work(tx, id) })` + orDuplicate
		wrapper     = session + `err = inTx(ctx, session, func(tx context.Context) error { return work(tx, id) })` + orDuplicate + `
func inTx(ctx context.Context, s *mongo.Session, do func(context.Context) error) error {
	_, err := s.WithTransaction(ctx, func(tx context.Context) (any, error) { return nil, do(tx) }); return err }`
		explicit = session + `err = mongo.WithSession(ctx, session, func(tx context.Context) error {
	err := session.StartTransaction()` + orFail + `err = work(tx, id)` + orFail + `return session.CommitTransaction(tx) })` + orDuplicate
	)
	sources := map[string]string{}
	for name, src := range map[string]string{"stays": stays, "event": event, "callback": callback, "wrapper": wrapper, "explicit": explicit} {
		for _, broken := range []string{"", "doubt"} {
			sources[name+broken] = strings.ReplaceAll(withBreak(src, broken), "#", fmt.Sprint(len(sources)))
		}
	}
	results := analyzeConsumers(t, sources)
	for name, proof := range map[string]verdict.Code{
		"stays": verdict.Claimed, "event": verdict.AtomicCheck,
		"callback": verdict.UniqueKey, "wrapper": verdict.UniqueKey, "explicit": verdict.UniqueKey,
	} {
		isProven := func(r verdict.Result) bool { return r.Verdict == verdict.Safe && r.Reasons[0].Code == proof }
		if !slices.ContainsFunc(results[name], isProven) || slices.ContainsFunc(results[name+"doubt"], isProven) {
			t.Errorf("%s: want %s only for the first of\n%v\n%v", name, proof, results[name], results[name+"doubt"])
		}
	}
}

// TestEntObligations is like TestObligations for an imitation of the client that ent generates.
func TestEntObligations(t *testing.T) {
	const src = `func apply(id string) error { tx, err := client.Tx(ctx)` + orFail + `defer tx.Rollback()
row, err := <<lockPool:tx~client>>.P.Query().Where(ID(id))<<lock:.ForUpdate()~>>.Only(ctx)` + orFail + `
if row.Status == "paid" { <<untested:return nil~println()>> }
err = tx.P.UpdateOneID(id).SetStatus("paid").Exec(ctx)` + orFail + `
err = <<workPool:tx~client>>.P.UpdateOneID(id + "/sum").AddTotal(5).Exec(ctx)` + orFail + `return tx.Commit() }
func Run() { in, _ := ch.Consume("q", "", false, false, false, false, nil)
for m := range in { if apply(m.MessageId) == nil { m.Ack(false) } else { m.Nack(false, true) } } }`
	for broken, want := range map[string]string{"": "^$", "lock": "both pass", "lockPool": "both pass", "untested": "no deduplication check", "workPool": "does not use"} {
		p := enginetest.Build(t, enginetest.EntClient+withBreak(src, broken)).Result
		var got string
		for _, f := range slices.Concat(missinginbox.Check(p, nil), checkthenact.Check(p, nil)) {
			got += f.Message
		}
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("broken %q: got %q, want %q", broken, got, want)
		}
	}
}

func withBreak(src, broken string) string {
	return breakPoint.ReplaceAllStringFunc(src, func(point string) string {
		m := breakPoint.FindStringSubmatch(point)
		if m[1] == broken {
			return m[3]
		}
		return m[2]
	})
}

// consumerFile returns a file with the declarations in src, and a consumer that calls their apply.
func consumerFile(src string) string {
	return withImports(src + `
func Run(ctx context.Context, ch *amqp.Channel) {
	in, _ := ch.Consume("q", "", false, false, false, false, nil)
	for m := range in { if apply(ctx, m.MessageId) == nil { m.Ack(false) } else { m.Nack(false, true) } }
}`)
}

// withImports returns a file with the declarations of a consumer.
func withImports(src string) string {
	imports := `"context"; amqp "github.com/rabbitmq/amqp091-go"`
	for _, path := range []string{
		"encoding/json", "net/http", "github.com/redis/go-redis/v9", "errors", "fmt", "log", "github.com/google/uuid",
		"github.com/jackc/pgx/v5/pgconn", "go.mongodb.org/mongo-driver/v2/mongo/options",
		"sync", "time", "database/sql", "github.com/jmoiron/sqlx", "github.com/jackc/pgx/v5", "github.com/jackc/pgx/v5/pgxpool", "gorm.io/gorm",
		"gorm.io/gorm/clause", "github.com/uptrace/bun", "go.mongodb.org/mongo-driver/v2/mongo", "go.mongodb.org/mongo-driver/v2/bson",
	} {
		if strings.Contains(src, filepath.Base(strings.NewReplacer("/v5", "", "go-redis/v9", "redis").Replace(path))+".") {
			imports += fmt.Sprintf("; %q", path)
		}
	}
	return "package p; import (" + imports + ")\n" + src
}

// analyzeConsumers returns the results of both duplicate rules for each package. One module holds
// them all, with the real client libraries.
func analyzeConsumers(t *testing.T, sources map[string]string) map[string][]verdict.Result {
	files := map[string]string{}
	for pkg, src := range sources {
		files[pkg] = consumerFile(src)
	}
	program := enginetest.BuildModule(t, "", files)
	writes, checks := check.NewPass(missinginbox.Name, program), check.NewPass(checkthenact.Name, program)
	missinginbox.Run(writes)
	checkthenact.Run(checks)
	results := map[string][]verdict.Result{}
	for _, r := range slices.Concat(writes.Results(), checks.Results()) {
		pkg := filepath.Base(r.Package)
		results[pkg] = append(results[pkg], r)
	}
	return results
}
