package proof_test

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// walletTests has each example of "deliverylint help test", with the finding that points to it and the failure that shows that bug.
var walletTests = map[string]struct{ test, finding, failure string }{
	"outbox":          {"TestPayments", "publishoutsidetx/dual-write", `crashes before publish payments.*the topic payments never gets`},
	"job":             {"TestClose", "publishoutsidetx/dual-write", `crashes before .*river_job lacks`},
	"relay":           {"TestRelay", "outboxrelay/mark-before-confirm", `crashes before publish.*the topic wallets.opened never gets`},
	"confirmation":    {"TestRemind", "publishunconfirmed/no-acks", `no_confirmation.*the topic reminders never gets`},
	"acknowledgement": {"TestCards", "earlyack/on-failure", `INSERT cards fails.*cards lacks`},
	"duplicate":       {"TestCredit", "missinginbox/no-dedupe", `comes twice, wallets.cents where [^:]*: got 700, want 600`},
	"order":           {"TestLimit", "assignstate/unguarded", `wallets.daily_limit where id = "ann": got 100`},
}

// TestPlansPointToTests checks that the plan for each bug of the wallets starts with its example, and that the repairs have no finding.
func TestPlansPointToTests(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	copyRequirements(t, dir, "wallets")
	pointers := func(flags ...string) (list []string) {
		var report struct {
			Findings []struct {
				Rule string
				Plan struct{ Steps []struct{ Code string } }
			}
		}
		if err := json.Unmarshal([]byte(output(t, dir, tool(t), append(flags, "-f", "json", "./...")...)), &report); err != nil {
			t.Fatal(err)
		}
		for _, f := range report.Findings {
			list = append(list, f.Rule+": "+f.Plan.Steps[0].Code)
		}
		return slices.Compact(slices.Sorted(slices.Values(list)))
	}
	var want []string
	for name, example := range walletTests {
		want = append(want, example.finding+": deliverylint help test "+name)
	}
	if slices.Sort(want); !slices.Equal(pointers("-tags", "wrong"), want) {
		t.Errorf("got %q, want %q", pointers("-tags", "wrong"), want)
	}
	if got := pointers(); got != nil {
		t.Errorf("the repairs are reported: %q", got)
	}
}

// TestPrintedTests does what a plan says with each test that the command prints: it records the test on
// the wrong code and sees it fail, and then sees it pass on the right code, with that record.
func TestPrintedTests(t *testing.T) {
	newLab(t)
	dir := t.TempDir()
	copyRequirements(t, dir, "wallets")
	dir = filepath.Join(dir, "wallets")
	var listed []string
	for _, m := range regexp.MustCompile(`(?m)^  deliverylint help test (\w+)`).FindAllStringSubmatch(output(t, dir, tool(t), "help", "test"), -1) {
		listed = append(listed, m[1])
		if err := os.WriteFile(filepath.Join(dir, m[1]+"_test.go"), []byte(output(t, dir, tool(t), "help", "test", m[1])), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if slices.Sort(listed); !slices.Equal(listed, slices.Sorted(maps.Keys(walletTests))) {
		t.Fatalf("the help lists %q", listed)
	}

	// The tag goes into GOFLAGS, since the library builds the programs.
	wrong, right := "GOFLAGS="+strings.TrimSpace(os.Getenv("GOFLAGS")+" -tags=wrong"), "GOFLAGS="+os.Getenv("GOFLAGS")
	run := func(program string, env []string, args ...string) (string, error) {
		cmd := exec.Command(program, args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	for binary, flags := range map[string]string{"wrong.test": wrong, "right.test": right} {
		if out, err := run("go", []string{flags}, "test", "-vet=off", "-c", "-o", binary); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	for name, example := range walletTests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			only := "-test.run=^" + example.test + "$"
			out, err := run("./wrong.test", []string{wrong, "DELIVERYTEST_RECORD=1"}, only)
			if err == nil || !regexp.MustCompile("(?s)"+example.failure).MatchString(out) {
				t.Errorf("on the wrong code, want a failure with %q, got %v:\n%s", example.failure, err, out)
			}
			if out, err := run("./right.test", []string{right, "DELIVERYTEST_RECORD="}, only); err != nil || strings.Contains(out, "no tests to run") {
				t.Errorf("on the right code: %v\n%s", err, out)
			}
		})
	}
}
