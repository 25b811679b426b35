package checkthenact_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

var stepName = regexp.MustCompile(`\$[a-zA-Z]+`)

// answered returns the names of the cases that answer for a handler. In src, $name stands
// for one of the steps, and "---" precedes further declarations.
func answered(t *testing.T, src string) (names []string) {
	body, decls, _ := strings.Cut(src, "---")
	body = stepName.ReplaceAllStringFunc(body, func(name string) string { return steps[name[1:]] + ";" })
	src = consumer + "func apply(id, value string) error { c := db; _ = c; {" + body + "}; return nil }\n" + decls
	settings := ""
	if strings.Contains(decls, "func call") {
		settings = `functions: {p.call: {kind: side-effect}, p.get: {kind: recall, key: 0}, p.set: {kind: remember, key: 0}}`
	}
	if strings.Contains(decls, "func setNX") {
		settings = `functions: {p.setNX: {kind: dedupe, key: 0}}`
	}
	pass := check.NewPass(checkthenact.Name, enginetest.BuildWith(t, settings, src).Result)
	checkthenact.Run(pass)
	for _, r := range pass.Results() {
		for _, why := range r.Reasons {
			names = append(names, why.Case)
		}
	}
	return names
}

func TestCases(t *testing.T) {
	const (
		memory   = `--- var seen = map[string]bool{}`
		external = `--- func call(id string) error { return nil }; type Email struct{ To string }; func sendEmail(id string) error { return post(Email{id}) }; func post(m Email) error { return call(m.To) }`
		keys     = external + `; func get(key string) bool; func set(key, value string) error`
	)
	for name, src := range map[string]string{
		"untracedKey":        `if isProcessed(<<"k"~id>>) { return nil }; $add $put --- func isProcessed(id string) bool { return store.has(id) }`,
		"severalStores":      `if isProcessed(id) { return nil }; $add --- func isProcessed(id string) bool { return store.has(id) <<|| load(id).c3 == "k"~>> }`,
		"rateLimiter":        `if <<cooldown~known>>[id] { return nil }; <<cooldown~known>>[id] = true; $add --- var <<cooldown~known>> = map[string]bool{}`,
		"disregardedWrite":   `$begin $claim c.Exec("UPDATE <<audit_log~t2>> SET c2 = $1", id); $commit`,
		"recordOfOtherKey":   `if seen[id] { return nil }; $add seen[<<"k"~id>>] = true` + memory,
		"inFlightMap":        `if seen[id] { return nil }; seen[id] = true; <<defer delete(seen, id)~>>; $add` + memory,
		"cacheLookup":        `once(id)` + memory + `; func once(id string) <<(n int)~(err error)>> { if seen[id] { return }; add(db, id); seen[id] = true; return }`,
		"businessRow":        `r, _ := c.Exec("INSERT INTO t1 (c1<<, c2~>>) VALUES ($1<<, 1~>>) ON CONFLICT DO NOTHING", id); if n, _ := r.RowsAffected(); n == 0 { return nil }; call(id)` + external,
		"releasedMark":       `$claim <<$release~>> $add`,
		"expiringMark":       `r, _ := c.Exec("INSERT INTO t1 (c1) VALUES ($1) ON CONFLICT (c1) DO <<UPDATE SET c2 = now() WHERE t1.c2 < now()~NOTHING>>", id); if n, _ := r.RowsAffected(); n == 0 { return nil }; if err := call(id); err != nil { return err }` + external,
		"resumableRecord":    `$claim c.Exec("UPDATE t2 SET c2 = 1"); c.Exec("UPDATE t1 SET c2 = 'k' WHERE c1 = $1", id) --- func Scan() { db.Query("SELECT c1 FROM t1 WHERE <<c2~c3>> = 'j'") }`,
		"resumableState":     `$begin $testLocked $set $commit db.Exec("UPDATE t2 SET c2 = 1") --- func Scan() { db.Query("SELECT id FROM t3 WHERE <<c3~c4>> = 'k2'") }`,
		"intendedAtMostOnce": `$begin $testLocked $set $commit <<call(id)~add(db, id)>>` + external,
		"repeatedMail":       `$has if err := <<sendEmail~call>>(id); err != nil { return err }; $put` + external,
		"mixedStore":         `<<$testOther~$test>> $add $set`,
		"checkedEffect":      `$has <<$test $set~>> $add $put`,
		"hiddenTransaction":  `$has <<$begin store = with(c);~>> $add $put <<$commit~>> --- func with(tx *sql.Tx) *repo { return &repo{tx} }`,
		"passableState":      `$begin var s string; c.QueryRow("SELECT c3 FROM t3 WHERE id = $1 FOR UPDATE", id).Scan(&s); if s == "<<k3~k2>>" { return nil }; $set $commit add(db, id)`,
		"idempotentEffect":   `$has if err := call(&request{<<IdempotencyKey~Note>>: id}); err != nil { return err }; $put --- type request struct{ IdempotencyKey, Note string }; func call(r *request) error { return nil }`,
		"laterRecord":        `if get(id) { return nil }; set(id, "k1"); if err := sendEmail(id); err != nil { return err }; <<set(id, "k2")~>>` + keys,
		"markMayBeLock":      `<<~Dedupe(id)>> --- func Dedupe(id string) error { ` + strings.Join([]string{steps["begin"], steps["testLocked"], steps["set"], steps["commit"]}, "; ") + `; return add(db, id) }`,
		"resumableInsert":    `$begin $testLocked <<if value == "" { $set return c.Commit() };~>> c.Exec("INSERT INTO t3 (id, c3) VALUES ($1, 'k2')", id); $commit add(db, id) --- func Scan() { db.Query("SELECT id FROM t3 WHERE c3 = 'k2'") }`,
		"claimOfUnseenWork":  `if !setNX(id) { return nil }; <<go ~>>add(db, id) --- func setNX(key string) bool`,
		"stepAfterWork": `if !accept(id) { return nil }; <<_ =~return>> add(db, id) --- func accept(id string) bool { c, _ := db.Begin(); defer c.Commit()
			r, _ := c.Exec("INSERT INTO t1 (c1) VALUES ($1) ON CONFLICT DO NOTHING", id); if n, _ := r.RowsAffected(); n == 0 { return false }; c.Exec("UPDATE t5 SET c = 1"); return true }`,
		"claimWithoutKey": `$begin _, err := c.Exec("INSERT INTO calls (ref, note) VALUES ($1, $2)", id, value)
			if err == errKnown { return nil }; if err != nil { return err }; c.Exec("UPDATE t2 SET c2 = 1"); $commit
			--- var errKnown error
			const calls = "CREATE TABLE calls (n bigserial, ref text, note text, PRIMARY KEY (<<n, ~>>ref))"`,
		"harmlessRace": `$test <<$set~$setAndAdd>>`,
	} {
		enginetest.NearMiss(t, "checkthenact."+name, src, answered)
	}
	const helper = `if err := open(id); err != nil { return err }; $begin %s $add $commit`
	enginetest.NearMiss(t, "guard.OptimisticLock", fmt.Sprintf(helper, `c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1 <<AND version = $2~>>", id, load(id).c3);`), answered)
	enginetest.NearMiss(t, "guard.EnclosingLock", `<<$advisory~>> $test $setAndAdd`, answered)
}

// TestCopyOfFoundRow checks that a lookup is no duplicate check if the insert needs its row.
func TestCopyOfFoundRow(t *testing.T) {
	const src = `
const images = "CREATE TABLE images (n bigserial PRIMARY KEY, owner text, path text)"
type image struct{ path string }
func findImage(owner string) (*image, error) {
	var m image
	err := db.QueryRow("SELECT path FROM images WHERE owner = $1", owner).Scan(&m.path)
	if err != nil { return nil, err }
	return &m, nil
}
func apply(id, value string) error {
	m, err := findImage(id)
	if err != nil && err != sql.ErrNoRows { return err }
	if m %s nil { db.Exec("INSERT INTO images (owner, path) VALUES ($1, $2)", id, value) }
	return nil
}`
	for op, want := range map[string]bool{"==": true, "!=": false} {
		pass := check.NewPass(checkthenact.Name, enginetest.Build(t, consumer+fmt.Sprintf(src, op)).Result)
		checkthenact.Run(pass)
		got := slices.ContainsFunc(pass.Results(), func(r verdict.Result) bool { return r.Verdict == verdict.Unsafe })
		if got != want {
			t.Errorf("m %s nil: reported = %v, want %v", op, got, want)
		}
	}
}
