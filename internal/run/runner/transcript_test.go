package runner_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const claimingHandler = `package order

import "database/sql"

func claim(tx *sql.Tx, id string) (bool, error) {
	res, err := tx.Exec("INSERT INTO inbox (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", id)
	if err != nil {
		return false, err
	}
	n, err := res.RowsAffected()
	return isFirst(n), err
}

func isFirst(rows int64) bool { return rows > 0 }

//deliverylint:handler
func Credit(db *sql.DB, id string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if ok, err := claim(tx, id); !ok || err != nil {
		return err
	}
	if _, err := tx.Exec("UPDATE accounts SET total = total + 1"); err != nil {
		return err
	}
	return tx.Commit()
}
`

// Each run on a change reuses the evaluator's answers from the one before.
func TestRunsOnChangesEqualColdRuns(t *testing.T) {
	tr := newTree(t)
	tr.files["order/credit.go"] = claimingHandler
	analyze := func(cache string) (report string, isCreditReported bool) {
		res, err := runner.Analyze(t.Context(), runner.Config{Dir: tr.dir, Patterns: []string{"order/credit.go"}, Changed: true, CacheDir: cache})
		if err != nil {
			t.Fatal(err)
		}
		data, err := json.Marshal([]any{res.Findings, res.Sites})
		if err != nil {
			t.Fatal(err)
		}
		return string(data), slices.ContainsFunc(res.Findings, func(f finding.Finding) bool { return f.Function == "Credit" || f.Function == "claim" })
	}
	for _, step := range []struct {
		edit
		breaks bool
	}{
		{edit{"util/util.go", `"name"`, `"eman"`}, false},
		{edit{"order/credit.go", "func claim", "\n\nfunc claim"}, false},
		{edit{"order/credit.go", "rows > 0", "rows >= 0"}, true},
		{edit{"order/credit.go", "rows > 0", "rows == 1"}, false},
		{edit{"order/credit.go", "!ok || err != nil", "!ok && err != nil"}, true},
	} {
		tr.write(t, step.edit)
		got, isReported := analyze(tr.cache)
		if want, _ := analyze(""); got != want {
			t.Errorf("after %q:\n%s\nwithout the cache:\n%s", step.to, got, want)
		}
		if isReported != step.breaks {
			t.Errorf("after %q: reported = %t\n%s", step.to, isReported, got)
		}
	}
}
