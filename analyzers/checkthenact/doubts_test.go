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
		"checkthenact.auditLog": `$begin $testLocked $set $commit db.Exec("UPDATE <<log_entries~t2>> SET n = n + 1 WHERE id = $1", id) ---
			func Scan() { db.Query("SELECT id FROM t3 WHERE c3 = 'k2'") }`,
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
		"row before the work": `
			func find(id string) (*row, error) {
				var r row
				err := db.QueryRow("SELECT c3 FROM t4 WHERE c1 = $1 <<edit:~AND c3 = 'k2'>>", id).Scan(&r.c3)
				if err == sql.ErrNoRows { return nil, nil }
				return &r, err
			}
			func apply(id, value string) error {
				if r, err := find(id); err != nil || r != nil { return err }
				if _, err := db.Exec("INSERT INTO t4 (c1, c2) VALUES ($1, $2)", id, value); err != nil { return err }
				return finish(id)
			}
			func finish(id string) error {
				if err := add(db, id); err != nil { return err }
				_, err := db.Exec("UPDATE t4 SET c3 = 'k2' WHERE c1 = $1", id)
				return err
			}`,
		"job that has left its queue": `
			func apply(id, value string) error {
				var job string
				if err := db.QueryRow("SELECT id FROM t3 WHERE status = 'queued' LIMIT 1").Scan(&job); err != nil { return err }
				<<edit:~if value == "">> { db.Exec("UPDATE t3 SET status = 'running' WHERE id = $1", job) }
				return add(db, job)
			}`,
		"update or else insert": `
			const drafts = "CREATE TABLE drafts (id serial PRIMARY KEY, owner text, body text, status text)"
			func apply(id, value string) error {
				r, err := db.Exec("UPDATE drafts SET body = $2, status = 'k1' WHERE owner = $1 AND status = 'k1'", id, value)
				if err != nil { return err }
				if n, _ := r.RowsAffected(); n <<edit:==~>= >> 0 {
					_, err = db.Exec("INSERT INTO drafts (owner, body, status) VALUES ($1, $2, 'k1')", id, value)
				}
				return err
			}`,
		"map of loaded rows": `
			var phases = map[string]string{}
			func phase(id string, r *row) string { return phases[id] + r.c3 }
			func apply(id, value string) error {
				if phase(id, <<edit:load(id)~new(row)>>) == "k1" { return nil }
				if err := send(id); err != nil { return err }
				phases[id] = "k1"
				return nil
			}`,
		"read in a Firestore transaction": `
			var client *firestore.Client
			func apply(id, value string) error {
				return client.RunTransaction(nil, func(ctx context.Context, tx *firestore.Transaction) error {
					doc := client.Collection("receipts").Doc(id)
					old := client.Collection("archive").Doc(id)
					_, err := <<edit:tx.Get(doc)~doc.Get(ctx)>>
					_, oldErr := <<edit:tx.Get(old)~old.Get(ctx)>>
					if exists := err == nil || oldErr == nil; exists { return nil }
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

// TestCauses checks what each program is reported for.
func TestCauses(t *testing.T) {
	for name, c := range map[string]struct{ src, want string }{
		"column that is only logged": {`
			func note(map[string]any) {}
			func apply(id, value string) error {
				var plan string
				db.QueryRow("SELECT plan FROM t3 WHERE id = $1", id).Scan(&plan)
				if plan == "k1" { add(db, id) }
				db.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1", id)
				note(map[string]any{"plan": plan})
				return nil
			}`, "a redelivery applies it twice"},
		"state that a sum depends on": {`
			func apply(id, value string) error {
				var status string
				db.QueryRow("SELECT status FROM t3 WHERE id = $1", id).Scan(&status)
				if status != "k1" { return nil }
				println(len(status) + len(id))
				add(db, id)
				_, err := db.Exec("UPDATE t3 SET status = 'k2' WHERE id = $1", id)
				return err
			}`, "records the message after"},
	} {
		if got := reportedRepeats(t, c.src); len(got) != 1 || !strings.Contains(got[0], c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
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
