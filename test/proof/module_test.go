package proof_test

import (
	"os"
	"path/filepath"
	"testing"
)

const proofModule = "github.com/deliverylint/deliverylint/test/proof"

// ownModules holds the directories of the modules of this repository that go.mod requires.
var ownModules = []string{"", "/deliverytest", "/deliverytest/kafkatest", "/deliverytest/mysqltest", "/deliverytest/natstest", "/deliverytest/rabbitmqtest"}

// copyRequirements makes dir a module like this one, with the given packages of it.
func copyRequirements(t *testing.T, dir string, packages ...string) {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	succeed(t, ".", "cp", "go.mod", "go.sum", dir)
	edit := []string{"mod", "edit"}
	for _, module := range ownModules {
		edit = append(edit, "-replace=github.com/deliverylint/deliverylint"+module+"="+root+module)
	}
	succeed(t, dir, "go", edit...)
	for _, pkg := range packages {
		if err := os.CopyFS(filepath.Join(dir, pkg), os.DirFS(pkg)); err != nil {
			t.Fatal(err)
		}
	}
}

// copyServices returns a copy of the module without its tests.
func copyServices(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	copyRequirements(t, dir, "services")
	succeed(t, ".", "cp", ".deliverylint.yml", dir)
	return dir
}

// copyAsModule returns a module whose root has the files of the directory source. It also has the given packages.
func copyAsModule(t *testing.T, source string, packages ...string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(source)); err != nil {
		t.Fatal(err)
	}
	copyRequirements(t, dir, packages...)
	return dir
}
