package postgres

import "testing"

func TestParseStatement(t *testing.T) {
	for sql, name := range map[string]string{
		"begin isolation level serializable":                     "BEGIN",
		"-- name: Credit :exec\nUPDATE wallets SET cents = 1":    "UPDATE wallets",
		`INSERT INTO "public"."orders" ("id") VALUES ('from x')`: "INSERT public.orders",
		"/* traced */ select 'FROM here' from only t for update": "SELECT t",
		"SELECT extract(epoch FROM now()) FROM outbox":           "SELECT outbox",
		"SELECT pg_advisory_lock(1)":                             "SELECT",
	} {
		if got := parseStatement(sql, codeOf(sql)).Name.String(); got != name {
			t.Errorf("%q is named %q, want %q", sql, got, name)
		}
	}
}

func TestOtherData(t *testing.T) {
	for sql, want := range map[string]bool{
		"CREATE TABLE t (); drop\n database shop":         true,
		`ALTER DATABASE "own" SET search_path = app`:      false,
		"ALTER DATABASE shop SET search_path = app":       true,
		"ALTER DATABASE own RENAME TO shop":               true,
		"alter system set fsync = off":                    true,
		"INSERT INTO notes VALUES ('; DROP DATABASE it')": false,
		"-- CREATE DATABASE shop;\nCREATE TABLE t ()":     false,
	} {
		if got := changesOtherData(codeOf(sql), "own") != ""; got != want {
			t.Errorf("%q is refused: %t", sql, got)
		}
	}
}
