package sqltext

import "testing"

func TestTarget(t *testing.T) {
	for sql, want := range map[string]string{
		`UPDATE ONLY shop."Orders" o SET a = $1 WHERE id = $2`:                    `shop."Orders"`,
		"-- name: Set\nupdate `orders` set a = ? where id = ?":                    "`orders`",
		`INSERT INTO orders(id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET a = 1`: "orders",
		`UPDATE %s SET a = $1 WHERE id = $2`:                                      "",
		`UPDATE orders_%s SET a = $1 WHERE id = $2`:                               "",
		`DELETE FROM orders WHERE id = $1`:                                        "",
	} {
		if got := Target(sql); got != want {
			t.Errorf("Target(%q) = %q, want %q", sql, got, want)
		}
	}
}

func TestPlaceholder(t *testing.T) {
	for set, want := range map[string]string{
		"A=$1::state":               "$1::state",
		"a = :a, b = :b":            ":a",
		"b = ?, a = ?":              "?",
		"b = 'a = $3, ', a = $1":    "$1",
		"/* a = $3, */ a = $1":      "$1",
		"b = f(a = $3, 1), a = $1":  "$1",
		"a = $1 + 1":                "",
		"a = $1 -- the new state\n": "",
	} {
		if got := Placeholder("UPDATE t SET "+set+" WHERE id = 1", "a"); got != want {
			t.Errorf("SET %s: got %q, want %q", set, got, want)
		}
	}
}
