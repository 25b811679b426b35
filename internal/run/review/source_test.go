package review

import "testing"

func TestOneLine(t *testing.T) {
	for sql, want := range map[string]string{
		"-- name: Pay :exec\nUPDATE t\n\tSET a = 1":      "UPDATE t SET a = 1",
		"UPDATE t SET a = 1 -- it's paid\nWHERE b = 'x'": "UPDATE t SET a = 1 WHERE b = 'x'",
		`UPDATE t SET "a--b" = '--' WHERE c = 1`:         `UPDATE t SET "a--b" = '--' WHERE c = 1`,
	} {
		if got := oneLine(sql); got != want {
			t.Errorf("oneLine(%q) = %q, want %q", sql, got, want)
		}
	}
}
