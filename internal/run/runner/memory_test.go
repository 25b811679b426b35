package runner_test

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const insertingHandler = `package order

import "database/sql"

//deliverylint:handler
func Book(db *sql.DB, id string) error {
	_, err := db.Exec("INSERT INTO bookings (ref) VALUES ($1)", id)
	return err
}
`

// report returns what a user would see of a run, and whether it has left out flows.
func report(t *testing.T, cfg runner.Config) (text []byte, isConfined bool) {
	t.Helper()
	res, err := runner.Analyze(t.Context(), cfg)
	if err == nil {
		res, err = res.Filter(t.Context(), cfg)
	}
	if err == nil {
		text, err = json.Marshal([]any{res.Findings, res.Notes, res.Gone, res.Sites, res.Gaps, res.Warnings})
	}
	if err != nil {
		t.Fatal(err)
	}
	isConfined = slices.ContainsFunc(res.Stats.Phases, func(p runner.Phase) bool { return p.Name == "affected flows" })
	return bytes.ReplaceAll(text, []byte("[]"), []byte("null")), isConfined
}

// Each run takes the results of the unaffected flows from the one before.
func TestConfinedRuns(t *testing.T) {
	runner.AlwaysConfine(t)
	tr := newTree(t)
	tr.files["order/book.go"], tr.files["order/credit.go"] = insertingHandler, claimingHandler
	tr.files["migrations/001_bookings.sql"] = "CREATE TABLE bookings (ref text UNIQUE);\n"
	var edits []edit
	for _, step := range []struct {
		name string
		edit
		isConfined bool
	}{
		{"first run", edit{"util/util.go", `"name"`, `"eman"`}, false},
		{"other package", edit{"util/util.go", `"eman"`, `"mane"`}, true},
		{"lines above a finding", edit{"order/order.go", "func Place", "\n\nfunc Place"}, true},
		{"new file", edit{"util/more.go", "", "package util\n\nfunc More() {}\n"}, true},
		{"new finding", edit{"order/credit.go", "rows > 0", "rows >= 0"}, true},
		{"repair", edit{"order/credit.go", "rows >= 0", "rows == 1"}, true},
		{"migration", edit{"migrations/001_bookings.sql", " UNIQUE", ""}, false},
		{"code after the migration", edit{"util/util.go", `"mane"`, `"amen"`}, true},
		{"migration alone", edit{"migrations/001_bookings.sql", "text", "text UNIQUE"}, false},
		{"settings", edit{".deliverylint.yml", "", "rules: {assignstate: off}\n"}, false},
	} {
		edits = append(edits, step.edit)
		tr.write(t, edits...)
		cfg := runner.Config{Dir: tr.dir, Patterns: []string{"order/order.go", "store/store.go"}, Changed: true}
		want, _ := report(t, cfg)
		cfg.CacheDir = tr.cache
		got, isConfined := report(t, cfg)
		if !bytes.Equal(got, want) {
			t.Errorf("%s:\n%s\nwithout the cache:\n%s", step.name, got, want)
		}
		if isConfined != step.isConfined {
			t.Errorf("%s: confined = %t", step.name, isConfined)
		}
	}
}

const guardedUpdate = `package order

import "database/sql"

func Ship(db *sql.DB, id string, version int) error {
	_, err := db.Exec("UPDATE parcels SET version = $2 WHERE id = $1 AND version < $2", id, version)
	return err
}
`

// The base of each comparison is the confined result of the one before.
func TestConfinedComparisons(t *testing.T) {
	runner.AlwaysConfine(t)
	tr, gitDir := newTree(t), t.TempDir()
	tr.files["order/ship.go"], tr.files[".git"] = guardedUpdate, "gitdir: "+gitDir
	git := func(args ...string) {
		cmd := exec.Command("git", append([]string{"--git-dir", gitDir, "--work-tree", tr.dir, "-c", "user.name=t", "-c", "user.email=t@example.com"}, args...)...)
		cmd.Dir = tr.dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args[0], err, out)
		}
	}
	git("init")
	var edits []edit
	tr.write(t)
	for i, step := range []struct {
		edit
		losesGuard bool
	}{
		{edit{"util/util.go", `"name"`, `"eman"`}, false},
		{edit{"order/ship.go", "func Ship", "\n\nfunc Ship"}, false},
		{edit{"order/ship.go", " AND version < $2", ""}, true},
		{edit{"util/util.go", `"eman"`, `"mane"`}, false},
	} {
		git("add", "--all")
		git("commit", "--message", "step")
		edits = append(edits, step.edit)
		tr.write(t, edits...)
		cfg := runner.Config{Dir: tr.dir, Patterns: []string{"./..."}, Compare: "HEAD"}
		want, _ := report(t, cfg)
		cfg.CacheDir = tr.cache
		got, isConfined := report(t, cfg)
		if !bytes.Equal(got, want) {
			t.Errorf("after %q:\n%s\nwithout the cache:\n%s", step.to, got, want)
		}
		if isConfined != (i > 0) || bytes.Contains(got, []byte("overwrites newer state")) != step.losesGuard {
			t.Errorf("after %q: confined = %t\n%s", step.to, isConfined, got)
		}
	}
	if _, phase := tr.analyze(t, tr.cache); phase != "load" {
		t.Errorf("a plain run has used a confined result: its first phase is %q", phase)
	}
}
