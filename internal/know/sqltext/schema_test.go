package sqltext

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
)

func TestSchema(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       []Table
	}{
		{"columns", `CREATE TABLE IF NOT EXISTS public."Orders" (
			id uuid PRIMARY KEY DEFAULT gen_random_uuid(), -- the key
			ref VARCHAR(20) NOT NULL UNIQUE, kind text DEFAULT 'x', price numeric(10, 2) CHECK (price > 0));`,
			[]Table{{Name: "orders", Created: true, Checked: true, Keys: [][]string{{"id"}, {"ref"}}, Columns: []string{"id", "ref", "kind", "price"}, Fixed: []string{"kind"},
				Filled: []string{"id", "ref", "kind"}}}},
		{"constraints", `create table a (x int, y int, n serial, constraint pk primary key (x, y), constraint u unique (n), foreign key (x) references b (id))`,
			[]Table{{Name: "a", Created: true, Keys: [][]string{{"x", "y"}, {"n"}}, Columns: []string{"x", "y", "n"},
				Filled: []string{"n"}}}},
		{"mysql", "CREATE TABLE `t` (`id` bigint unsigned NOT NULL AUTO_INCREMENT, `sn` char(25) NOT NULL DEFAULT '', PRIMARY KEY (`id`), UNIQUE KEY `idx_sn` (`sn`(10)), KEY `k` (`id`), KEY m USING BTREE (sn)) ENGINE=InnoDB;",
			[]Table{{Name: "t", Created: true, Keys: [][]string{{"id"}, {"sn"}}, Columns: []string{"id", "sn"}, Fixed: []string{"sn"},
				Filled: []string{"id", "sn"}}}},
		{"index", `CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS u ON s.orders USING btree (lower(email), org_id DESC) WHERE deleted_at IS NULL; CREATE INDEX v ON orders (x)`,
			[]Table{{Name: "orders", Keys: [][]string{{"email", "org_id"}}}}},
		{"alter", `ALTER TABLE ONLY orders ADD CONSTRAINT pk PRIMARY KEY (id), ADD COLUMN ref text UNIQUE; ALTER TABLE orders ADD UNIQUE (a, b);`,
			[]Table{{Name: "orders", Keys: [][]string{{"id"}, {"ref"}, {"a", "b"}}, Columns: []string{"ref"}}}},
		{"open", `CREATE TABLE b (LIKE a INCLUDING ALL); CREATE TABLE c AS SELECT 1; CREATE TABLE d PARTITION OF a FOR VALUES IN (1)`,
			[]Table{{Name: "b", Created: true, Open: true}, {Name: "c", Created: true, Open: true}, {Name: "d", Created: true, Open: true}}},
		{"like", `CREATE TABLE a (x int UNIQUE); CREATE TABLE b (LIKE a); CREATE TABLE c (LIKE a INCLUDING INDEXES); DROP TABLE a`,
			[]Table{{Name: "b", Created: true, Columns: []string{"x"}}, {Name: "c", Created: true, Open: true}}},
		{"like in MySQL", `CREATE TABLE a (x int UNIQUE) ENGINE=InnoDB; CREATE TABLE b (LIKE a); DROP TABLE a`,
			[]Table{{Name: "b", Created: true, Open: true}}},
		{"generated", `CREATE TABLE g (id bigint GENERATED ALWAYS AS IDENTITY, h text GENERATED ALWAYS AS (md5(a)) STORED, a text, UNIQUE (h))`,
			[]Table{{Name: "g", Created: true, Open: true, Keys: [][]string{{"h"}}, Columns: []string{"id", "h", "a"},
				Filled: []string{"id", "h"}}}},
		{"generated without a key", `CREATE TABLE g (a text UNIQUE, h text GENERATED ALWAYS AS (md5(a)) STORED)`,
			[]Table{{Name: "g", Created: true, Keys: [][]string{{"a"}}, Columns: []string{"a", "h"},
				Filled: []string{"h"}}}},
		{"function", "CREATE FUNCTION f() RETURNS trigger AS $$ BEGIN CREATE TABLE x (id int); END; $$ LANGUAGE plpgsql; CREATE TABLE y (id int)",
			[]Table{{Name: "y", Created: true, Columns: []string{"id"}}}},
		{"clickhouse", `CREATE TABLE a (x String) ENGINE = ReplacingMergeTree ORDER BY x;
			CREATE TABLE b (x String, y Date) ENGINE = ReplacingMergeTree(y) PARTITION BY toYYYYMM(y) ORDER BY (x, y);
			CREATE TABLE c (x String) ENGINE = MergeTree ORDER BY x`,
			[]Table{
				{Name: "a", Created: true, Keys: [][]string{{"x"}}, Columns: []string{"x"}},
				{Name: "b", Created: true, Keys: [][]string{{"x", "y"}}, Partitioned: true, Columns: []string{"x", "y"}},
				{Name: "c", Created: true, Columns: []string{"x"}},
			}},
		{"broken", `CREATE TABLE (; CREATE UNIQUE INDEX; ALTER TABLE; CREATE TABLE z (a`, []Table{{Name: "z", Created: true}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			tables := Schema([]string{c.text})
			var got []Table
			for _, name := range slices.Sorted(maps.Keys(tables)) {
				tables[name].Defs, tables[name].ForeignKeys = nil, nil // see TestColumnDefs and TestForeignKeys
				tables[name].Types = nil                               // see TestColumnTypes
				tables[name].Predicates = nil                          // see TestPredicates
				tables[name].Traits = nil                              // see TestKeyTraits
				tables[name].Storage = StorageUnknown                  // see TestStorage
				got = append(got, *tables[name])
			}
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("Schema(%s)\n got %+v\nwant %+v", c.text, got, c.want)
			}
		})
	}
}

