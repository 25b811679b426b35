package deliverylint_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func copyDir(t *testing.T, from string) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(from)))
	return dir
}

func TestSlowRunFromAnotherModule(t *testing.T) {
	root, err := os.Getwd()
	must(t, err)
	dir := copyDir(t, "testdata/client")
	// A requirement would give the linter a version, and -trimpath would then compile it again.
	t.Setenv("GOWORK", "")
	must(t, exec.Command("go", "-C", dir, "mod", "init", "example.com/client").Run())
	must(t, exec.Command("go", "-C", dir, "work", "init", ".", root).Run())
	run := exec.Command("go", "-C", dir, "run", ".", filepath.Join(root, "testdata/pay"))
	run.Stderr = t.Output() // the go command lists its downloads there
	out, err := run.Output()
	const want = "publishoutsidetx/dual-write true false\nbus.Put true true\nbus.Put true false\n[deliverylint earlyack] <nil>\n"
	if err != nil || string(out) != want {
		t.Errorf("%v\ngot:\n%swant:\n%s", err, out, want)
	}
}

func TestRunPatch(t *testing.T) {
	dir := copyDir(t, "examples/shop")
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, Fix: deliverylint.FixUnsafe})
	must(t, err)
	if len(report.Patch.Fixed) == 0 || len(report.Patch.After.Findings) >= len(report.Findings) {
		t.Fatalf("the patch fixes none of %d findings", len(report.Findings))
	}

	data, err := json.Marshal(report)
	must(t, err)
	var stored deliverylint.Report
	must(t, json.Unmarshal(data, &stored))
	if !reflect.DeepEqual(stored, report) {
		t.Error("the report changed in a round trip through JSON")
	}

	must(t, stored.Patch.Write()) // fails if Run has edited a file
	after, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir})
	must(t, err)
	if !reflect.DeepEqual(after.Findings, report.Patch.After.Findings) {
		t.Errorf("findings after Write:\n%v\npredicted:\n%v", after.Findings, report.Patch.After.Findings)
	}
	if stored.Patch.Write() == nil {
		t.Error("Write overwrote files that changed after the analysis")
	}
}

func TestRunPartialFailure(t *testing.T) {
	dir := copyDir(t, "testdata/pay")
	const broken = "package pay\nfunc list() []Missing { return nil }\nfunc IDs() []int { return list() }\n"
	must(t, os.WriteFile(filepath.Join(dir, "broken.go"), []byte(broken), 0o666))
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir})
	must(t, err)
	if len(report.Findings) != 1 || len(report.Errors) != 1 || !strings.HasSuffix(report.Errors[0].Error(), "broken.go:2:15: undefined: Missing") {
		t.Errorf("%d findings, errors %v; want one of each", len(report.Findings), report.Errors)
	}
}

func TestRunInvalidConfig(t *testing.T) {
	for want, cfg := range map[string]deliverylint.Config{
		"no directory":     {Dir: "testdata/none"},
		"no rule none":     {Enable: []string{"none"}},
		"no file none.yml": {Baseline: "none.yml"},
		"invalid FixMode":  {Fix: 9},
	} {
		if _, err := deliverylint.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error = %v, want %s", err, want)
		}
	}
}

func TestRunCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := deliverylint.Run(ctx, deliverylint.Config{Dir: "testdata/pay", Progress: func(string) { cancel() }})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("error = %v, want context.Canceled", err)
	}
}

func TestRunConcurrently(t *testing.T) {
	var wg sync.WaitGroup
	for rule, want := range map[string]int{"earlyack": 1, "publishoutsidetx": 0} {
		wg.Go(func() {
			report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: "testdata/pay", Disable: []string{rule}})
			if err != nil || len(report.Findings) != want {
				t.Errorf("without %s: %d findings, want %d; error: %v", rule, len(report.Findings), want, err)
			}
		})
	}
	wg.Wait()
}

func TestEachSiteKindHasAConstant(t *testing.T) {
	kinds := []deliverylint.SiteKind{
		deliverylint.SitePublish, deliverylint.SiteProducer, deliverylint.SiteAck, deliverylint.SiteWrite,
		deliverylint.SiteDuplicateCheck, deliverylint.SiteReceive, deliverylint.SiteCall, deliverylint.SiteRelay,
		deliverylint.SiteTable, deliverylint.SiteExternalCall, deliverylint.SiteRetry,
	}
	for i, kind := range kinds {
		if want := verdict.Kind(i).String(); string(kind) != want {
			t.Errorf("kind %d = %q, want %q", i, kind, want)
		}
	}
	defer func() { _ = recover() }() // String panics beyond the last kind
	t.Errorf("kind %q has no constant", verdict.Kind(len(kinds)).String())
}
