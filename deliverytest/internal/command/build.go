// Package command builds and runs the program under test, so that it cannot outlive the test.
package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// A Source says what to build.
type Source struct {
	// Path is absolute, and names a file or the directory of a main package.
	Path  string
	Flags []string
	// MayBeOpen allows code whose connections no hook sees.
	MayBeOpen bool
}

// A Binary is a program that can be started.
type Binary struct {
	Path string
	// Root is the directory of the module that it was built from, if that is known.
	Root string
	// IsSandboxed reports whether it has the hooks of package closed.
	IsSandboxed bool
}

// A Builder builds each source once. Its zero value is ready for use.
type Builder struct {
	mu    sync.Mutex
	dir   *scratch.Dir
	built map[string]Binary
}

// A listedPackage is a package in the output of go list.
type listedPackage struct {
	sandbox.Package
	Name       string
	Root       string
	EmbedFiles []string
	Module     struct {
		Dir     string
		GoMod   string
		Main    bool
		Replace *struct{}
	}
}

const setOpenHint = "To run it all the same, set Open in the Program"

// Build returns the binary for s.
func (b *Builder) Build(s Source) (Binary, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	key := fmt.Sprintf("%#v", s)
	if binary, ok := b.built[key]; ok {
		return binary, nil
	}
	touchModules(s.Path)
	os.Stat(AsInput(s.Path))
	isOverlay := func(flag string) bool { return strings.HasPrefix(strings.TrimLeft(flag, "-"), "overlay") }
	switch info, err := os.Stat(s.Path); {
	case err != nil:
		return Binary{}, err
	case !info.IsDir() && filepath.Ext(s.Path) == ".go":
		return Binary{}, fmt.Errorf("%s is a file of source code. Pass the directory of its main package", s.Path)
	case slices.ContainsFunc(s.Flags, isOverlay):
		return Binary{}, errors.New("BuildFlags cannot have -overlay, since the test closes the program with one of its own")
	case !info.IsDir() && !s.MayBeOpen:
		return Binary{}, fmt.Errorf("%s is a binary, so nothing keeps it from the hosts in its configuration. Pass the directory of its main package, with any BuildFlags. %s", s.Path, setOpenHint)
	case !info.IsDir():
		return Binary{Path: s.Path}, nil
	}
	packages, err := list(s)
	if err != nil {
		return Binary{}, err
	}
	if b.dir == nil {
		b.dir, err = scratch.New(os.TempDir(), "program")
		if err != nil {
			return Binary{}, err
		}
		b.built = map[string]Binary{}
	}
	dir, err := os.MkdirTemp(b.dir.Path, "")
	if err != nil {
		return Binary{}, err
	}
	binary := Binary{filepath.Join(dir, filepath.Base(s.Path)+".bin"), packages[len(packages)-1].Module.Dir, true}
	if runtime.GOOS == "windows" {
		binary.Path += ".exe"
	}
	if err := compile(s, packages, binary.Path); err != nil {
		return Binary{}, err
	}
	touchSources(packages)
	b.built[key] = binary
	return binary, nil
}

// list returns the packages of s, of which the last is its main package.
func list(s Source) (packages []listedPackage, err error) {
	const fields = "ImportPath,Name,Dir,Root,Standard,Module,GoFiles,CgoFiles,SwigFiles,EmbedFiles"
	out, err := run(goCommand("go", s, "list", "-deps", "-json="+fields))
	for d := json.NewDecoder(bytes.NewReader(out)); err == nil && d.More(); {
		packages = append(packages, listedPackage{})
		err = d.Decode(&packages[len(packages)-1])
	}
	if err != nil {
		return nil, err
	}
	if name := packages[len(packages)-1].Name; name != "main" {
		return nil, fmt.Errorf("%s holds the package %s, and not a main package", s.Path, name)
	}
	if i := slices.IndexFunc(packages, listedPackage.HasForeignCode); i >= 0 && !s.MayBeOpen {
		return nil, fmt.Errorf("%s uses %s, whose C code can reach any host that it is given. %s. Its Go code stays closed", s.Path, packages[i].ImportPath, setOpenHint)
	}
	return packages, nil
}

// compile builds s with the hooks. It may use the directory of the binary.
func compile(s Source, packages []listedPackage, binary string) (err error) {
	dir := filepath.Dir(binary)
	tool := "go"
	env := []string{"GOTMPDIR=" + dir} // a build that is killed leaves its files there
	// The go command allows no overlay for a toolchain that it has downloaded into the module cache. So that gets a second path.
	root := packages[slices.IndexFunc(packages, func(p listedPackage) bool { return p.Standard })].Root
	newRoot := root
	if strings.Contains(filepath.ToSlash(root), "/golang.org/toolchain@") {
		newRoot = filepath.Join(dir, "goroot")
		if err := linkDirectory(root, newRoot); err != nil {
			return err
		}
		tool = filepath.Join(newRoot, "bin", "go")
		env = append(env, "GOROOT="+newRoot, "GOTOOLCHAIN=local")
	}
	var standard []sandbox.Package
	for _, p := range packages {
		if p.Standard {
			p.Dir = newRoot + strings.TrimPrefix(p.Dir, root)
			standard = append(standard, p.Package)
		}
	}
	overlay, err := sandbox.Overlay(dir, standard)
	if err != nil {
		return err
	}
	cmd := goCommand(tool, s, "build", "-overlay", overlay, "-o", binary)
	cmd.Env = append(cmd.Environ(), env...)
	_, err = run(cmd)
	if err != nil && (strings.Contains(err.Error(), "# net\n") || strings.Contains(err.Error(), "# crypto/x509\n")) {
		return fmt.Errorf("%s.\n%w", sandbox.Unsupported, err)
	}
	return err
}

// goCommand returns one for the package of s. Its flags override those of s.
func goCommand(tool string, s Source, verb string, flags ...string) *exec.Cmd {
	cmd := exec.Command(tool, slices.Concat([]string{verb, "-buildvcs=false"}, s.Flags, flags, []string{"."})...)
	cmd.Dir = s.Path
	return cmd
}

func run(cmd *exec.Cmd) ([]byte, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s in %s: %w\n%s", cmd.Args[1], cmd.Dir, err, strings.TrimSpace(stderr.String()))
	}
	return out, nil
}

// linkDirectory gives a directory a second path. On Windows, only a junction needs no privilege.
func linkDirectory(dir, link string) error {
	if runtime.GOOS != "windows" {
		return os.Symlink(dir, link)
	}
	if out, err := exec.Command("cmd", "/c", "mklink", "/J", link, dir).CombinedOutput(); err != nil {
		return fmt.Errorf("mklink: %w\n%s", err, out)
	}
	return nil
}

// Close removes what b has built, and what killed tests have left.
func (b *Builder) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	scratch.Sweep(os.TempDir())
	if b.dir == nil {
		return nil
	}
	return b.dir.Remove()
}
