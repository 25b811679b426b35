package behavior

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A tableProgram is a handler and a request that name the same or similar tables in different ways.
type tableProgram struct {
	name string
	fix  applicability
	// work and request hold statements. One that starts with "db." is a call whose error is returned.
	work, request string
	// wrong counts the entities that end in a wrong state.
	wrong string
	// isPrefixed reports whether gorm adds shop_ to the name of each model.
	isPrefixed bool
	// isUnchecked reports whether the handler has no duplicate check.
	isUnchecked bool
	// handler declares the function that work calls, if that is the handler.
	handler string
	// more holds further declarations.
	more string
	// reason is a part of the reason for declining, if that does not match aboutTables.
	reason string
}

// TestTableIdentity checks that no fix goes wrong because of the way in which a table is named. Each
// program is a module of its own, since the statements of one could keep another from being edited.
// Any program that is edited is executed, and must then also survive concurrent duplicates.
func TestTableIdentity(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	// The last two items of an order are picked at once. In a transaction, neither sees the other.
	const (
		pickByModel = `db.Model(&OrderItem{}).Where("id = ?", e.ItemID).Update("picked", gorm.Expr("picked + 1"))` + "\n"
		pickBySQL   = `db.Exec("UPDATE order_items SET picked = picked + 1 WHERE id = ?", e.ItemID)` + "\n"
		order       = `db.Model(&Order{}).Where("id = ?", e.ID)`
		complete    = `.Update("complete", true)`
		ifNoneOpen  = "\n" + `db.Model(&Order{}).Where("id = ?", e.ID).Update("complete", gorm.Expr("complete OR ?", n == 0))`
		incomplete  = "SELECT count(*) FROM orders WHERE NOT complete"
	)
	// Money arrives while its payment is registered. In a transaction, each side can miss the other.
	const (
		record   = `db.Create(&PaymentRecord{PaymentID: e.ID})` + "\n"
		pay      = `db.Model(&Payment{}).Where("id = ?", e.ID).Update("paid", true)`
		register = `db.Create(&Payment{ID: id})` + "\n"
		ifFound  = "\nif n == 0 {\nreturn nil\n}\n" + `db.Model(&Payment{}).Where("id = ?", id).Update("paid", true)`
		unpaid   = "SELECT count(*) FROM payments WHERE NOT paid"
	)
	// Each of the two messages adds a cent.
	const (
		add      = order + `.Update("cents", gorm.Expr("cents + ?", e.Cents))` + "\n"
		miscount = "SELECT count(*) FROM orders WHERE cents <> 2"
	)
	const setPrice = `db.Model(&Payment{}).Where("id = ?", e.ID).Updates(map[string]any{"cents": e.Cents, "version": e.Version})`
	tool := linter(t)
	for _, p := range []tableProgram{
		{name: "model and SQL subquery", wrong: incomplete, work: pickByModel +
			`db.Exec("UPDATE orders SET complete = true WHERE id = ? AND NOT EXISTS (SELECT 1 FROM order_items WHERE order_id = orders.id AND picked < quantity)", e.ID)`},
		{name: "subquery in a condition", wrong: incomplete, work: pickByModel +
			order + `.Where("NOT EXISTS (SELECT 1 FROM order_items WHERE order_id = orders.id AND picked < quantity)")` + complete},
		{name: "subquery of gorm", wrong: incomplete, work: pickBySQL +
			order + `.Where("id NOT IN (?)", db.Model(&OrderItem{}).Select("order_id").Where("picked < quantity"))` + complete},
		{name: "count by the model", wrong: incomplete, work: pickByModel + `db.Model(&OrderItem{}).Where("order_id = ? AND picked < quantity", e.ID).Count(&n)` + ifNoneOpen},
		{name: "count by TableName", wrong: incomplete, work: pickBySQL + `db.Model(&Line{}).Where("order_id = ? AND picked < quantity", e.ID).Count(&n)` + ifNoneOpen},
		{name: "join", wrong: incomplete, work: pickByModel +
			`db.Model(&Order{}).Joins("JOIN order_items i ON i.order_id = orders.id AND i.picked < i.quantity").Where("orders.id = ?", e.ID).Count(&n)` + ifNoneOpen},
		{name: "model of a view", wrong: incomplete, work: pickByModel + `db.Model(&OpenItem{}).Where("order_id = ?", e.ID).Count(&n)` + ifNoneOpen},
		{name: "prefix and SQL count", wrong: incomplete, isPrefixed: true, work: pickByModel +
			`db.Raw("SELECT count(*) FROM shop_order_items WHERE order_id = ? AND picked < quantity", e.ID).Scan(&n)` + ifNoneOpen},

		{name: "similar models", wrong: unpaid, work: record + pay, request: register + `db.Model(&PaymentRecord{}).Where("payment_id = ?", id).Count(&n)` + ifFound},
		{name: "Find by TableName", wrong: unpaid, work: record + pay, request: register +
			"var found []Transfer\n" + `db.Where("payment_id = ?", id).Find(&found)` + "\nn = int64(len(found))" + ifFound},
		{name: "model and sqlc", wrong: unpaid, work: record + pay, request: register +
			"n, err := queries.New(db.ConnPool).CountRecords(context.Background(), id)\nif err != nil {\nreturn err\n}" + ifFound},
		{name: "irregular plural", wrong: unpaid, work: `db.Create(&Person{PaymentID: e.ID})` + "\n" + pay,
			request: register + `db.Raw("SELECT count(*) FROM people WHERE payment_id = ?", id).Scan(&n)` + ifFound},
		{name: "singular beside the plural", wrong: unpaid, work: `db.Exec("INSERT INTO payment (id) VALUES (?)", e.ID)` + "\n" + pay,
			request: register + `db.Table("payment").Where("id = ?", id).Count(&n)` + ifFound},

		{name: "version that SQL increments", isUnchecked: true, isPrefixed: true, work: setPrice, wrong: "SELECT count(*) FROM payments WHERE cents = 0",
			request: `db.Exec("UPDATE shop_payments SET version = version + 1 WHERE id = ?", id)`},

		{name: "model with a longer name", fix: unsafe, wrong: miscount, work: add + pickByModel},
		{name: "model with a suffix", fix: unsafe, wrong: miscount, work: add + `db.Create(&OrderRecord{OrderID: e.ID})`},
		{name: "TableName updates the row of SQL", fix: unsafe, wrong: "SELECT count(*) FROM order_items WHERE picked <> 1",
			work: pickBySQL + `db.Model(&Line{}).Where("id = ?", e.ItemID).Update("quantity", 1)`},
		{name: "sqlc reads a similar table", fix: unsafe, wrong: miscount, work: record + add, request: `db.Create(&Order{ID: "x" + id, Cents: 2})` +
			"\nif _, err := queries.New(db.ConnPool).CountHistory(context.Background(), id); err != nil {\nreturn err\n}"},
		{name: "prefix with models only", fix: unsafe, wrong: miscount, isPrefixed: true, work: add + `db.Create(&OrderRecord{OrderID: e.ID})`},
	} {
		t.Run(p.name, func(t *testing.T) { p.test(t, tool, postgres) })
	}
}

