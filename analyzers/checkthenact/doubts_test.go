package checkthenact_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestDoubtsAboutIncrements covers the cases for a write that a second run repeats.
func TestDoubtsAboutIncrements(t *testing.T) {
	for name, src := range map[string]string{
		"checkthenact.auditLog": `$begin $testLocked $set $commit <<LogEvent~pay>>(id) --- func <<LogEvent~pay>>(id string) error { return add(db, id) }
			func Scan() { db.Query("SELECT id FROM t3 WHERE c3 = 'k2'") }`,
		"guard.CheckedWrite": `$open $begin r, _ := c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1 <<AND c3 < 'k2'~>>", id); if n, _ := r.RowsAffected(); n == 0 { println(); if id == "" { return nil } }; $add $commit`,
	} {
		enginetest.NearMiss(t, name, src, answered)
	}
}

// TestFalseRepeats checks that each program is said to apply a message twice only with the edit in it.
func TestFalseRepeats(t *testing.T) {
	for name, src := range map[string]string{
		"write for the next message": `
			func apply(id, value string) error { route(id, value); return route(value, id) }
			func route(id, value string) error {
				if value == "" { return store.put(id) }
				if store.has(id) { return nil }
				if err := send(id); err != nil { return err }
				return <<edit:nil~store.put(id)>>
			}`,
		"state before the work": `
			func Scan() { db.Query("SELECT id FROM t3 WHERE c3 = 'k2'") }
			func apply(id, value string) error {
				if load(id).c3 != "k1" { return nil }
				<<edit:~if value == "">> { db.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1", id) }
				if err := add(db, id); err != nil { return err }
				_, err := db.Exec("UPDATE t3 SET c3 = 'k3' WHERE id = $1", id)
				return err
			}`,
		"read in a Firestore transaction": `
			var client *firestore.Client
			func apply(id, value string) error {
				return client.RunTransaction(nil, func(ctx context.Context, tx *firestore.Transaction) error {
					doc := client.Collection("receipts").Doc(id)
					if _, err := <<edit:tx.Get(doc)~doc.Get(ctx)>>; err == nil { return nil }
					more := []firestore.Update{{Path: "total", Value: firestore.Increment(1)}}
					if err := tx.Update(client.Collection("cards").Doc(value), more); err != nil { return err }
					return tx.Set(doc, map[string]string{"id": id})
				})
			}`,
	} {
		for edit, want := range map[string]bool{"": false, "edit": true} {
			if got := reportedRepeats(t, withBreak(src, edit)); (len(got) > 0) != want {
				t.Errorf("%s, edited = %v: got %q", name, want, got)
			}
		}
	}
}

// reportedRepeats returns the findings that say that a handler applies a message twice.
func reportedRepeats(t *testing.T, src string) (messages []string) {
	src = consumer + src + "\nfunc send(id string) error { return nil }"
	p := enginetest.BuildWith(t, "functions: {p.send: {kind: side-effect}}", src).Result
	for name, run := range rulesByFamily["duplicates"] {
		pass := check.NewPass(name, p)
		run(pass)
		for _, r := range pass.Results() {
			text := r.Reasons[0].Detail
			if r.Verdict == verdict.Unsafe && (name == missinginbox.Name || strings.Contains(text, "twice")) {
				messages = append(messages, text)
			}
		}
	}
	return messages
}