func TestSchemaAppliesChangesInOrder(t *testing.T) {
	const (
		plain  = "CREATE TABLE t (a int, b int);\n"
		unique = "CREATE TABLE t (a int UNIQUE, b int);\n"
		index  = plain + "CREATE UNIQUE INDEX u ON t (a);\n"
		add    = "ALTER TABLE t ADD UNIQUE (a)"
	)
	for _, c := range []struct{ script, keys string }{
		{index + "DROP INDEX CONCURRENTLY IF EXISTS x, public.u", "[]"},
		{index + "DROP INDEX u ON t", "[]"},
		{index + "DROP INDEX u ON other; DROP INDEX x", "[[a]]"},
		{index + "CREATE UNIQUE INDEX IF NOT EXISTS u ON t (a); DROP INDEX u", "[]"},
		{index + "ALTER INDEX u RENAME TO v; DROP INDEX IF EXISTS u", "[[a]]"},
		{index + "ALTER TABLE t RENAME KEY u TO v, DROP KEY v", "[]"},
		{index + "ALTER TABLE t ADD CONSTRAINT c UNIQUE USING INDEX u", "[[a]]"},
		{index + "ALTER TABLE t ADD CONSTRAINT c UNIQUE USING INDEX u; ALTER TABLE t DROP CONSTRAINT c", "[]"},
		{unique + "ALTER TABLE t DROP CONSTRAINT IF EXISTS t_a_key", "[]"},
		{unique + "ALTER TABLE t DROP INDEX a", "[]"},
		{unique + "ALTER TABLE t DROP COLUMN a, ADD a int", "[]"},
		{unique + "ALTER TABLE t ALTER a DROP NOT NULL, DROP FOREIGN KEY a", "[[a]]"},
		{unique + "ALTER TABLE t RENAME COLUMN a TO c", "[[c]]"},
		{unique + "ALTER TABLE t RENAME a TO c; ALTER TABLE t DROP CONSTRAINT t_a_key", "[]"},
		{unique + "ALTER TABLE t CHANGE a c bigint, MODIFY b int UNIQUE", "[[c] [b]]"},
		{unique + "EXEC sp_rename N'dbo.t.a', N'c', 'COLUMN'", "[[c]]"},
		{plain + "ALTER TABLE t ADD c int, d varchar(64) UNIQUE, CONSTRAINT k UNIQUE (c)", "[[d] [c]]"},
		{unique + "ALTER TABLE t DROP CONSTRAINT x, y, t_a_key", "[]"},
		{unique + "ALTER TABLE t DROP CONSTRAINT x, COLUMN b, a", "[]"},
		{"CREATE TABLE t (owner int UNIQUE, b int); ALTER TABLE t DROP COLUMN b, OWNER TO app", "[[owner]]"},
		{unique + "EXEC sp_rename 't.a', 'c'", "[[c]]"},
		{plain + `CREATE UNIQUE INDEX ON t (a COLLATE pg_catalog."default" ASC NULLS LAST, b public.ops)`, "[[a b]]"},
		{plain + "CREATE UNIQUE INDEX ON t (a, COALESCE(b, false))", "[[a b]]"},
		{plain + "CREATE UNIQUE INDEX ON t ((CASE WHEN a IS NOT NULL THEN b ELSE 0 END))", "[[a b]]"},
		{plain + "CREATE UNIQUE INDEX ON t (zone, (at AT TIME ZONE 'UTC'))", "[[zone at]]"},
		{unique + "DROP TABLE x, t CASCADE", "unknown"},
		{unique + "DROP TABLE IF EXISTS archive.t", "[[a]]"},
		{unique + "ALTER PUBLICATION p DROP TABLE t", "[[a]]"},
		{unique + "CREATE TABLE n (b int UNIQUE); DROP TABLE t; ALTER TABLE n RENAME TO t", "[[b]]"},
		{unique + "CREATE TABLE n (b int UNIQUE); RENAME TABLE t TO old, n TO t", "[[b]]"},
		{"USE x;" + unique + "USE y; DROP TABLE IF EXISTS t;" + plain, "[[a]]"},
		{"CREATE TABLE t (a int PRIMARY KEY); ALTER TABLE t DROP PRIMARY KEY", "[]"},
		{"CREATE TABLE t (a int PRIMARY KEY); ALTER TABLE t DROP CONSTRAINT t_pkey", "[]"},
		{"CREATE TABLE t (a int, b int, UNIQUE (a, b)); ALTER TABLE t DROP b", "[]"},
		{"CREATE TABLE t (a int, b int, UNIQUE (a, b)) ENGINE=InnoDB; ALTER TABLE t DROP b", "[[a]]"},
		{"CREATE TABLE t (key varchar(64) PRIMARY KEY, period text UNIQUE)", "[[key] [period]]"},
		{"-- the `t` table\nCREATE TABLE \"t\" (\"a\" int UNIQUE)", "[[a]]"},
		{plain + "CREATE UNIQUE INDEX u ON :schema.t (a)", "[[a]]"},
		{index + `DROP INDEX :"schema".u`, "[]"},
		{"CREATE TABLE ${schema}.t (a int UNIQUE)", "[[a]]"},
		{"CREATE TABLE [t] ([a] int)\nGO\nALTER TABLE [t] ADD b int\n" + add, "[[a]]"},
		{plain + "CREATE UNIQUE INDEX ON t (a text_pattern_ops, (b::text) COLLATE nocase)", "[[a b]]"},
		{plain + "DO $$ BEGIN IF NOT EXISTS (SELECT 1 FROM pg_constraint) THEN " + add + "; END IF; END $$", "[[a]]"},
		{plain + "DO LANGUAGE plpgsql $x$BEGIN EXECUTE '" + add + "'; EXCEPTION WHEN others THEN NULL; END$x$", "[[a]]"},
		{plain + "DO $$ BEGIN EXECUTE format('ALTER TABLE t ADD UNIQUE (%I)', c); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE t DROP CONSTRAINT %I', n); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE t DROP COLUMN %s', n); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE 'ALTER TABLE t DROP CONSTRAINT t_' || n; END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE 'ALTER TABLE other DROP CONSTRAINT ' || n; END $$", "[[a]]"},
		{unique + "SET @s = CONCAT('ALTER TABLE t DROP INDEX ', @n); PREPARE p FROM @s", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE %I DROP CONSTRAINT t_a_key', n); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE 'ALTER TABLE ' || n || ' DROP COLUMN a'; END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE %I DROP CONSTRAINT %I', n, c); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE %I DROP COLUMN note', n); END $$", "[[a]]"},
		{unique + "DO $$ BEGIN EXECUTE format('ALTER TABLE log_%s DROP COLUMN a', n); END $$", "[[a]]"},
		{index + "DO $$ BEGIN EXECUTE format('DROP INDEX %I', n); END $$", "unknown"},
		{unique + "DO $$ BEGIN EXECUTE format('DROP INDEX %I', n); END $$", "[[a]]"},
		{plain + "DO $$ BEGIN RAISE NOTICE '" + add + "'; END $$", "[]"},
		{plain + "SET @s = IF(@n = 0, '" + add + "', 'SELECT 1'); PREPARE p FROM @s", "[[a]]"},
		{plain + "DELIMITER $$\nCREATE PROCEDURE p() BEGIN " + add + "; END$$\nDELIMITER ;\nCALL p();", "[[a]]"},
		{plain + "CREATE PROCEDURE p() BEGIN SELECT 1; " + add + "; END;", "[]"},
		{plain + "CREATE FUNCTION f() RETURNS void AS $$ BEGIN " + add + "; PERFORM f(); END $$; SELECT f()", "[[a]]"},
		{plain + "CREATE TABLE IF NOT EXISTS t (a int UNIQUE)", "unknown"},
		{plain + "CREATE TABLE IF NOT EXISTS t (a int UNIQUE); " + add, "[[a]]"},
		{plain + "DROP TABLE t; CREATE TABLE IF NOT EXISTS t (a int UNIQUE)", "[[a]]"},
		{unique + "CREATE TABLE IF NOT EXISTS t (a int UNIQUE)", "[[a]]"},
		{unique + "CREATE TABLE IF NOT EXISTS t (a int CONSTRAINT k UNIQUE); ALTER TABLE t DROP CONSTRAINT t_a_key", "unknown"},
		{plain + "ALTER TABLE t ADD COLUMN IF NOT EXISTS a int UNIQUE", "unknown"},
		{plain + "ALTER TABLE t ADD COLUMN IF NOT EXISTS c int UNIQUE", "[[c]]"},
		{plain + "ALTER TABLE t ADD IF NOT EXISTS a int, ADD UNIQUE (a)", "[[a]]"},
		{plain + "CREATE UNIQUE INDEX u ON t (a) INCLUDE (b); ALTER TABLE t DROP b", "unknown"},
		{plain + "ALTER TABLE t ADD UNIQUE (a) INCLUDE (b); ALTER TABLE t RENAME b TO c; ALTER TABLE t DROP c", "unknown"},
		{plain + "CREATE UNIQUE INDEX u ON t (a) WHERE a > 0 OR b IS NULL; ALTER TABLE t DROP COLUMN b", "unknown"},
		{plain + "CREATE UNIQUE INDEX u ON t (a) WHERE b IS NULL; ALTER TABLE t DROP b; " + add, "[[a]]"},
		{plain + "CREATE UNIQUE INDEX u ON t (a) WHERE a > 0; ALTER TABLE t DROP b", "[[a]]"},
		{index + "/*!80018 ALTER TABLE t DROP INDEX u */;", "unknown"},
		{index + "ALTER TABLE t /*M!100500 DROP KEY u */;", "unknown"},
		{plain + "/*!80018 " + add + " */;", "unknown"},
		{index + "/*!40000 ALTER TABLE t DISABLE KEYS */; /*!40000 DROP DATABASE t */; /*!40014 SET UNIQUE_CHECKS=0 */; /* DROP INDEX u ON t */", "[[a]]"},
		{plain + "COPY t (a) FROM stdin;\nO'Brien\n\\.\n" + add, "[[a]]"},
		{plain + "INSERT INTO t VALUES ('{{', 'DROP TABLE t;');" + add, "[[a]]"},
	} {
		got := "unknown"
		if table := Schema([]string{c.script})["t"]; table != nil && table.Created && !table.Open {
			got = fmt.Sprint(table.Keys)
		}
		if got != c.keys {
			t.Errorf("%s\nkeys = %s, want %s", c.script, got, c.keys)
		}
	}
}

func TestColumnTypes(t *testing.T) {
	got := Schema([]string{`CREATE TABLE t (a VARCHAR(9), b text, c text, d int, e int);
		ALTER TABLE t ALTER COLUMN b SET DATA TYPE jsonb, DROP COLUMN d;
		ALTER TABLE t RENAME COLUMN c TO f;
		ALTER TABLE t MODIFY e BIGINT`})["t"].Types
	if want := map[string]string{"a": "varchar", "b": "jsonb", "e": "bigint", "f": "text"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestNoRollback(t *testing.T) {
	for script, want := range map[string]bool{
		"CREATE TABLE t (a int) ENGINE=MyISAM; ALTER TABLE t ENGINE=InnoDB":   false,
		"CREATE TABLE t (a int) ENGINE=MyISAM; ALTER TABLE t ADD engine text": true,
		"CREATE TABLE t (a int); ALTER TABLE t ADD b int, ENGINE MyISAM":      true,
	} {
		if got := Schema([]string{script})["t"].NoRollback; got != want {
			t.Errorf("%s: got %t, want %t", script, got, want)
		}
	}
}
