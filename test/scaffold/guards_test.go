package scaffold_test

import (
	"cmp"
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A guardedWrite is a handler that stores the price of a product, whatever the age of its message.
type guardedWrite struct {
	name, db, write string
	// field orders the messages. column is its type in the table, or "" if the fix must add it.
	field, column string
	settings      string
}

// TestGuards fixes each form of write, and executes the result. A late message must be skipped,
// also if its version or time is zero.
func TestGuards(t *testing.T) {
	t.Parallel()
	const (
		version, time = "Version int64", "OccurredAt time.Time"

		numbered = `_, err := db.Exec("UPDATE products SET price = $2 WHERE id = $1", e.ProductID, e.Price); return err`
		marked   = `_, err := db.Exec(db.Rebind("UPDATE products SET price = ? WHERE id = ?"), e.Price, e.ProductID); return err`
		named    = `_, err := db.NamedExec("UPDATE products SET price = :price, version = :version WHERE id = :productid", e); return err`
		upsert   = `_, err := db.Exec("INSERT INTO products (id, price) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET price = EXCLUDED.price", e.ProductID, e.Price); return err`
		fromUnix = `_, err := db.Exec("UPDATE products SET price = $2, changed_at = $3 WHERE id = $1", e.ProductID, e.Price, time.UnixMilli(e.Version)); return err`
		toUnix   = `_, err := db.Exec("UPDATE products SET price = $2, version = $3 WHERE id = $1", e.ProductID, e.Price, e.OccurredAt.UnixMilli()); return err`
		byMap    = `return orm.Model(&Product{}).Where("id = ?", e.ProductID).Updates(map[string]any{"price": e.Price, "FIELD_NAME": e.FIELD}).Error`
		loaded   = `var p Product
if err := orm.First(&p, "id = ?", e.ProductID).Error; err != nil {
return err
}
p.Price = e.Price
p.FIELD = e.FIELD
return orm.Save(&p).Error`
	)
	for _, w := range []guardedWrite{
		{name: "numbered", db: "postgres", write: numbered, field: version},
		{name: "numbered time", db: "postgres", write: numbered, field: time},
		{name: "marks", db: "postgres", write: marked, field: version},
		{name: "named", db: "postgres", write: named, field: version, column: "version bigint", settings: "tables: {products: {version: version}}"},
		{name: "upsert", db: "postgres", write: upsert, field: version},
		{name: "upsert time", db: "postgres", write: upsert, field: time},
		{name: "number as time", db: "postgres", write: fromUnix, field: version, column: "changed_at timestamptz", settings: "tables: {products: {version: changed_at}}"},
		{name: "time as number", db: "postgres", write: toUnix, field: time, column: "version bigint", settings: "tables: {products: {version: version}}"},
		{name: "gorm", db: "postgres", write: byMap, field: version, column: "version bigint"},
		{name: "gorm time", db: "postgres", write: byMap, field: time, column: "occurred_at timestamptz"},
		{name: "loaded", db: "postgres", write: loaded, field: version, column: "version bigint"},
		{name: "loaded time", db: "postgres", write: loaded, field: time, column: "occurred_at timestamptz"},
		{name: "mysql", db: "mysql", write: marked, field: version},
		{name: "mysql time", db: "mysql", write: marked, field: time},
		{name: "sqlite", db: "sqlite", write: marked, field: version},
	} {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			w.check(t)
		})
	}
}

func (w guardedWrite) check(t *testing.T) {
	dir, field := moduleWithDefaults(t), strings.Fields(w.field)[0]
	driver := map[string]string{"postgres": "pgx", "mysql": "mysql", "sqlite": "sqlite"}[w.db]
	path := map[string]string{"postgres": "github.com/jackc/pgx/v5/stdlib", "mysql": "github.com/go-sql-driver/mysql", "sqlite": "modernc.org/sqlite"}[w.db]
	column, _, _ := strings.Cut(w.column, " ")
	install(t, dir, "harms/products.go", "DRIVER_PATH", path, "DRIVER", driver, "Ordering int", w.field,
		"WRITE", strings.NewReplacer("FIELD_NAME", column, "FIELD", field).Replace(w.write))
	if strings.Contains(w.write, "orm.") {
		install(t, dir, "harms/products_gorm.go", "Ordering int", w.field)
	}
	write(t, filepath.Join(dir, "migrations", "0001_products.up.sql"),
		"CREATE TABLE products (id varchar(9) PRIMARY KEY, price bigint NOT NULL, "+cmp.Or(w.column, "note text")+");")
	write(t, filepath.Join(dir, ".deliverylint.yml"), w.settings)
	run(t, dir, nil, "gofmt", "-w", ".")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "service", ".")

	var db *sql.DB
	var dsn string
	if w.db == "sqlite" {
		var err error
		dsn = filepath.Join(t.TempDir(), "db")
		db, err = sql.Open(driver, dsn)
		must(t, err)
		defer db.Close()
	} else {
		db, dsn = shopDatabase(t, w.db, servers.Postgres(t))
	}
	migrate(t, db, dir)
	_, err := db.Exec("INSERT INTO products (id, price) VALUES ('p', 0)")
	must(t, err)
	const zero = 0
	for price, step := range []struct{ day, want int }{{2, 0}, {1, 0}, {zero, 0}, {1, 0}, {2, 4}, {3, 5}} {
		// The versions need 64 bits.
		order := fmt.Sprintf(`, "Version": 170000000000%d, "OccurredAt": "2024-01-0%[1]dT00:00:00Z"`, step.day)
		if step.day == zero {
			order = ""
		}
		run(t, dir, nil, "./service", dsn, fmt.Sprintf(`{"ProductID": "p", "Price": %d%s}`, price, order))
		expectValue(t, db, "SELECT price FROM products", fmt.Sprint(step.want))
	}
}

// migrate applies the migrations of the module in dir.
func migrate(t *testing.T, db *sql.DB, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "migrations", "*.up.sql"))
	must(t, err)
	for _, file := range files {
		_, err := db.Exec(read(t, file))
		must(t, err)
	}
}
