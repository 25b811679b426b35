package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// cachedTest is the source of a test that uses the prebuilt binary named by the variable BINARY.
const cachedTest = `package tests

import (
	"os"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
)

func Test(t *testing.T) {
	if _, err := new(command.Builder).Build(command.Source{Path: os.Getenv("BINARY"), MayBeOpen: true}); err != nil {
		t.Fatal(err)
	}
}
`

// TestCache checks that go test does not reuse a cached pass after a change to a prebuilt program
// in another module, or to a file that the program may read.
func TestCache(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs go test")
	}
	dir, library := t.TempDir(), moduleOf(".")
	write := func(name, text string) {
		path := filepath.Join(dir, name)
		os.MkdirAll(filepath.Dir(path), 0o777)
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	const module = "github.com/deliverylint/deliverylint/deliverytest"
	sums, _ := os.ReadFile(filepath.Join(library, "go.sum"))
	write("tests/go.mod", fmt.Sprintf("module %[1]s/tests\ngo 1.22\nrequire %[1]s v0.0.0\nreplace %[1]s => %[2]q\n", module, library))
	write("tests/go.sum", string(sums))
	write("tests/a_test.go", cachedTest)
	write("service/go.mod", "module service\n")
	inputs := []string{"tests/db/seed.sql", "service/db/migrations/1.sql", "service/bin/server"}
	for _, name := range inputs {
		write(name, "old")
	}
	isCached := func() bool {
		cmd := exec.Command("go", "test", "-vet=off", ".")
		cmd.Dir = filepath.Join(dir, "tests")
		cmd.Env = append(cmd.Environ(), "GOWORK=off", "BINARY="+filepath.Join(dir, "service/bin/server"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return strings.Contains(string(out), "(cached)")
	}
	isCached()
	if !isCached() {
		t.Fatal("the result is not cached, although nothing has changed")
	}
	for _, name := range inputs {
		write(name, "newer")
		if isCached() {
			t.Errorf("the result is cached after %s has changed", name)
		}
	}
}
