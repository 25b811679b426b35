package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// newWorkspace writes a workspace, and returns its directory. The module shop needs the workspace.
// The modules tests and alone are not a part of it, and tests has a workspace of its own.
func newWorkspace(t *testing.T) string {
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.work":        "go 1.22\nuse (\n./shop\n./words\n)\n",
		"words/go.mod":   "module example.test/words\ngo 1.22\n",
		"words/words.go": "package words\nconst Name = `shop`\n",
		"shop/go.mod":    "module example.test/shop\ngo 1.22\n",
		"shop/main.go":   "package main\nimport \"example.test/words\"\nfunc main() { print(words.Name) }\n",
		"alone/go.mod":   "module example.test/alone\ngo 1.22\n",
		"alone/main.go":  "package main\nfunc main() { print(`alone`) }\n",
		"tests/go.mod":   "module tests\ngo 1.22\n",
		"tests/go.work":  "go 1.22\nuse .\n",
	} {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestBuildInWorkspace(t *testing.T) {
	root := newWorkspace(t)
	for _, c := range []struct{ gowork, program string }{
		{"off", "shop"}, {"", "shop"}, {filepath.Join(root, "tests", "go.work"), "shop"}, {"", "alone"}, {"off", "alone"},
	} {
		t.Setenv("GOWORK", c.gowork)
		var b Builder
		defer b.Close()
		binary, err := b.Build(Source{Path: filepath.Join(root, c.program)})
		if err != nil {
			t.Errorf("%+v: %v", c, err)
		} else if out, err := exec.Command(binary.Path).CombinedOutput(); string(out) != c.program {
			t.Errorf("%+v: the program prints %q, %v", c, out, err)
		}
	}
}

// GOWORK=off comes first only if the test had a choice.
func TestWorkspacesFor(t *testing.T) {
	root := newWorkspace(t)
	t.Setenv("GOWORK", "off")
	file := filepath.Join(root, "go.work")
	for test, want := range map[string][]string{"tests": {file, "off"}, "shop": {"off", file}} {
		if got := workspacesFor(filepath.Join(root, "shop"), filepath.Join(root, test)); !slices.Equal(got, want) {
			t.Errorf("for a test in %s: got %q, want %q", test, got, want)
		}
	}
}
