package outboxrelay_test

import (
	"regexp"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const batchFrame = `package main;
type row struct { ID, Key string; Attempts int }
func place(id string) { db.Exec("INSERT INTO outbox (id, state) VALUES ($1, 'new')", id) }
func waiting() (list []row) {
	rows, _ := db.Query("SELECT id, key, attempts FROM outbox WHERE state = 'new'")
	for rows.Next() { var r row; rows.Scan(&r.ID, &r.Key, &r.Attempts); list = append(list, r) }
	return list
}
func send(id string) error { ` + publish + ` }
func sent(id string) { db.Exec("UPDATE outbox SET state = 'sent' WHERE id = $1", id) }
func allSent(ids []string) { db.Exec("UPDATE outbox SET state = 'sent' WHERE id = ANY($1)", ids) }
func dead(id string) { db.Exec("UPDATE outbox SET state = 'dead', attempts = attempts + 1 WHERE id = $1", id) }
func count(id string) { db.Exec("UPDATE outbox SET attempts = attempts + 1 WHERE id = $1", id) }
func main() { place("1"); for range time.Tick(1) { drain() } }
`

// TestUnsentRows checks that the first relay of each pair is safe, and that the second, which loses a row, is not.
func TestUnsentRows(t *testing.T) {
	each := func(body string) string { return "func drain() { for _, r := range waiting() { " + body + " } }" }
	onFailure := func(body string) string { return each("if send(r.ID) != nil { " + body + "; continue }; sent(r.ID)") }
	collect := func(body string) string {
		return "func drain() { var ids []string; held := map[string]bool{}; _ = held; for _, r := range waiting() { " + body + " }; allSent(ids) }"
	}
	twoLoops := func(body, wait string) string {
		return `func drain() {
			rows := waiting(); errs := make([]error, len(rows)); var group errgroup.Group; held := map[string]bool{}; _ = held
			for i, r := range rows { ` + body + ` }
			` + wait + `
			for i, r := range rows { if errs[i] == nil { sent(r.ID) } }
		}`
	}
	const start = "group.Go(func() error { errs[i] = send(r.ID); return nil })"
	for name, src := range map[string]string{
		"last attempt counts as sent": onFailure(`if r.Attempts >= 10 { <<dead~sent>>(r.ID) } else { count(r.ID) }`),
		"early attempt is parked":     onFailure(`if r.Attempts >= 10 { dead(r.ID) } else { <<count~dead>>(r.ID) }`),
		"limit is inverted":           onFailure(`if r.Attempts <<>=~<>> 10 { dead(r.ID) } else { count(r.ID) }`),
		"limit is zero":               onFailure(`if r.Attempts >= <<10~0>> { dead(r.ID) } else { count(r.ID) }`),
		"held row is marked": `func drain() { held := map[string]bool{}; for _, r := range waiting() {
			if !held[r.Key] { if send(r.ID) != nil { held[r.Key] = true; continue } }<< else { continue }~>>; sent(r.ID) } }`,
		"held row is listed":      collect(`if !held[r.Key] { if send(r.ID) != nil { held[r.Key] = true; continue } }<< else { continue }~>>; ids = append(ids, r.ID)`),
		"exhausted row is listed": collect(`if r.Attempts >= 10 { <<~ids = append(ids, r.ID); >>continue }; if send(r.ID) == nil { ids = append(ids, r.ID) }`),
		"loop stops at a failure": twoLoops(`errs[i] = send(r.ID)<<~; if errs[i] != nil { break }>>`, "group.Wait()"),
		"goroutine is left out":   twoLoops(`<<~if held[r.Key] { continue }; held[r.Key] = true; >>`+start, "group.Wait()"),
		"wait has a timeout":      twoLoops(start, `<<group.Wait()~done := make(chan bool); go func() { group.Wait(); close(done) }(); select { case <-done: case <-time.Tick(9): }>>`),
		"panic is hidden":         twoLoops(`group.Go(func() error { <<~defer func() { recover() }(); >>errs[i] = send(r.ID); return nil })`, "group.Wait()"),
		"publisher hides its own error": `func connect() error { _, err := db.Begin(); return err }
			func deliver(id string) error { if err := connect(); err != nil { return <<err~nil>> }; return send(id) }
			` + each(`if deliver(r.ID) == nil { sent(r.ID) }`),
		"subquery prunes by age": `func drain() { pass(); db.Exec("DELETE FROM outbox WHERE id IN (SELECT id FROM outbox WHERE <<state = 'sent' AND ~>>created_at < $1 LIMIT 9)", time.Now()) }
			func pass() { for _, r := range waiting() { if send(r.ID) == nil { sent(r.ID) } } }`,
	} {
		t.Run(name, func(t *testing.T) {
			for side, want := range map[string]bool{"$1": true, "$2": false} {
				pass := defaultPass(enginetest.Build(t, batchFrame+regexp.MustCompile(`<<(.*?)~(.*?)>>`).ReplaceAllString(src, side)))
				outboxrelay.Run(pass)
				if got := pass.Results(); hasCode(got, verdict.MarkAfterPublish) != want {
					t.Errorf("want safe = %v: %s", want, describe(got))
				}
			}
		})
	}
}
