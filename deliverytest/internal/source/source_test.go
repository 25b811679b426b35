package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLocate(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":    "module m",
		"a.go":      "package m\n\nconst a = `-- name: A\nUPDATE a\n\tSET n = 1`\nconst b = \"SELECT b\"",
		"c/c.go":    "package c\nconst c = \"DELETE FROM c \" +\n\"WHERE n = 1\"",
		"a_test.go": "package m\nconst d = \"UPDATE a SET n = 1\"",
		"b.go":      "package m\nconst c = \"SELECT b\"",
	} {
		if err := os.MkdirAll(filepath.Join(dir, "c"), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	x := NewIndex(filepath.Join(dir, "cmd"))
	func() { x.AddCall("cache SET") }()
	if a, b, call := x.Locate("UPDATE a SET n = 1"), x.Locate("SELECT b"), x.Locate("cache SET"); a != "a.go:3" || b != "" || !strings.HasPrefix(call, "source_test.go:") {
		t.Errorf("got %q, %q and %q", a, b, call)
	}
	if got := x.Locate("DELETE FROM c WHERE n = 1"); got != "c/c.go:2" {
		t.Errorf("got %q for a statement in two literals in a subdirectory", got)
	}
}

func TestIsInCode(t *testing.T) {
	// The words are built here, so that the test binary does not contain them.
	present, absent := strings.Repeat("qz", 4)+"_v2", strings.Repeat("qz", 5)
	binary := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(binary, []byte("\x00/x"+present+"\xffqzqz\x00qzqzqz"), 0o666); err != nil {
		t.Fatal(err)
	}
	x := NewIndex(".")
	x.AddProgram(binary, "")
	if !x.IsInCode("statement") || x.IsInCode(absent) {
		t.Error("a word of the test binary is not found, or a word that no binary has is found")
	}
	if !x.IsInCode(present) {
		t.Error("a word of the program is not found")
	}
}

func TestFileContainsTextAcrossChunks(t *testing.T) {
	name := filepath.Join(t.TempDir(), "binary")
	for _, before := range []int{0, chunkSize - 3, chunkSize, 2*chunkSize - 1} {
		if err := os.WriteFile(name, append(make([]byte, before), "orders"...), 0o600); err != nil {
			t.Fatal(err)
		}
		if !fileContains(name, "orders") || fileContains(name, "borders") {
			t.Errorf("wrong result for a word after %d bytes", before)
		}
	}
}
