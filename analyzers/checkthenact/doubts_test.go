package checkthenact_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestDoubtsAboutIncrements covers the cases for a write that a second run repeats. Its programs
// are written as those of TestCases.
func TestDoubtsAboutIncrements(t *testing.T) {
	step := regexp.MustCompile(`\$[a-zA-Z]+`)
	answered := func(t *testing.T, src string) (names []string) {
		body, decls, _ := strings.Cut(src, "---")
		body = step.ReplaceAllStringFunc(body, func(name string) string { return steps[name[1:]] + ";" })
		src = consumer + "func apply(id, value string) error { c := db; _ = c; {" + body + "}; return nil }\n" + decls
		pass := check.NewPass(checkthenact.Name, enginetest.Build(t, src).Result)
		checkthenact.Run(pass)
		for _, r := range pass.Results() {
			for _, why := range r.Reasons {
				names = append(names, why.Case)
			}
		}
		return names
	}
	for name, src := range map[string]string{
		"checkthenact.auditLog": `$begin $testLocked $set $commit <<LogEvent~pay>>(id) --- func <<LogEvent~pay>>(id string) error { return add(db, id) }
			func Scan() { db.Query("SELECT id FROM t3 WHERE c3 = 'k2'") }`,
		"guard.CheckedWrite": `$open $begin r, _ := c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1 <<AND c3 = 'k1'~>>", id); if n, _ := r.RowsAffected(); n == 0 { println() }; $add $commit`,
	} {
		enginetest.NearMiss(t, name, src, answered)
	}
}
