package missinginbox_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestDoubtfulGuards checks that one of the two duplicate rules reports a repeated write
// unless something claims the message or takes a lock.
func TestDoubtfulGuards(t *testing.T) {
	const (
		decls = `
const schema = "CREATE TABLE entries (id text PRIMARY KEY, n int); CREATE TABLE charge_logs (ref text); CREATE TABLE notices (id text PRIMARY KEY, token text, again bool)"
const payouts = "CREATE TABLE payouts (id serial PRIMARY KEY, ref text, wallet text)"
type refused struct{}
func (refused) Error() string { return "" }
func open(id string) error {
	var s string
	db.QueryRow("SELECT c FROM orders WHERE id = $1", id).Scan(&s)
	if s != "open" { return refused{} }
	return nil
}
func isDuplicate(err error) bool { return err != nil }
func logDeposit(id string, n int) { ` + credit + ` }
func inTx(f func() error) error { return f() }
func Elsewhere(id string) { inTx(func() error { _, err := db.Exec("DELETE FROM accounts WHERE id = $1", id); return err }) }
func enabled(id string) (on bool) {
	if db.QueryRow("SELECT active FROM settings WHERE id = $1", id).Scan(&on) == sql.ErrNoRows {
		db.Exec("INSERT INTO settings (id, active) VALUES ($1, true) ON CONFLICT (id) DO UPDATE SET active = true", id)
	}
	return on
}
func note(id string, n int) error {
	if n < 9 { return nil }
	_, err := db.Exec("INSERT INTO large_orders (order_id) VALUES ($1)", id)
	return err
}
func used(token string) (ok bool) { db.QueryRow("SELECT EXISTS (SELECT 1 FROM notices WHERE token = $1)", token).Scan(&ok); return }
func flagged(id string, again bool) { db.Exec("INSERT INTO notices (id, token, again) VALUES ($1, $1, $2)", id, again) }
func rework(id string) error {
	if err := open(id); err != nil { return err }
	db.Exec("UPDATE orders SET c = 'busy' WHERE id = $1", id)
	db.Exec("UPDATE orders SET c = 'open' WHERE id = $1", id)
	return nil
}
`
		begin  = `db, _ := db.Begin(); defer db.Commit();`
		insert = `db.Exec("INSERT INTO entries (id, n) VALUES ($1, $2)", id, n)`
		opens  = `if err := open(id); err != nil { return err };`
		closes = `db.Exec("UPDATE orders SET c = 'closed' WHERE id = $1", id);`
	)
	for name, test := range map[string]struct{ body, want string }{
		"no guard":                 {credit, "no-dedupe error"},
		"counter":                  {`db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id)`, "no-dedupe warning"},
		"counter with an argument": {`db.Exec("UPDATE accounts SET n = n + $2 WHERE id = $1", id, 1)`, "no-dedupe warning"},
		"test of an error":         {`if isDuplicate(sql.ErrNoRows) { return nil };` + credit, "no-dedupe error"},
		"total in a log function":  {`logDeposit(id, n)`, "no-dedupe warning"},
		"another caller's closure": {`inTx(func() error { return nil });` + credit, "no-dedupe error"},
		"state that is restored":   {`if err := rework(id); err != nil { return err };` + credit, "no-dedupe warning"},
		"validation without lock":  {opens + begin + credit + closes, "check-outside-tx warning"},
		"validation under a lock":  {begin + `db.Exec("SELECT pg_advisory_xact_lock(1)");` + opens + credit + closes, ""},
		"lookup without a unique key": {`var ok bool; db.QueryRow("SELECT EXISTS (SELECT 1 FROM charge_logs WHERE ref = $1)", id).Scan(&ok); if ok { return nil };` +
			begin + credit + `db.Exec("INSERT INTO charge_logs (ref) VALUES ($1)", id)`, "check-outside-tx warning"},
		"test of a setting that is created on first use": {`if !enabled(id) { return nil };` + credit, "no-dedupe warning"},
		"state that another event changes":               {`if n == 0 { ` + closes + ` return nil };` + opens + credit, "no-dedupe warning"},
		"state that only a failure changes":              {opens + `if _, err := ` + strings.TrimSuffix(credit, ";") + `; err != nil { ` + closes + ` return err }`, "no-dedupe warning"},
		"column of a child table": {`var kind string; db.QueryRow("SELECT kind FROM orders WHERE id = $1", id).Scan(&kind); if kind != "web" { return nil };` +
			credit + closes + `db.Exec("UPDATE order_lines SET kind = $2 WHERE id = $1", id, id)`, "no-dedupe warning"},
		"insert on one path of a helper": {`if err := note(id, n); err != nil { return err };` + credit, "no-dedupe error"},
		"precondition on one path": {`if n > 9 { if db.QueryRow("UPDATE carts SET c = 'b' WHERE id = $1 AND c = 'a' RETURNING c", id).Scan(new(string)) != nil { println() } };` +
			credit, "no-dedupe error"},
		"extended deadline": {`var end time.Time; db.QueryRow("SELECT ends FROM plans WHERE id = $1", id).Scan(&end);` +
			`db.Exec("UPDATE plans SET ends = $2 WHERE id = $1", id, end.AddDate(0, n, 0))`, "no-dedupe warning"},
		"deadline from another column": {`var at time.Time; db.QueryRow("SELECT starts FROM plans WHERE id = $1", id).Scan(&at);` +
			`db.Exec("UPDATE plans SET ends = $2 WHERE id = $1", id, at.AddDate(0, n, 0))`, ""},
		"lookup that is stored as a flag": {`flagged(id, used(id))`, "check-outside-tx warning"},
		"flag under a lock":               {begin + `db.Exec("SELECT pg_advisory_xact_lock(1)"); flagged(id, used(id))`, ""},
		"value from a subquery":           {`db.Exec("INSERT INTO payouts (ref, wallet) VALUES ($1, (SELECT id FROM wallets WHERE address = $1))", id)`, "no-dedupe warning"},
		"check of only the messages without a value": {begin + `if n == 0 { db.Exec("SELECT pg_advisory_xact_lock(1)"); var ok bool;` +
			`db.QueryRow("SELECT EXISTS (SELECT 1 FROM payouts WHERE ref = $1)", id).Scan(&ok); if ok { return nil } }; db.Exec("INSERT INTO payouts (ref) VALUES ($1)", id)`, "no-dedupe warning"},
		"rows that another event deletes": {`if n == 0 { db.Exec("DELETE FROM payouts WHERE ref = $1", id); return nil }; var w string;` +
			`db.QueryRow("SELECT wallet FROM payouts WHERE ref = $1", id).Scan(&w); db.Exec("INSERT INTO payouts (ref, wallet) VALUES ($1, $2)", id, w)`, "no-dedupe warning"},
		"condition whose row count is not read": {`var s string; db.QueryRow("SELECT c FROM orders WHERE id = $1", id).Scan(&s); if s != "open" { return nil };` +
			begin + credit + `db.Exec("UPDATE orders SET c = 'closed' WHERE id = $1 AND c = 'open'", id)`, "check-outside-tx warning"},
		"key from the message": {insert, ""},
		"key that may be new":  {`given := id; { var id any = given; if given == "" { id = time.Now() };` + insert + `}`, "no-dedupe warning"},
	} {
		p := enginetest.Build(t, fmt.Sprintf("%s\n%s\nfunc apply(id string, n int) error { %s; return nil }", receiver, decls, strings.TrimSuffix(test.body, ";")))
		var got []string
		for _, f := range append(missinginbox.Check(p.Result, nil), checkthenact.Check(p.Result, nil)...) {
			got = append(got, fmt.Sprintf("%s %s", f.Category, f.Tier))
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestClaimInEarlierLoop(t *testing.T) {
	const src = `
const schema = "CREATE TABLE receipts (id text PRIMARY KEY)"
func add(db *sql.Tx, id string, n int) { ` + credit + ` }
func apply(id string, n int) error {
	tx, _ := db.Begin()
	defer tx.Rollback()
work:
	for range 1 {
		if id == "" { break work }
		for i := 0; i < n; i++ {
			res, err := tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
			if err != nil { return err }
			if rows, _ := res.RowsAffected(); rows == 0 { %s }
			println(i)
		}
		add(tx, id, n)
	}
	return tx.Commit()
}`
	for onDuplicate, want := range map[string]verdict.Code{
		"return nil":    verdict.PossibleGuard,
		"continue work": verdict.PossibleGuard,
		"continue":      verdict.Finding,
		"break":         verdict.Finding,
	} {
		if got := firstReason(t, fmt.Sprintf(src, onDuplicate)+receiver); got.Code != want {
			t.Errorf("%s: got %v, want %v", onDuplicate, got, want)
		}
	}
}

const credit = `db.Exec("UPDATE accounts SET balance = balance + $2 WHERE id = $1", id, n);`
