package rewrite_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestAmendSQL(t *testing.T) {
	guard := func(q *rewrite.SQL) error {
		value, err := q.NewValue("v")
		return cmp.Or(err, q.AndWhere("v", func(stored string) string { return stored + " <= " + value }))
	}
	add := func(q *rewrite.SQL) error { return cmp.Or(q.Assign("v", "n"), guard(q)) }
	lock := (*rewrite.SQL).SkipLocked
	const update = `"UPDATE t SET v = $2 WHERE id = $1`
	for _, c := range []struct {
		change func(*rewrite.SQL) error
		args   string
		want   string // in the new call or the error
	}{
		{guard, update + `;", id, n`, `id = $1 AND v <= $2;", id, n)`},
		{guard, `"UPDATE t\nSET v = ? WHERE id = ?", n, id`, `t\nSET v = ? WHERE id = ? AND v <= ?", n, id, n)`},
		{add, `"UPDATE t SET a = ?, b = '?' WHERE id = ?", 1, id`, `, v = ? WHERE id = ? AND v <= ?", 1, n, id, n)`},
		{lock, `"SELECT id FROM t LIMIT 9"`, `LIMIT 9 FOR UPDATE SKIP LOCKED"`},

		{guard, `"UPDATE t SET %s = $3, v = $2 WHERE id = $1", id, n, n`, "is computed"},
		{guard, `"UPDATE t SET v = $2, a[$3] = 1 WHERE id = $1", id, n, n`, "an element"},
		{guard, `"UPDATE t SET (v, a) = ($2, a + 1) WHERE id = $1", id, n`, "a list of columns"},
		{guard, `shared, id, n`, "only this call"},
		{guard, `scoped(` + update + `"), id, n`, "only this call"},
		{guard, update + `" + id, id, n`, "only this call"},
		{guard, update + ` OR parent = $1", id, n`, "only add a condition to a plain UPDATE"},
		{guard, update + ` -- by key", id, n`, "only add a condition to a plain UPDATE"},
		{guard, update + ` LIMIT 1", id, n`, "only add a condition to a plain UPDATE"},
		{guard, update + ` RETURNING id", id, n`, "returns the row"},
		{guard, update + `; DELETE FROM u", id, n`, "several statements"},
		{guard, `"UPDATE t SET v = ? WHERE id = ?", scoped(id), id`, "use again"},
		{guard, `"UPDATE t SET v = coalesce($2, v) WHERE id = $1", id, n`, "use again"},
		{add, `"UPDATE t SET a = $2 WHERE id = $1", rest...`, "none can be added"},
		{add, `"UPDATE t SET a = @a WHERE id = @id", n, id`, "none can be added"},
		{lock, `"SELECT DISTINCT id FROM t"`, "not a plain SELECT"},
	} {
		s := fixtest.Call(t, fixtest.Build(t, `
const shared = `+update+`"
func scoped(s string) string { return s + shared }
func f(db *sql.DB, id string, n int, rest []any) { db.Exec(`+c.args+`) }`), "db.Exec")
		q, err := rewrite.AmendSQL(s)
		if err == nil {
			err = c.change(q)
		}
		var got string
		if err != nil {
			got = err.Error()
		} else {
			got = s.Rewritten(s.Call, q.Apply)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s\n got %s\nwant %s", c.args, got, c.want)
		}
	}
}
