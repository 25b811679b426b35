package plugin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint"
)

func TestBaseline(t *testing.T) {
	handler := func(name string) *fstest.MapFile {
		const source = "package m\n\nimport `database/sql`\n\n//deliverylint:handler\n" +
			"func %s(db *sql.DB, id string) error {\n_, err := db.Exec(`UPDATE %[1]s SET cents = cents + 1 WHERE id = $1`, id)\nreturn err\n}\n"
		return &fstest.MapFile{Data: fmt.Appendf(nil, source, name)}
	}
	root := t.TempDir()
	add := func(files fstest.MapFS) {
		if err := os.CopyFS(root, files); err != nil {
			t.Fatal(err)
		}
	}
	add(fstest.MapFS{".golangci.yml": {Data: []byte("version: '2'\n")}, "m/go.mod": {Data: []byte("module m\n")}, "m/old.go": handler("Wallets")})
	t.Chdir(filepath.Join(root, "m"))
	t.Setenv("GOLANGCI_LINT_CACHE", t.TempDir())
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{})
	if err != nil || len(report.Findings) != 1 {
		t.Fatalf("got %d findings and the error %v", len(report.Findings), err)
	}
	const entry = "- {rule: missinginbox/no-dedupe, package: m, function: %s, fingerprint: %q, state: todo}\n"
	known := fmt.Appendf(nil, "version: 1\nfindings:\n"+entry+entry, "Wallets", report.Findings[0].Fingerprint, "Gone", strings.Repeat("a", 32))
	add(fstest.MapFS{".deliverylint-baseline.yml": {Data: known}, "bad.yml": {Data: []byte("[")}, "m/new.go": handler("Accounts")})
	pkgs, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax}, ".")
	if err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct {
		conf   object
		files  []string
		stderr string
	}{
		{object{}, []string{"new.go", "old.go"}, "add baseline: .deliverylint-baseline.yml"},
		{object{"baseline": ".deliverylint-baseline.yml"}, []string{"new.go"}, "Gone has no missinginbox/no-dedupe any more"},
		{object{"baseline": ".deliverylint-baseline.yml"}, []string{"new.go"}, "run `deliverylint -tags pro baseline -prune"},
		{object{"baseline": ".deliverylint-baseline.yml", "rules": object{"earlyack": "off"}}, []string{"new.go"}, "To fix it, delete the entry"},
		{object{"paths": object{"disable": object{"missinginbox": []any{"new.go"}}}}, []string{"old.go"}, ""},
		{object{"topics": object{"hints": object{"delivery": "best-effort", "reason": "polled"}}}, []string{"new.go", "old.go"}, ""},
	} {
		p, err := New(test.conf)
		if err != nil {
			t.Fatal(err)
		}
		var stderr strings.Builder
		list, err := p.(plugin).analyzers([]string{"run", "--build-tags=pro"}, &stderr)
		if err != nil {
			t.Fatal(err)
		}
		graph, err := checker.Analyze(list, pkgs, nil)
		if err != nil {
			t.Fatal(err)
		}
		var files []string
		for _, act := range graph.Roots {
			for _, d := range act.Diagnostics {
				if test.conf["topics"] != nil {
					if strings.Contains(d.Message, "`deliverylint") {
						t.Errorf("a command is suggested that would lack the plugin's settings: %s", d.Message)
					}
				} else if !strings.Contains(d.Message, "`deliverylint -tags pro -") {
					t.Errorf("the command lacks the build tags: %s", d.Message)
				}
				files = append(files, filepath.Base(act.Package.Fset.Position(d.Pos).Filename))
			}
		}
		if !slices.Equal(files, test.files) || !strings.Contains(stderr.String(), test.stderr) {
			t.Errorf("%v: findings in %q, want %q; standard error: %s", test.conf, files, test.files, &stderr)
		}
	}
	_, err = New(object{"baseline": "missing.yml", "rules": object{"poisonretry": "on"}})
	if err == nil || !strings.Contains(err.Error(), "other settings to .deliverylint.yml") {
		t.Errorf("a missing baseline beside other settings: got the error %v", err)
	}
	for want, value := range map[string]any{"no file": "missing.yml", "bad.yml:1": "bad.yml", "want the name of a file": true} {
		if _, err := New(object{"baseline": value}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("baseline: %v: got the error %v, want %q", value, err, want)
		}
	}
}
