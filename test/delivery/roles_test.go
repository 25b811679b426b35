package delivery

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// This file tests migrations that create or change roles, which belong to the whole server.

const migrationVariable = "DELIVERY_MIGRATION"

func roleCases() []testCase {
	migration := os.Getenv(migrationVariable)
	return []testCase{
		{name: "migrates", test: messages(newService(migration, credit))},
		{name: "migrates and hangs", test: messages(newService(migration, func(context.Context, *app, event) error {
			fmt.Println("ready")
			time.Sleep(time.Hour)
			return nil
		}))},
	}
}

func TestRoles(t *testing.T) {
	admin, variable := server(t)
	tester := regexp.MustCompile(`tester_\d+`).FindString(variable)
	expand := strings.NewReplacer("TESTER", tester, "OWN", "own_"+tester, "NEW", "new_"+tester).Replace
	ask := func(query string) (answer string) {
		if err := admin.QueryRow(expand(query)).Scan(&answer); err != nil {
			t.Fatal(err)
		}
		return answer
	}
	roles := func() string {
		return ask(`SELECT string_agg(r::text, ' ' ORDER BY rolname) || (SELECT count(*) FROM pg_db_role_setting WHERE setrole = 'TESTER'::regrole)
			FROM pg_roles r WHERE rolname LIKE '%TESTER%'`)
	}
	migrating := func(name, migration string) child {
		return child{name: name, only: duplicate, dir: t.TempDir(), env: []string{variable, record, migrationVariable + "=" + expand(migration)}}
	}
	if _, err := admin.Exec(expand("ALTER ROLE TESTER CREATEROLE; CREATE ROLE OWN")); err != nil {
		t.Fatal(err)
	}
	defer admin.Exec(expand("DROP ROLE OWN"))
	before := roles()
	checkRoles := func(when string) {
		if now := roles(); now != before {
			t.Fatalf("%s, the roles are\n%s\nand were\n%s", when, now, before)
		}
	}

	const create = `CREATE ROLE NEW; ALTER ROLE NEW CONNECTION LIMIT 3; GRANT SELECT ON accounts TO NEW; GRANT NEW TO CURRENT_USER`
	t.Run("at once", func(t *testing.T) {
		for _, c := range []struct{ migration, fails string }{
			{migration: create},
			{migration: "DROP ROLE IF EXISTS NEW; " + create},
			{migration: `DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'NEW') THEN CREATE ROLE NEW; END IF; END $$; GRANT SELECT ON inbox TO NEW`},
			{migration: `DO $$ BEGIN CREATE USER "NEW-2"; EXCEPTION WHEN duplicate_object THEN NULL; END $$`},
			{migration: `DROP ROLE OWN; CREATE ROLE OWN LOGIN; ALTER ROLE CURRENT_USER SET statement_timeout = '10min'`},
			{migration: `DO $$ BEGIN DROP ROLE OWN; EXECUTE format('ALTER ROLE %I SET work_mem = 999', current_user); END $$`},
			{migration: `CREATE ROLE NEW; DO $$ BEGIN EXECUTE format('ALTER ROLE %I NOLOGIN', 'NEW'); END $$`},
			{"DO $$ BEGIN EXECUTE format('DROP ROLE %I', 'OWN'); END $$", "a role that the tests have not created may not be changed"},
			{"ALTER ROLE OWN LOGIN", "a role that the tests have not created may not be changed"},
			{"GRANT OWN TO CURRENT_USER", "a role that the tests have not created may not be changed"},
		} {
			run := migrating("migrates", c.migration)
			t.Run("", func(t *testing.T) {
				t.Parallel()
				run.expect(t, c.fails)
			})
		}
	})
	other := migrating("migrates", "")
	other.expect(t, "")
	checkRoles("after tests that ran at once")

	hanging := migrating("migrates and hangs", create).command()
	if err := hanging.Start(); err != nil {
		t.Fatal(err)
	}
	defer kill(hanging)
	exists := func() bool { return ask(`SELECT count(*) FROM pg_roles WHERE rolname = 'NEW'`) == "1" }
	eventually(t, "the role exists", exists)
	if other.expect(t, ""); !exists() {
		t.Error("the role of a running test is gone")
	}
	kill(hanging)
	eventually(t, "its sessions have ended", func() bool { return ask(`SELECT count(*) FROM pg_stat_activity WHERE usename = 'TESTER'`) == "0" })
	other.expect(t, "")
	checkRoles("after a killed test and another one")
}
