package deliverylint_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// moduleWithInbox writes a module with the declarations in src and a generated inbox.
func moduleWithInbox(t *testing.T, src string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range map[string]string{
		"go.mod":            "module example.com/m\n\ngo 1.24\n",
		".deliverylint.yml": "messages: {example.com/m.Event: {id: ID}}\n",
		"m.go":              "package m\n\nimport (\n\t\"context\"\n\t\"database/sql\"\n)\n\ntype Shop struct{ db *sql.DB }\n\ntype Event struct{ ID, Account string }\n" + src,
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	plan, err := scaffold.NewPlan(scaffold.Options{Spec: scaffold.Spec{Kind: "inbox", DB: "postgres", Driver: "sql"}, Dir: filepath.Join(dir, "inbox")})
	must(t, err)
	must(t, scaffold.Write(plan.Files, false))
	return dir
}

// wideHandler returns a handler with one call for each element of sizes. Each call reaches that many
// functions, which no other call shares, and then writes.
func wideHandler(name string, sizes []int) string {
	var decls, body strings.Builder
	for i, size := range sizes {
		var steps strings.Builder
		for j := range size - 1 {
			fmt.Fprintf(&decls, "\nfunc step%s%d_%d() {}\n", name, i, j)
			fmt.Fprintf(&steps, "\tstep%s%d_%d()\n", name, i, j)
		}
		fmt.Fprintf(&decls, `
func (s *Shop) add%s%d(ctx context.Context, id string) error {
%s	_, err := s.db.ExecContext(ctx, "UPDATE totals%[2]d SET n = n + 1 WHERE id = $1", id)
	return err
}
`, name, i, &steps)
		fmt.Fprintf(&body, "\tif err := s.add%s%d(ctx, e.Account); err != nil {\n\t\treturn err\n\t}\n", name, i)
	}
	return fmt.Sprintf(`
//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1
func (s *Shop) %s(ctx context.Context, e Event) error {
%s	return nil
}
%s`, name, &body, &decls)
}

// TestRegionCalleesAreBounded checks that the fix is declined if one call of its region reaches too
// many functions, whatever all calls reach together.
func TestRegionCalleesAreBounded(t *testing.T) {
	most := limit.RegionCallees.Max()
	tests := []struct {
		handler  string
		sizes    []int
		declined bool
	}{
		{"AtLimit", []int{most}, false},
		{"AboveLimit", []int{most + 1}, true},
		{"AboveLimitTogether", []int{most, 2}, false},
	}
	var src strings.Builder
	for _, test := range tests {
		src.WriteString(wideHandler(test.handler, test.sizes))
	}
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{
		Dir: moduleWithInbox(t, src.String()), Enable: []string{"missinginbox"}, Env: []string{"GOWORK=off"},
	})
	must(t, err)
	findings := map[string]deliverylint.Finding{}
	for _, f := range report.Findings {
		findings[f.Function] = f
	}
	for _, test := range tests {
		switch f, ok := findings["(*Shop).add"+test.handler+"0"]; {
		case !ok:
			t.Errorf("%s has no finding", test.handler)
		case !test.declined && len(f.Fixes) == 0:
			t.Errorf("%s has no automatic fix: %v", test.handler, f.NoFix)
		case test.declined && (f.NoFix == nil || !strings.Contains(f.NoFix.Reason, "too large to check")):
			t.Errorf("%s has %d fixes and the reason %v, want it declined as too large", test.handler, len(f.Fixes), f.NoFix)
		}
	}
}
