package sqltext

import "testing"

func TestIndexNameTaken(t *testing.T) {
	const (
		table  = "CREATE TABLE t (ref text, n int); CREATE TABLE u (ref text);"
		plain  = "CREATE INDEX x ON t (ref);"
		unique = "CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS x ON t (ref);"

		created, undecided = "created", "undecided"
	)
	for before, want := range map[string]string{
		"":                           created,
		plain:                        undecided,
		"CREATE INDEX y ON t (ref);": created,
		"CREATE INDEX IF NOT EXISTS X ON public.t USING btree (n);":   undecided,
		"ALTER TABLE t ADD KEY x (ref);":                              undecided,
		"CREATE UNIQUE INDEX x ON t (n);":                             undecided,
		"CREATE INDEX ON t (ref); ALTER INDEX t_ref_idx RENAME TO x;": undecided,

		plain + "DROP INDEX IF EXISTS y, public.x;":                     created,
		plain + "DROP INDEX x ON t;":                                    created,
		plain + "ALTER TABLE t DROP INDEX x;":                           created,
		plain + "ALTER INDEX x RENAME TO y;":                            created,
		plain + "ALTER TABLE t RENAME INDEX x TO y;":                    created,
		plain + "DROP TABLE t; CREATE TABLE t (ref text);":              created,
		plain + "ALTER TABLE t DROP ref; ALTER TABLE t ADD ref text;":   created,
		plain + "DROP INDEX y;":                                         undecided,
		plain + "ALTER TABLE t RENAME TO v; ALTER TABLE v RENAME TO t;": undecided,

		"CREATE TABLE other.t (ref text); CREATE INDEX x ON other.t (ref);": created,
		"CREATE INDEX x ON u (ref);":                                        undecided,
		plain + "DO $$ BEGIN EXECUTE 'DROP INDEX ' || name; END $$;":        undecided,
	} {
		table, got := Schema([]string{table, before, unique})["t"], "lacking"
		for _, key := range table.Keys {
			if key[0] == "ref" {
				got = created
			}
		}
		if table.Open && got != created {
			got = undecided
		}
		if got != want {
			t.Errorf("%s: the unique index is %s, want %s", before, got, want)
		}
	}
}
