package sqltext

import "testing"

func TestIsPlainInsert(t *testing.T) {
	for text, want := range map[string]bool{
		"insert into t (a, b) values ($1, now())\n":            true,
		"INSERT INTO t (a) VALUES (?)":                         false,
		"INSERT INTO t (a) VALUES ($1), ($2)":                  false,
		"INSERT INTO t (a) VALUES ($1) RETURNING id":           false,
		"INSERT INTO t (a) VALUES ($1) ON CONFLICT DO NOTHING": false,
		"INSERT INTO t (a) VALUES ($1);":                       false,
		"INSERT INTO t (a) VALUES ($1) -- (one)":               false,
		"INSERT INTO t (a) VALUES ((SELECT $1))":               false,
		`INSERT INTO t ("A") VALUES ($1)`:                      false,
		"INSERT INTO s.t (a) VALUES ($1)":                      false,
		"":                                                     false,
	} {
		if got := IsPlainInsert(text); got != want {
			t.Errorf("IsPlainInsert(%q) = %v, want %v", text, got, want)
		}
	}
}

func TestSurplusParenthesisIsNoPlainInsert(t *testing.T) {
	const text = "INSERT INTO t (a) VALUES ($1)"
	if !IsPlainInsert(text) || IsPlainInsert(text+")") {
		t.Error("only the balanced statement is a plain insert")
	}
}