// TestRowFixes executes the fixes that rest on what a statement finds or counts.
func TestRowFixes(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	tool := linter(t)
	for _, p := range []tableProgram{
		{name: "SQL check and record of a model", fix: unsafe, wrong: "SELECT count(*) FROM orders WHERE cents <> 2", work: `
db.Raw("SELECT count(*) FROM processed_messages WHERE message_id = ?", e.EventID).Scan(&n)
if n > 0 { return nil }
if err := db.Transaction(func(tx *gorm.DB) error {
	if err := tx.Exec("UPDATE orders SET cents = cents + ? WHERE id = ?", e.Cents, e.ID).Error; err != nil { return err }
	return tx.Clauses(clause.OnConflict{DoNothing: true}).Create(&ProcessedMessage{MessageID: e.EventID}).Error
}); err != nil { return err }`},

		// A newer message may go to another handler, which sets other columns of the children.
		{name: "children of a row", reason: "must also skip", work: `
if err := db.Transaction(func(tx *gorm.DB) error {
	if err := tx.Exec("UPDATE orders SET cents = ?, version = ? WHERE id = ?", e.Cents, e.Version, e.ID).Error; err != nil { return err }
	return tx.Exec("UPDATE order_parts SET quantity = ? WHERE order_id = ?", e.Cents, e.ID).Error
}); err != nil { return err }`},

		// Nothing shows that the field is meant for the version of these messages.
		{name: "unused version of a loaded row", reason: "version may hold other values", work: `
var m PaymentUpdated
json.Unmarshal([]byte(e.ID), &m)
if err := apply(db, m); err != nil { return err }`, handler: `
func apply(db *gorm.DB, m PaymentUpdated) error {
	return db.Transaction(func(tx *gorm.DB) error {
		var p Payment
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&p, "id = ?", m.PaymentID).Error; err != nil { return err }
		p.Cents = m.Cents
		return tx.Save(&p).Error
	})
}
type PaymentUpdated struct { PaymentID string; Cents, Version int64 }`},
	} {
		p.isUnchecked = true
		t.Run(p.name, func(t *testing.T) { p.test(t, tool, postgres) })
	}
}

