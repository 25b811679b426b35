package golangci

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fresh returns a runner for an unedited copy of the example.
func (r *runner) fresh(t *testing.T) *runner {
	t.Helper()
	copied := *r
	copied.dir = t.TempDir()
	if err := os.CopyFS(copied.dir, os.DirFS(example)); err != nil {
		t.Fatal(err)
	}
	copied.configure(t, "")
	return &copied
}

// exactNames checks that the keys of the settings apply as they are written, although
// golangci-lint changes them.
func (r *runner) exactNames(t *testing.T) {
	r = r.fresh(t)
	r.configure(t, `        settings:
          topics: {Orders.Placed: {delivery: best-effort, reason: readers poll}}
          functions:
            (example.org/shop/internal/events.Publisher).Publish: {kind: notify}`)
	if list, _ := r.issues(t); len(list) == 0 || strings.Contains(places(list), "pub.Publish") {
		t.Errorf("the settings do not apply:\n%s", places(list))
	}
}

// newFromRev checks that a finding counts as new if only its statement has changed.
func (r *runner) newFromRev(t *testing.T) {
	r = r.fresh(t)
	for _, args := range []string{"init -q", "add .", "-c user.name=a -c user.email=a@example.org commit -qm first"} {
		if _, errs := r.command(t, "git", strings.Fields(args)...); strings.Contains(errs, "fatal") {
			t.Fatal(errs)
		}
	}
	r.replace(t, "internal/orders/postgres.go", "SET shipping = $2 WHERE id = $1`", "SET shipping = $2  WHERE id = $1`")
	expect := func(args ...string) {
		t.Helper()
		list, _ := r.issues(t, args...)
		if len(list) != 1 || list[0].Pos.Filename != "internal/orders/postgres.go" || !strings.HasPrefix(list[0].Text, "at shipments.go:") {
			t.Errorf("%s: want the finding of shipments.go at the edited line:\n%s", args, places(list))
		}
	}
	expect("--new-from-rev", "HEAD")

	// The action of golangci-lint passes a patch, and in a clean checkout --new means the last commit.
	patch := filepath.Join(t.TempDir(), "change.patch")
	r.command(t, "git", "diff", "--output", patch)
	r.command(t, "git", strings.Fields("-c user.name=a -c user.email=a@example.org commit -qam second")...)
	expect("--new-from-patch="+patch, "--new=false", "--new-from-rev=")
	expect("--new")
}
