package rewrite_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestRollbackOfNeverCommits(t *testing.T) {
	for commit, want := range map[string]string{"tx.Commit": "_ = tx.Rollback()", "tx.CommitContext": ""} {
		f := fixtest.Build(t, `
type Tx interface { Commit() error; CommitContext() error; Rollback() error }
func F(begin func() Tx) error { tx := begin(); return `+commit+`() }`)
		got, err := rewrite.RollbackOf(&facts.Tx{Begin: fixtest.Call(t, f, "begin"), Commits: []*edit.Site{fixtest.Call(t, f, commit)}})
		if got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", commit, got, err, want)
		}
	}
}
