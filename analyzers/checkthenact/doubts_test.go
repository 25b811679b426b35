package checkthenact_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestDoubtsAboutMarks covers the cases for a mark or record next to an effect. Its programs
// are written as those of TestCases.
func TestDoubtsAboutMarks(t *testing.T) {
	const (
		settings = `functions: {p.call: {kind: side-effect}}`
		call     = `func call(id string) error { return nil };`
	)
	step := regexp.MustCompile(`\$[a-zA-Z]+`)
	answered := func(t *testing.T, src string) (names []string) {
		body, decls, _ := strings.Cut(src, "---")
		body = step.ReplaceAllStringFunc(body, func(name string) string { return steps[name[1:]] + ";" })
		src = consumer + call + "func apply(id, value string) error { c := db; _ = c; {" + body + "}; return nil }\n" + decls
		pass := check.NewPass(checkthenact.Name, enginetest.BuildWith(t, settings, src).Result)
		checkthenact.Run(pass)
		for _, r := range pass.Results() {
			for _, why := range r.Reasons {
				names = append(names, why.Case)
			}
		}
		return names
	}
	for name, src := range map[string]string{
		"checkthenact.idempotentEffect": `if store.has(id) { <<println()~return nil>> }; if err := call(id); err != nil { return err }; $put`,
		"checkthenact.markMayBeLock":    `$has $put <<$release~>> $add`,
		"checkthenact.resumableInsert":  `$has $put $add c.Exec("UPDATE t1 SET c2 = 'k' WHERE c1 = $1", id) --- func Scan() { db.Query("SELECT c1 FROM t1 WHERE <<c2~c3>> = 'j'") }`,
		"checkthenact.auditLog":         `$test $set <<writeAuditLog~pay>>(id) --- func <<writeAuditLog~pay>>(id string) { add(db, id) }`,
		"guard.CheckedWrite":            `$open $begin r, _ := c.Exec("UPDATE t5 SET c1 = 1 WHERE id = $1 <<AND c1 = 0~>>", id); if n, _ := r.RowsAffected(); n == 0 { return nil }; $set $add $commit`,
	} {
		enginetest.NearMiss(t, name, src, answered)
	}
}
