package outboxrelay_test

import (
	"path"
	"regexp"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// defaultPass returns a pass without the optional categories.
func defaultPass(p *enginetest.Program) *check.Pass {
	pass := check.NewPass(outboxrelay.Name, p.Result)
	pass.SkipOptional = true
	return pass
}

// relaySites returns the results for the steps of relays, by the name of their directory.
func relaySites(all []verdict.Result) map[string][]verdict.Result {
	sites := map[string][]verdict.Result{}
	for _, r := range all {
		if r.Kind == verdict.RelayStep {
			sites[path.Base(r.Package)] = append(sites[path.Base(r.Package)], r)
		}
	}
	return sites
}

const relayFrame = `package main;
func place(id string) { db.Exec("INSERT INTO outbox (id, state) VALUES ($1, 'new')", id) }
func scan(rows *sql.Rows, _ error) (ids []string) { for rows.Next() { var id string; rows.Scan(&id); ids = append(ids, id) }; return ids }
func waiting() []string { return scan(db.Query("SELECT id FROM outbox WHERE state = 'new'")) }
func send(id string) error { ` + publish + ` }
func record(db *sql.DB, id, state string) error { _, err := db.Exec("UPDATE outbox SET state = $2 WHERE id = $1", id, state); return err }
func sendAll(ids []string) { for _, id := range ids { if send(id) == nil { record(db, id, "sent") } } }
func main() { place("1"); for range time.Tick(1) { drain() } }
`

// TestProofsNeedEvidence checks that a proof holds for the first program of each pair, and not for the second.
func TestProofsNeedEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		proof verdict.Code
		src   string
	}{
		"claim selects its rows again": {verdict.RelayLocked, `func drain() {
			sendAll(scan(db.Query("UPDATE outbox SET state = 'taken'<<, due_at = now() + interval '1 minute'~>> WHERE id IN (SELECT id FROM outbox WHERE state IN ('new', 'taken') AND due_at <= now() LIMIT 9 FOR UPDATE SKIP LOCKED) RETURNING id")))
		}`},
		"second store has no transaction": {verdict.RelayLocked, `
		type source interface{ take() []string }
		type first struct{}
		type second struct{}
		const query = "SELECT id FROM outbox WHERE state = 'new' AND due_at < now() FOR UPDATE SKIP LOCKED"
		const lease = "UPDATE outbox SET due_at = now() + interval '1 minute' WHERE id = ANY($1)"
		func (first) take() []string { tx, _ := db.Begin(); defer tx.Commit(); ids := scan(tx.Query(query)); tx.Exec(lease, ids); return ids }
		func (second) take() []string { <<tx, _ := db.Begin(); defer tx.Commit()~tx := db>>; ids := scan(tx.Query(query)); tx.Exec(lease, ids); return ids }
		func pass(s source) { for _, id := range s.take() { if send(id) == nil { record(db, id, "sent") } } }
		func drain() { pass(first{}); pass(second{}) }`},
		"claimed rows are loaded by their IDs": {verdict.RelayLocked, `
		func take() []string {
			tx, _ := db.Begin(); defer tx.Commit()
			ids := scan(tx.Query("SELECT id FROM outbox WHERE state = 'new' AND due_at < now() FOR UPDATE SKIP LOCKED"))
			tx.Exec("UPDATE outbox SET due_at = now() + interval '1 minute' WHERE id = ANY($1)", ids)
			return scan(tx.Query(<<"SELECT id FROM outbox WHERE id = ANY($1)", ids~"SELECT id FROM outbox WHERE state = 'new'">>))
		}
		func drain() { for _, id := range take() { if send(id) == nil { record(db, id, "sent") } } }`},
		"spelled-out list may have unsent rows": {verdict.MarkAfterPublish, `
		func drain() {
			ids := waiting()
			for _, id := range ids<<~[:50]>> { if send(id) != nil { return } }
			db.Exec(<<"UPDATE outbox SET state = 'sent' WHERE id = ANY($1)", ids~"UPDATE outbox SET state = 'sent' WHERE id IN (" + list(ids) + ")">>)
		}
		func list(ids []string) (text string) { for _, id := range ids { text += "," + id }; return text[1:] }`},
		"publisher only prints": {verdict.Relayed, `
		type sink interface{ Publish(id string) error }
		type console struct{}
		func (console) Publish(id string) error { <<return send(id)~println(id); return nil>> }
		var out sink = console{}
		func drain() { for _, id := range waiting() { if out.Publish(id) == nil { record(db, id, "sent") } } }`},
		"unknown row is marked": {verdict.MarkAfterPublish, `
		var known map[string]bool
		func drain() { for _, id := range waiting() { if !known[id] { <<~record(db, id, "sent"); >>continue }; if send(id) == nil { record(db, id, "sent") } } }`},
		"second mark follows some failures": {verdict.MarkAfterPublish, `
		func isOld(id string) bool
		func drain() {
			for _, id := range waiting() {
				err := send(id)
				if err == nil && len(id) > 9 { record(db, id, "sent"); continue }
				if err == nil<<~ || isOld(id)>> { record(db, id, "sent") }
			}
		}`},
		"CASE parks after ten failures": {verdict.MarkAfterPublish, `
		func drain() { for _, id := range waiting() { if send(id) != nil { db.Exec("UPDATE outbox SET attempts = attempts + 1, state = CASE WHEN attempts >= $2 THEN 'dead' ELSE 'new' END WHERE id = $1", id, 10)<<; continue~>> }; db.Exec("UPDATE outbox SET state = 'sent' WHERE id = $1", id) } }`},
		"CASE chooses between sent states": {verdict.MarkAfterPublish, `
		func drain() { for _, id := range waiting() { if send(id) != nil { <<return~println(id)>> }; db.Exec("UPDATE outbox SET state = CASE WHEN attempts > 0 THEN 'resent' ELSE 'sent' END WHERE id = $1", id) } }`},
		"CASE keeps the first time of sending": {verdict.MarkAfterPublish, `
		func drain() { for _, id := range scan(db.Query("SELECT id FROM outbox WHERE sent_at IS NULL")) { <<if send(id) != nil { return }; ~>>db.Exec("UPDATE outbox SET sent_at = CASE WHEN sent_at IS NULL THEN now() ELSE sent_at END WHERE id = $1", id)<<~; if send(id) != nil { return }>> } }`},
		"CASE sets the time after failures": {verdict.MarkAfterPublish, `
		func drain() { for _, id := range scan(db.Query("SELECT id FROM outbox WHERE sent_at IS NULL")) { if send(id) != nil { db.Exec("UPDATE outbox SET attempts = attempts + 1<<~, sent_at = CASE WHEN attempts >= 3 THEN now() END>> WHERE id = $1", id); continue }; db.Exec("UPDATE outbox SET sent_at = now() WHERE id = $1", id) } }`},
		"CASE runs before the send": {verdict.MarkAfterPublish, `
		func drain() { for _, id := range waiting() { db.Exec("UPDATE outbox SET <<first_try_at = CASE WHEN first_try_at IS NULL THEN now() ELSE first_try_at END~state = CASE WHEN attempts >= 10 THEN 'dead' ELSE 'taken' END>> WHERE id = $1", id); if send(id) != nil { return }; db.Exec("UPDATE outbox SET state = 'sent' WHERE id = $1", id) } }`},
		"held row is deleted": {verdict.MarkAfterPublish, `
		var held map[string]bool
		func remove(id string) { db.Exec("DELETE FROM outbox WHERE id = $1", id) }
		func drain() { for _, id := range waiting() { if held[id] { <<~remove(id); >>continue }; if send(id) == nil { remove(id) } } }`},
		"publisher has another error": {verdict.MarkAfterPublish, `
		var errRefused error
		func acked() bool
		func confirmed(id string) error { if err := send(id); err != nil { return err }; if !acked() { return errRefused }; return nil }
		func drain() { pass(db) }
		func pass(db *sql.DB) { for _, id := range waiting() { if confirmed(id) != nil { record(db, id, "new")<<; continue~>> }; record(db, id, "sent") } }`},
	} {
		t.Run(name, func(t *testing.T) {
			for side, want := range map[string]bool{"$1": true, "$2": false} {
				pass := defaultPass(enginetest.Build(t, relayFrame+regexp.MustCompile(`<<(.*?)~(.*?)>>`).ReplaceAllString(c.src, side)))
				outboxrelay.Run(pass)
				proves := func(r verdict.Result) bool { return r.Verdict == verdict.Safe && r.Reasons[0].Code == c.proof }
				if got := pass.Results(); slices.ContainsFunc(got, proves) != want {
					t.Errorf("want the proof = %v: %s", want, describe(got))
				}
			}
		})
	}
}
