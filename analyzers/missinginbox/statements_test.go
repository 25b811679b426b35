package missinginbox_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

const routineSchema = "const schema = `" + `
CREATE TABLE orders (id serial PRIMARY KEY, ref text);
CREATE TABLE refunds (id serial PRIMARY KEY, ref text UNIQUE);
CREATE PROCEDURE credit(p_ref text, p_n int) LANGUAGE sql AS $$ UPDATE orders SET total = total + p_n WHERE ref = p_ref $$;
CREATE PROCEDURE refund(p_ref text) LANGUAGE plpgsql AS $$ BEGIN INSERT INTO refunds (ref) VALUES (p_ref); END $$;
CREATE PROCEDURE place(text) LANGUAGE sql AS $$ INSERT INTO orders (ref) VALUES ($1) $$;
CREATE PROCEDURE place_once(p_ref text) LANGUAGE plpgsql AS $$ BEGIN
	IF NOT EXISTS (SELECT 1 FROM orders WHERE ref = p_ref) THEN INSERT INTO orders (ref) VALUES (p_ref); END IF; END $$;
CREATE PROCEDURE nested(p_ref text) LANGUAGE plpgsql AS $$ BEGIN CALL place(p_ref); END $$;
CREATE PROCEDURE script(p_ref text) LANGUAGE plpython3u AS $$ run(p_ref) $$;
CREATE FUNCTION total_of(p_ref text) RETURNS int AS $$ SELECT total FROM orders WHERE ref = p_ref FOR UPDATE $$ LANGUAGE sql;
CREATE FUNCTION cancel(p_ref text) RETURNS void AS $$ DELETE FROM orders WHERE ref = p_ref $$ LANGUAGE sql;
CREATE FUNCTION bump(p_ref text) RETURNS void AS $$ UPDATE orders SET total = total + 1 WHERE ref = p_ref $$ LANGUAGE sql;` + "`\n"

const statementHelpers = `
func run(text string, args ...any) error { _, err := db.Exec(text, args...); return err }
var prepared = map[string]*sql.Stmt{}
func cached(text string) *sql.Stmt { if prepared[text] == nil { prepared[text], _ = db.Prepare(text) }; return prepared[text] }
func purge() { cached("DELETE FROM orders").Exec() }
type row struct{ ID int; Ref string }
func (row) TableName() string { return "shop.refunds" }
`

