// Package command builds and runs the program under test, so that it cannot outlive the test.
package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// A Binary is a program that can be started.
type Binary struct {
	Path string
	// Root is the directory of the module that it was built from, if that is known.
	Root string
}

// A Builder builds each main package once. Its zero value is ready for use.
type Builder struct {
	mu    sync.Mutex
	dir   *scratch.Dir
	built map[string]Binary
}

// Build returns the binary for an absolute path, which names a file or the directory of a main package.
func (b *Builder) Build(path string) (Binary, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if binary, ok := b.built[path]; ok {
		return binary, nil
	}
	touchModules(path)
	os.Stat(asInput(path))
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return Binary{Path: path}, err
	}
	if b.dir == nil {
		if b.dir, err = scratch.New(os.TempDir(), "program"); err != nil {
			return Binary{}, err
		}
		b.built = map[string]Binary{}
	}
	described, err := goCommand(path, nil, "list", "-f", "{{.Name}} {{with .Module}}{{.Dir}}{{end}}", ".")
	if err != nil {
		return Binary{}, err
	}
	name, root, _ := strings.Cut(described, " ")
	if name != "main" {
		return Binary{}, fmt.Errorf("%s holds the package %s, and not a main package", path, name)
	}
	binary := Binary{filepath.Join(b.dir.Path, fmt.Sprintf("%d-%s", len(b.built), filepath.Base(path))), root}
	if runtime.GOOS == "windows" {
		binary.Path += ".exe"
	}
	work := []string{"GOTMPDIR=" + b.dir.Path} // a build that is killed leaves its files there
	if _, err := goCommand(path, work, "build", "-buildvcs=false", "-o", binary.Path, "."); err != nil {
		return Binary{}, err
	}
	b.built[path] = binary
	return binary, touchSources(path)
}

func goCommand(dir string, env []string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s in %s: %w\n%s", args[0], dir, err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// Close removes what b has built, and what killed tests have left.
func (b *Builder) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if scratch.Sweep(os.TempDir()); b.dir == nil {
		return nil
	}
	return b.dir.Remove()
}
