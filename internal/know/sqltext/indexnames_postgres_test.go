package sqltext

import (
	"slices"
	"strings"
	"testing"
)

// TestKeysAsInPostgres holds scripts whose result was observed in PostgreSQL. Each follows the tables below,
// and either leaves t with a key on (a) or does not. The keys may be unknown, but never the opposite.
func TestKeysAsInPostgres(t *testing.T) {
	const tables = "CREATE TABLE t (a int, b int); CREATE TABLE u (a int, b int);"
	// ADD_X adds that key under the name x, and ADD_name begins another such statement.
	macros := strings.NewReplacer("ADD_X", "CREATE UNIQUE INDEX IF NOT EXISTS x ON t (a);", "ADD_", "CREATE UNIQUE INDEX IF NOT EXISTS ", "LONG", strings.Repeat("n", 62))
	for _, c := range []struct {
		hasKey bool
		script string
	}{
		{true, `CREATE UNIQUE INDEX "X" ON u (a); ADD_X`},
		{false, `CREATE UNIQUE INDEX X ON u (a); ADD_X`},
		{false, `CREATE UNIQUE INDEX x ON public.u (a); ADD_X`},
		{false, `CREATE UNIQUE INDEX x ON u (a); ADD_x ON public.t (a)`},
		{false, `CREATE UNIQUE INDEX x ON t (a, b); ADD_X`},
		{true, `CREATE UNIQUE INDEX x ON t (a, b); DROP INDEX IF EXISTS x; ADD_X`},
		{true, `CREATE UNIQUE INDEX x ON t (a, b); ADD_y ON t (a); DROP INDEX x; ALTER INDEX y RENAME TO x`},
		{false, `CREATE UNIQUE INDEX x ON t ((a + b)); ADD_X`},
		{false, `CREATE INDEX x ON t (a); ADD_X DROP INDEX x`},
		{true, `CREATE INDEX x ON t (a); ADD_X DROP INDEX x; ADD_X`},
		{false, `ADD_X CREATE INDEX IF NOT EXISTS x ON u (a); DROP INDEX x`},
		{false, `ADD_X ADD_x ON u (a); DROP INDEX x`},
		{true, `ADD_X ADD_x ON u (a); DROP TABLE u`},
		{true, `ADD_X CREATE INDEX IF NOT EXISTS x ON u (a); DROP TABLE u`},
		{true, `ADD_X CREATE INDEX IF NOT EXISTS x ON t (a)`},
		{false, `ADD_X CREATE INDEX IF NOT EXISTS x ON t (a); DROP INDEX x`},
		{false, `ADD_X CREATE SCHEMA s; CREATE TABLE s.w (a int); CREATE INDEX x ON s.w (a); DROP INDEX x`},
		{true, `ADD_X CREATE SCHEMA s; CREATE TABLE s.w (a int); CREATE INDEX x ON s.w (a); DROP INDEX s.x`},
		{true, `ADD_X CREATE SCHEMA s; CREATE TABLE s.w (a int); ADD_x ON s.w (a); DROP INDEX s.x`},
		{true, `CREATE SCHEMA s; CREATE TABLE s.w (a int); ADD_x ON s.w (a); ADD_X`},
		{false, `CREATE TABLE x AS SELECT * FROM u; ADD_X`},
		{false, `CREATE TABLE w (LIKE u INCLUDING ALL); ADD_x ON w (a); ADD_X`},
		{false, `CREATE TABLE w (a int) PARTITION BY HASH (a); CREATE UNIQUE INDEX x ON ONLY w (a); ADD_X`},
		{false, `CREATE OR REPLACE VIEW x AS SELECT 1; ADD_X`},
		{true, `CREATE VIEW x AS SELECT a FROM u; DROP TABLE u CASCADE; ADD_X`},
		{true, `CREATE VIEW v AS SELECT a FROM t; ADD_X DROP VIEW v`},
		{true, `ADD_X CREATE TYPE mood AS ENUM ('a'); DROP TYPE mood`},
		{true, `ADD_X DROP VIEW IF EXISTS t_view; DROP SEQUENCE IF EXISTS t_a_seq`},
		{true, `CREATE DOMAIN x AS int; ADD_X`},
		{true, `CREATE FUNCTION x() RETURNS int AS $$ SELECT 1 $$ LANGUAGE sql; ADD_X`},
		{true, `ALTER TABLE t ADD CONSTRAINT x UNIQUE (a); ADD_X`},
		{false, `ALTER TABLE t ADD CONSTRAINT x UNIQUE (a); ADD_X ALTER TABLE t DROP CONSTRAINT x`},
		{false, `ALTER TABLE t ADD CONSTRAINT x UNIQUE (b); ADD_X`},
		{true, `ALTER TABLE u ADD PRIMARY KEY (a); ALTER TABLE t ADD CONSTRAINT x FOREIGN KEY (a) REFERENCES u (a); ADD_X`},
		{false, `ALTER TABLE u ADD PRIMARY KEY (a); ALTER TABLE t ADD CONSTRAINT x FOREIGN KEY (a) REFERENCES u (a); ADD_X DROP INDEX x`},
		{true, `ADD_X ALTER TABLE u DROP CONSTRAINT IF EXISTS x`},
		{false, `CREATE UNIQUE INDEX y ON u (a); ALTER TABLE u ADD CONSTRAINT x UNIQUE USING INDEX y; ADD_X`},
		{true, `CREATE UNIQUE INDEX x ON u (a); ALTER TABLE u ADD CONSTRAINT y UNIQUE USING INDEX x; ADD_X`},
		{false, `ALTER TABLE u ADD CONSTRAINT y UNIQUE (a); ALTER TABLE u RENAME CONSTRAINT y TO x; ADD_X`},
		{false, `CREATE UNIQUE INDEX x ON u (a); ALTER TABLE u RENAME TO w; ADD_X`},
		{false, `CREATE UNIQUE INDEX x ON u (a); ALTER TABLE u RENAME a TO c; ADD_X`},
		{true, `CREATE UNIQUE INDEX x ON u (a); ALTER TABLE x RENAME TO y; ADD_X`},
		{false, `CREATE UNIQUE INDEX y ON u (a); ALTER TABLE y RENAME TO x; ADD_X`},
		{false, `ADD_X CREATE TABLE n (a int); ADD_x ON n (a); DROP TABLE t; ALTER TABLE n RENAME TO t`},
		{true, `ADD_X CREATE TABLE n (a int); DROP TABLE t; ALTER TABLE n RENAME TO t; ADD_X`},
		{false, `CREATE INDEX ON t (a); ADD_t_a_idx ON t (a)`},
		{true, `CREATE INDEX ON t (a); CREATE UNIQUE INDEX ON t (a); DROP INDEX t_a_idx`},
		{false, `CREATE UNIQUE INDEX ON t (a); CREATE INDEX ON t (a); DROP INDEX t_a_idx`},
		{true, `CREATE UNIQUE INDEX ON t (a); CREATE INDEX ON t (a); DROP INDEX t_a_idx1`},
		{false, `CREATE INDEX ON t (a); DROP INDEX t_a_idx; CREATE UNIQUE INDEX ON t (a); DROP INDEX t_a_idx`},
		{true, `CREATE INDEX t_a_key ON t (a); ALTER TABLE t ADD UNIQUE (a); DROP INDEX t_a_key`},
		{true, `ALTER TABLE t ADD UNIQUE (a); ALTER TABLE t RENAME TO w; CREATE TABLE t (a int UNIQUE); DROP TABLE w; ALTER TABLE t DROP CONSTRAINT IF EXISTS t_a_key`},
		{false, `ALTER TABLE t ADD UNIQUE (a); ALTER TABLE t RENAME TO w; CREATE TABLE t (a int UNIQUE); DROP TABLE w; ALTER TABLE t DROP CONSTRAINT t_a_key1`},
		{false, `ALTER TABLE t ADD UNIQUE (a); DROP TABLE t; CREATE TABLE t (a int UNIQUE); ALTER TABLE t DROP CONSTRAINT t_a_key`},
		{false, `ALTER TABLE t ADD UNIQUE (a); CREATE TABLE IF NOT EXISTS t (a int UNIQUE); ALTER TABLE t DROP CONSTRAINT t_a_key`},
		{false, `ALTER TABLE t ADD UNIQUE (a); ADD_t_a_key ON t (a); ALTER TABLE t DROP CONSTRAINT t_a_key`},
		{false, `ADD_LONG_a ON u (a); ADD_LONG_b ON t (a)`},
		{true, `ADD_LONGa ON u (a); ADD_LONGb ON t (a)`},
		{false, `ADD_LONG_a ON t (a); DROP INDEX LONG_a`},
		{false, `ADD_LONG_a ON t (a); DROP INDEX IF EXISTS LONG_b`},
		{false, `ADD_LONG_a ON t (a); CREATE INDEX IF NOT EXISTS LONG_b ON t (b); DROP INDEX LONG_b`},
		{false, `DO $$ BEGIN CREATE UNIQUE INDEX x ON u (a); END $$; ADD_X`},
		{true, `CREATE TEMP TABLE w (a int); CREATE INDEX x ON w (a); ADD_X`},
	} {
		table := Schema([]string{tables, macros.Replace(c.script)})["t"]
		hasKey := slices.ContainsFunc(table.Keys, func(key []string) bool { return slices.Equal(key, []string{"a"}) })
		if !table.Open && hasKey != c.hasKey {
			t.Errorf("%s: the keys are %v", c.script, table.Keys)
		}
	}
}