func TestStatementForms(t *testing.T) {
	const none = verdict.Code(0)
	for name, test := range map[string]struct {
		body string
		want verdict.Code
	}{
		"procedure adds":    {`return run("CALL credit($1, $2)", id, n)`, verdict.Finding},
		"procedure inserts": {`_, err := db.Exec("CALL place($1)", id); return err`, verdict.Finding},
		"procedure after a lookup": {`if db.QueryRow("SELECT id FROM orders WHERE ref = $1", id).Scan(&n) == nil { return nil }
			_, err := db.Exec("CALL place($1)", id); return err`, verdict.UnlockedGuard},
		"procedure with a unique key":        {`_, err := db.Exec("CALL refund($1)", id); return err`, verdict.ConflictRequeued},
		"procedure with a condition":         {`_, err := db.Exec("CALL place_once($1)", id); return err`, verdict.PossibleGuard},
		"procedure calls another":            {`_, err := db.Exec("CALL nested($1)", id); return err`, verdict.SQLUnresolved},
		"procedure in another language":      {`_, err := db.Exec("CALL script($1)", id); return err`, verdict.SQLUnresolved},
		"procedure without a body":           {`_, err := db.Exec("CALL missing($1)", id); return err`, verdict.SQLUnresolved},
		"function reads":                     {`return db.QueryRow("SELECT total_of($1)", id).Scan(&n)`, none},
		"function deletes":                   {`return db.QueryRow("SELECT cancel($1)", id).Scan(&n)`, verdict.Idempotent},
		"function adds":                      {`return db.QueryRow("SELECT bump($1)", id).Scan(&n)`, verdict.SQLUnresolved},
		"WITH deletes":                       {`return db.QueryRow("WITH d AS (DELETE FROM orders WHERE ref = $1 RETURNING 1) SELECT count(*) FROM d", id).Scan(&n)`, verdict.Idempotent},
		"WITH inserts":                       {`return db.QueryRow("WITH d AS (INSERT INTO orders (ref) VALUES ($1) RETURNING id) SELECT id FROM d", id).Scan(&n)`, verdict.Finding},
		"CopyFrom":                           {`_, err := new(pgx.Conn).CopyFrom(nil, pgx.Identifier{"orders"}, []string{"ref"}, pgx.CopyFromRows([][]any{{id}})); return err`, verdict.Finding},
		"CopyFrom with a unique key":         {`_, err := new(pgx.Conn).CopyFrom(nil, pgx.Identifier{"shop", "refunds"}, []string{"ref"}, pgx.CopyFromRows([][]any{{id}})); return err`, verdict.ConflictRequeued},
		"CopyIn":                             {`s, _ := db.Prepare(pq.CopyIn("orders", "ref")); _, err := s.Exec(id); return err`, verdict.Finding},
		"cached statement":                   {`_, err := cached("INSERT INTO orders (ref) VALUES ($1)").Exec(id); return err`, verdict.Finding},
		"cached statement with a unique key": {`_, err := cached("INSERT INTO refunds (ref) VALUES ($1)").Exec(id); return err`, verdict.ConflictRequeued},
		"key from an array":                  {`return run("INSERT INTO refunds (ref) SELECT r FROM unnest($1) AS r ON CONFLICT DO NOTHING", []string{id})`, verdict.UniqueKey},
		"key from a generating query":        {`return run("INSERT INTO refunds (ref) SELECT r FROM (SELECT gen_random_uuid() AS r, $1) q ON CONFLICT DO NOTHING", id)`, verdict.ValueUnresolved},
		"expression of arguments":            {`return run("UPDATE orders SET place = point($1, $2) WHERE ref = $3", n, n, id)`, verdict.Idempotent},
		"merged object":                      {`return run("UPDATE orders SET tags = COALESCE(tags, '{}'::jsonb) || $1 WHERE ref = $2", n, id)`, verdict.Idempotent},
		"extended array":                     {`return run("UPDATE orders SET tags = COALESCE(tags, '[]'::jsonb) || $1 WHERE ref = $2", n, id)`, verdict.ValueUnresolved},
		"model that names its table":         {`return new(gorm.DB).Create(&row{Ref: id}).Error`, verdict.ConflictRequeued},
	} {
		t.Run(name, func(t *testing.T) {
			src := routineSchema + statementHelpers + "func apply(id string, n int) error { " + test.body + " }" + receiver
			got := firstReason(t, src)
			if got.Code != test.want {
				t.Errorf("got %q (%v), want %q", got.Code, got, test.want)
			}
		})
	}
}

func TestKeyDroppedByComputedName(t *testing.T) {
	for table, isSafe := range map[string]bool{"processed_events": false, "drafts": true} {
		got := firstReason(t, "const schema = `CREATE TABLE processed_events (id text PRIMARY KEY);"+
			"DO $$ BEGIN EXECUTE format('ALTER TABLE "+table+" DROP CONSTRAINT %I', n); END $$`"+`
func credit(tx *sql.Tx, id string, n int) error {
	_, err := tx.Exec("UPDATE orders SET total = total + $1 WHERE ref = $2", n, id)
	return err
}
func apply(id string, n int) error {
	tx, _ := db.Begin()
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO processed_events (id) VALUES ($1)", id); err != nil { return err }
	if err := credit(tx, id, n); err != nil { return err }
	return tx.Commit()
}`+receiver)
		if got.IsSafe() != isSafe {
			t.Errorf("%s: got %v, want safe: %t", table, got, isSafe)
		}
	}
}
