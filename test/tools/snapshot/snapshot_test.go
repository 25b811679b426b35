package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

const source = `package shop

import "database/sql"

//deliverylint:handler ack=return on-error=redeliver
func Credit(db *sql.DB, id string) error {
	_, err := db.Exec("UPDATE accounts SET balance = balance + 1 WHERE id = $1", id)
	return err
}
`

// TestSnapshot compares the current build with the results that it saved for an
// earlier state of a module.
func TestSnapshot(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	err = os.CopyFS("repos", fstest.MapFS{
		"a/shop/go.mod":     {Data: []byte("module shop\n\ngo 1.24\n")},
		"a/shop/shop.go":    {Data: []byte(source)},
		"a/testdata/go.mod": {},
	})
	if err != nil {
		t.Fatal(err)
	}
	snapshot := func(wantDiffer bool, args ...string) string {
		t.Helper()
		var out strings.Builder
		differ, err := run(append(args, "-new", root, "-testdata=false", "-repos", "repos"), &out)
		if err != nil || differ != wantDiffer {
			t.Fatalf("%q: differ = %t, error %v\n%s", args, differ, err, &out)
		}
		return out.String()
	}
	snapshot(false, "-old", root, "-save", "saved")

	// A second run would take a different CPU time.
	var results []build.Result
	for _, spec := range []string{"saved", root} {
		b, err := build.Open(spec, "saved")
		if err != nil {
			t.Fatal(err)
		}
		r, err := b.Run(build.Module{Checkout: "repos/a", Path: "shop"}, build.Lint)
		if err != nil {
			t.Fatal(err)
		}
		results = append(results, r)
	}
	if results[0] != results[1] {
		t.Error("the saved result was not reused")
	}

	if err := os.WriteFile("repos/a/shop/shop.go", []byte(strings.Replace(source, "Credit", "Deposit", 1)), 0o666); err != nil {
		t.Fatal(err)
	}
	out := snapshot(true, "-old", "saved")
	for _, want := range []string{
		"- shop.go:7:12 missinginbox/no-dedupe warning (proven) in Credit",
		"+ shop.go:7:12 missinginbox/no-dedupe warning (proven) in Deposit",
		"+ shop.go:6 Deposit",
		"modules compared: 1\n",
		"fingerprints: 0 same, 1 removed, 1 added\n",
		"handlers: 0 same, 1 removed, 1 added\n",
		"CPU time of lint: ",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("output lacks %q:\n%s", want, out)
		}
	}

	if strings.Contains(out, "verdicts: 0 same") {
		t.Errorf("no verdict was compared:\n%s", out)
	}

	// Two builds that both fail do not count as agreeing.
	if err := os.WriteFile("repos/a/shop/.deliverylint.yml", []byte("colour: red\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	_, err = run([]string{"-old", root, "-new", root, "-testdata=false", "-repos", "repos/a/shop"}, t.Output())
	if err == nil || !strings.Contains(err.Error(), "colour") {
		t.Errorf("got error %v, want one about the settings", err)
	}
}

func TestDiff(t *testing.T) {
	var counts lineCounts
	got := counts.diff([]string{"c", "a", "a"}, []string{"a", "b", "c", "d"})
	if want := []string{"- a", "+ b", "+ d"}; !slices.Equal(got, want) || counts != (lineCounts{same: 2, removed: 1, added: 2}) {
		t.Errorf("diff = %q with %+v, want %q", got, counts, want)
	}
}
