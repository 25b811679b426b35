package editors

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLintOnSave runs the command that the Go extension of VS Code builds from the documented
// settings, and reads its output as the extension does (goLint and runTool in version 0.58).
func TestLintOnSave(t *testing.T) {
	var settings struct {
		Tool       string            `json:"go.lintTool"`
		Alternates map[string]string `json:"go.alternateTools"`
		Flags      []string          `json:"go.lintFlags"`
		OnSave     string            `json:"go.lintOnSave"`
	}
	if err := json.Unmarshal([]byte(block(t, "json")), &settings); err != nil {
		t.Fatal(err)
	}
	// The extension adds flags of its own for golangci-lint, and ./... only for the workspace.
	if settings.Alternates[settings.Tool] != "deliverylint" || strings.HasPrefix(settings.Tool, "golangci-lint") || settings.OnSave != "workspace" {
		t.Fatalf("the settings %+v run another command", settings)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(shop(t))); err != nil {
		t.Fatal(err)
	}
	write(t, dir, "draft/draft.go", "package draft\n\nvar _ = unfinished\n")

	var stdout, stderr bytes.Buffer
	cmd := exec.Command(build(t), append(settings.Flags, "./...")...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &stdout, &stderr
	if err := cmd.Run(); err != nil && stderr.Len() > 0 {
		t.Fatalf("the extension discards the output after %v with this on standard error:\n%s", err, &stderr)
	}
	position := regexp.MustCompile(`^([^:]+):\d+:\d+: .`)
	var found []string
	for line := range strings.Lines(stdout.String()) {
		m := position.FindStringSubmatch(line)
		if m == nil {
			t.Fatalf("no position in %q", line)
		}
		if _, err := os.Stat(filepath.Join(dir, m[1])); err != nil {
			t.Error(err)
		}
		found = append(found, line)
	}
	check(t, found, 10) // the nine findings and the type error
}
