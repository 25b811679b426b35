package publishoutsidetx_test

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSkippedCommit(t *testing.T) {
	const reported, safe, unknown = "outbox-uncommitted", "outbox-in-tx", "handle-unresolved"
	steps := strings.NewReplacer(
		"CHANGE", `_, err = tx.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id)`,
		"ROW", `_, err = tx.Exec("INSERT INTO outbox (id) VALUES ($1)", id); if err != nil { return err }`,
		"CLAIM", `res, err := tx.Exec("INSERT INTO inbox (message_id) VALUES ($1) ON CONFLICT DO NOTHING", id); if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { return nil }`,
		"CHECK", "if err != nil { return err }")
	cases := map[string]struct{ body, want string }{
		"compound": {"CHANGE; if err != nil || !flag { return err }; ROW", reported},
		"early":    {"CHANGE; CHECK; if flag { return nil }; ROW", reported},
		"late":     {"CHANGE; CHECK; ROW; if flag { return nil }", reported},
		"switched": {"CHANGE; switch { case err != nil, flag: return err }; ROW", reported},
		"lookup": {`CHANGE; CHECK; err = tx.QueryRow("SELECT id FROM muted WHERE id = $1", id).Scan(&id)
			if !errors.Is(err, sql.ErrNoRows) { return err }; ROW`, reported},
		"cleared": {"defer func() { if err == errSkip { err = nil } }(); CHANGE; CHECK; if flag { return errSkip }; ROW", reported},
		"inbox":   {"CLAIM; CHANGE; if err != nil || flag { return err }", reported},

		"plain":      {"CHANGE; CHECK; ROW", safe},
		"before":     {"if flag { return nil }; CHANGE; CHECK; ROW", safe},
		"refused":    {"CHANGE; CHECK; if flag { return errSkip }; ROW", safe},
		"committed":  {"CHANGE; CHECK; if flag { return tx.Commit() }; ROW", safe},
		"onpurpose":  {"CHANGE; CHECK; if flag { tx.Rollback(); return nil }; ROW", safe},
		"claimfirst": {"CLAIM; if flag { return nil }; CHANGE; CHECK; ROW", safe},
		"claimlast":  {"CHANGE; CHECK; CLAIM; ROW", safe},
		"norow": {`res, err := tx.Exec("UPDATE orders SET paid = true WHERE id = $1 AND NOT paid", id); CHECK
			if n, _ := res.RowsAffected(); n == 0 { return nil }; ROW`, safe},
		"counted": {"n := 0; for range id { CHANGE; CHECK; n++ }; if n == 0 { return nil }; ROW", safe},
		"trial":   {"CHANGE; CHECK; ROW; if o.DryRun { return nil }", unknown},
	}
	programs := map[string]string{}
	for name, c := range cases {
		programs[name] = `package main; import ("database/sql"; "errors")
var db *sql.DB; var errSkip = errors.New("skip"); type options struct{ DryRun bool }
func Do(id string, flag bool, o options) (err error) {
	tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
	` + steps.Replace(c.body) + `
	return tx.Commit()
}
var flag bool; var o options
func main() { Do("a", flag, o) }`
	}
	got := map[string][]string{}
	for _, r := range results(enginetest.BuildModule(t, outboxSettings, programs)) {
		got[path.Base(r.Package)] = append(got[path.Base(r.Package)], cmp.Or(r.Category, r.Reasons[0].ID()))
	}
	for name, c := range cases {
		if list := got[name]; !slices.Contains(list, c.want) || c.want != reported && len(list) > 1 || c.want == reported && slices.Contains(list, safe) {
			t.Errorf("%s: got %v, want %s", name, list, c.want)
		}
	}
}