// TestVersionWriters checks that no guard compares a message with a version that a request changes.
func TestVersionWriters(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	const (
		payment = `db.Model(&Payment{}).Where("id = ?", id)`
		load    = "var p Payment\n" + `db.First(&p, "id = ?", id)` + "\n"
		byModel = `db.Model(&Payment{}).Where("id = ?", m.PaymentID).Updates(map[string]any{"cents": m.Cents, "version": m.Version})`
		bySQL   = `db.Exec("UPDATE payments SET cents = ?, version = ? WHERE id = ?", m.Cents, m.Version, m.PaymentID)`
	)
	tool := linter(t)
	for _, p := range []tableProgram{
		{name: "other column", fix: unsafe, request: payment + `.Update("paid", true)`},

		{name: "expression", handler: bySQL, request: payment + `.Update("version", gorm.Expr("version + 9"))`},
		{name: "expression in a map", request: payment + `.UpdateColumns(map[string]any{"version": gorm.Expr("version + 1")})`},
		{name: "upsert", request: `db.Clauses(clause.OnConflict{DoUpdates: clause.Assignments(map[string]any{"version": gorm.Expr("payments.version + 1")})}).Create(&Payment{ID: id})`},
		{name: "saved field", request: load + "p.Version++\ndb.Save(&p)"},
		{name: "insert", request: `db.Create(&Payment{ID: id, Version: 1})`},
		{name: "any table", request: `db.Table(id).Where("id = ?", id).Update("version", gorm.Expr("version + 1"))`},
		{name: "any column", request: payment + `.Updates(map[string]any{id: 7})`},
		{name: "decoded row", request: load + "json.Unmarshal([]byte(os.Args[1]), &p)\ndb.Save(&p)"},
		{name: "column of another table", request: `db.Exec("UPDATE payments SET version = o.version FROM orders o WHERE o.id = payments.id")`},
		{name: "computed by a query", request: "var next int64\n" + `db.Raw("SELECT version + 1 AS version FROM payments WHERE id = ?", id).Scan(&next)` + "\n" +
			`db.Exec("UPDATE payments SET version = ? WHERE id = ?", next, id)`},
		{name: "join", request: `db.Exec("UPDATE orders o JOIN payments p ON p.id = o.id SET p.version = p.version + 1 WHERE o.id = ?", id)`},
		{name: "view", request: `db.Exec("UPDATE open_payments SET version = version + 1 WHERE id = ?", id)`},
		{name: "insert of another message", reason: "version may hold other values", more: `
type Imported struct { ID string; Edition int64 }
//deliverylint:handler ack=return on-error=redeliver message=1
func Import(db *gorm.DB, m Imported) error { return db.Exec("INSERT INTO payments (id, version) VALUES (?, ?) ON CONFLICT DO NOTHING", m.ID, m.Edition).Error }`},
		{name: "hook", request: payment + `.Update("paid", true)`,
			more: `func (*Payment) BeforeUpdate(tx *gorm.DB) error { tx.Statement.SetColumn("version", gorm.Expr("version + 1")); return nil }`},
		{name: "type of the field", request: `db.Model(&Locked{ID: id}).Update("paid", true)`,
			more: `type Locked struct { ID string; Paid bool; Version lock }; type lock sql.NullInt64; func (Locked) TableName() string { return "payments" }`},
	} {
		// The second call of the handler delivers the first version late.
		p.work = `
db.Exec("INSERT INTO payments (id) VALUES (?) ON CONFLICT DO NOTHING", e.ID)
if err := request(db, e.ID); err != nil { return err }
for _, v := range []int64{e.Version, 1} {
	var m PaymentUpdated
	json.Unmarshal(fmt.Appendf(nil, "{%q: %q, %q: %d, %q: %[4]d}", "PaymentID", e.ID, "Cents", v, "Version"), &m)
	if err := apply(db, m); err != nil { return err }
}`
		p.handler = "\nfunc apply(db *gorm.DB, m PaymentUpdated) error {\nreturn " + cmp.Or(p.handler, byModel) + ".Error\n}\n" +
			"type PaymentUpdated struct { PaymentID string; Cents, Version int64 }"
		p.wrong, p.isUnchecked = "SELECT 60 - count(*) FROM payments WHERE cents = 2", true
		t.Run(p.name, func(t *testing.T) { p.test(t, tool, postgres) })
	}
}

// aboutTables matches the reasons for declining that come from the other uses of a table.
var aboutTables = regexp.MustCompile(`would miss the rows|could look outdated`)

func (p tableProgram) test(t *testing.T, tool, postgres string) {
	dir := copyModule(t, filepath.Join("testdata", "tables"), "example.com/services")
	ddl := p.prefixed(readFile(t, filepath.Join(dir, "schema.sql")))
	check(t, os.WriteFile(filepath.Join(dir, "schema.sql"), []byte(ddl), 0o666))
	check(t, os.WriteFile(filepath.Join(dir, "handle.go"), []byte(p.source()), 0o666))
	command(t, dir, 0, "gofmt", "-w", "handle.go")

	diff, notes := outputs(t, dir, 1, tool, "-fix", "-unsafe-fixes", "-diff", "./...")
	hasReason := aboutTables.MatchString(notes)
	if p.reason != "" {
		hasReason = strings.Contains(notes, p.reason)
	}
	if (diff == "") != (p.fix == declined) || diff == "" && !hasReason {
		t.Errorf("want a finding whose fix is %v because of its tables:\n%s%s", p.fix, notes, diff)
	}
	if diff == "" {
		return
	}
	command(t, dir, 1, tool, "-fix", "-unsafe-fixes", "./...")
	if added, err := os.ReadFile(filepath.Join(dir, "add_version_columns.sql")); err == nil {
		ddl += string(added)
	}
	const rows = `INSERT INTO orders (id) SELECT i FROM generate_series(0, 59) i;
		INSERT INTO order_items (id, order_id) SELECT part || id, id FROM orders, unnest('{a,b}'::text[]) part;
		INSERT INTO order_parts (order_id, sku) SELECT id, 'a' FROM orders`
	program := filepath.Join(t.TempDir(), "after")
	command(t, dir, 0, "go", "build", "-ldflags=-s -w", "-o", program, ".")
	for _, copies := range []string{"1", "2"} {
		db, url := newSchema(t, postgres, ddl+p.prefixed(rows))
		command(t, dir, 0, program, url, copies)
		if got := queryValue(t, db, p.prefixed(p.wrong)); got != "0" {
			t.Errorf("with %s of each message, %s entities are wrong after the fix", copies, got)
		}
	}
}

// prefixed returns SQL with the names that the tables have in p.
func (p tableProgram) prefixed(sql string) string {
	if !p.isPrefixed {
		return sql
	}
	return regexp.MustCompile(`\b(orders|order_items|order_records|payments)\b`).ReplaceAllString(sql, "shop_$1")
}

// source returns the file that completes testdata/tables.
func (p tableProgram) source() string {
	prefix, work := "", p.work
	if p.isPrefixed {
		prefix = "shop_"
	}
	if !p.isUnchecked {
		work = "var seen int64\n" + `db.Model(&ProcessedMessage{}).Where("message_id = ?", e.EventID).Count(&seen)` + "\nif seen > 0 {\nreturn nil\n}\n" +
			strings.TrimSpace(work) + "\ndb.Create(&ProcessedMessage{MessageID: e.EventID})"
	}
	body := func(statements string) string {
		if regexp.MustCompile(`&n\b|\bn = `).MatchString(statements) {
			statements = "var n int64\n" + statements
		}
		checked := regexp.MustCompile(`(?m)^db\..*`).ReplaceAllString(statements, "if err := $0.Error; err != nil {\nreturn err\n}")
		return "{\n" + checked + "\nreturn nil\n}\n"
	}
	code := `var naming = schema.NamingStrategy{TablePrefix: "` + prefix + `"}` + "\n" +
		"//deliverylint:handler ack=return on-error=redeliver message=1" + p.handler + "\n" +
		"func handle(db *gorm.DB, e Event) error " + body(work) +
		"func request(db *gorm.DB, id string) error " + body(p.request) + p.more
	imports := ""
	for _, pkg := range []string{"context", "database/sql", "encoding/json", "fmt", "os", "gorm.io/gorm", "gorm.io/gorm/clause", "gorm.io/gorm/schema", "example.com/services/queries"} {
		if strings.Contains(code, path.Base(pkg)+".") {
			imports += strconv.Quote(pkg) + "\n"
		}
	}
	return "package main\nimport (\n" + imports + ")\n" + code
}
