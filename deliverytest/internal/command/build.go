// Package command builds and runs the program of an end-to-end test. The program is compiled so
// that it can connect only to servers that the test provides, and it is started in such a way that
// it cannot outlive the test.
package command

import (
	"bytes"
	"cmp"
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
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// A Source says which program to build, and how.
type Source struct {
	// Path is the absolute path of the directory of a main package, or of a prebuilt binary.
	Path string
	// Flags holds extra flags for "go build", such as "-tags=integration".
	Flags []string
	// MayBeOpen allows a program whose connections cannot be limited to the test's servers: a
	// prebuilt binary, or a program with C code.
	MayBeOpen bool
	// workspace is the value of GOWORK for the go command. [Builder.Build] chooses it.
	workspace string
}

// A Binary is an executable file of the program under test.
type Binary struct {
	// Path is the path of the executable file.
	Path string
	// Root is the root directory of the module from which the binary was built. It is empty for a
	// prebuilt binary.
	Root string
	// IsSandboxed is true if the binary was compiled with the hooks of package sandbox, which let
	// it connect only to servers that the test provides.
	IsSandboxed bool
}

// A Builder builds programs into a temporary directory, and builds each [Source] only once. The
// zero value is ready to use, and a Builder is safe for concurrent use.
type Builder struct {
	// mu guards the fields below, and is held during a build.
	mu sync.Mutex
	// dir is the temporary directory that holds the binaries. It is nil before the first build.
	dir *scratch.Dir
	// built caches the binaries. Each key is a Source, formatted as a string.
	built map[string]Binary
}

// A listedPackage is one package in the output of "go list -json".
type listedPackage struct {
	// Package holds the fields that package sandbox needs, such as the directory and the files.
	sandbox.Package
	// Name is the name in the package clause, such as "main".
	Name string
	// Root is the Go root directory, if the package belongs to the standard library.
	Root string
	// EmbedFiles holds the names of the files that the package embeds.
	EmbedFiles []string
	// Module describes the module that contains the package.
	Module struct {
		// Dir is the module's root directory.
		Dir string
		// GoMod is the path of the module's go.mod file.
		GoMod string
		// Main is true for the main module, and for each module of a workspace.
		Main bool
		// Replace is not nil if a replace directive applies to the module.
		Replace *struct{}
	}
}

// setOpenHint is the advice in the error for a program whose connections the sandbox cannot
// isolate.
const setOpenHint = "To run the program anyway, set Open in the Program"

// Build compiles the main package of s with network isolation, or returns the result of an earlier
// call for the same s. If s names a prebuilt binary and s.MayBeOpen is true, Build returns that
// binary.
func (b *Builder) Build(s Source) (Binary, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	key := fmt.Sprintf("%#v", s)
	if binary, ok := b.built[key]; ok {
		return binary, nil
	}
	touchModules(s.Path)
	// Looking at the path makes the cache of go test depend on it.
	os.Stat(AsInput(s.Path))
	isOverlay := func(flag string) bool { return strings.HasPrefix(strings.TrimLeft(flag, "-"), "overlay") }
	switch info, err := os.Stat(s.Path); {
	case err != nil:
		return Binary{}, err
	case !info.IsDir() && filepath.Ext(s.Path) == ".go":
		return Binary{}, fmt.Errorf("%s is a source file. Pass the directory of its main package", s.Path)
	case slices.ContainsFunc(s.Flags, isOverlay):
		return Binary{}, errors.New("BuildFlags cannot have -overlay, because network isolation needs its own overlay")
	case !info.IsDir() && !s.MayBeOpen:
		return Binary{}, fmt.Errorf("%s is a binary, so it can connect to any host in its configuration. "+
			"Pass the directory of its main package, with any BuildFlags. %s", s.Path, setOpenHint)
	case !info.IsDir():
		return Binary{Path: s.Path}, nil
	}
	s, packages, err := listInWorkspace(s)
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

// listInWorkspace calls [list] with each workspace of [workspacesFor] until it succeeds, and also
// returns s with that workspace. If none works, the error is that of the first.
func listInWorkspace(s Source) (Source, []listedPackage, error) {
	var first error
	for _, workspace := range workspacesFor(s.Path, testModule) {
		s.workspace = workspace
		packages, err := list(s)
		if err == nil {
			return s, packages, nil
		}
		first = cmp.Or(first, err)
	}
	return s, nil, first
}

// list runs "go list" and returns the main package of s with all of its dependencies. The main
// package comes last. It is an error if a package has C code that may connect to hosts, unless
// s.MayBeOpen is true.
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
		return nil, fmt.Errorf("%s uses %s, whose C code can connect to any host that it is given. "+
			"%s. The program's Go code stays isolated", s.Path, packages[i].ImportPath, setOpenHint)
	}
	return packages, nil
}

// compile builds the main package of s with network isolation, and writes the executable to the
// path binary. It puts its temporary files into the same directory. The slice packages holds the
// program's packages.
func compile(s Source, packages []listedPackage, binary string) (err error) {
	dir := filepath.Dir(binary)
	tool := "go"
	// A build that is killed leaves its temporary files, so keep them where they will be removed.
	env := []string{"GOTMPDIR=" + dir}
	// The go command allows no overlay for files in the module cache, where it keeps the toolchains
	// that it downloads. So use such a toolchain through a link outside the cache.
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
	err = buildInTurn(binary, func(verb string, flags ...string) error {
		cmd := goCommand(tool, s, verb, append(flags, "-overlay", overlay)...)
		cmd.Env = append(cmd.Env, env...)
		_, err := run(cmd)
		return err
	})
	if err != nil && (strings.Contains(err.Error(), "# net\n") || strings.Contains(err.Error(), "# crypto/x509\n")) {
		return fmt.Errorf("%s.\n%w", sandbox.Unsupported, err)
	}
	return err
}

// buildInTurn writes the executable to the path binary. runGo runs a go command for the program.
//
// Builds that use the same build cache take turns, even in different test binaries. If they ran together,
// each would compile the packages that the cache lacks, which at first are all that import net. A build
// that has had to wait only compiles during its turn, so that the waiting builds link in parallel.
func buildInTurn(binary string, runGo func(verb string, flags ...string) error) error {
	const patience = 5 * time.Minute
	endTurn, hasWaited := scratch.TakeTurn(buildCache(), patience)
	defer endTurn()
	if hasWaited {
		_ = runGo("list", "-export") // go build reports the same errors
		endTurn()
	}
	return runGo("build", "-o", binary)
}

// buildCache returns the directory of Go's build cache, or "" if it is unknown.
func buildCache() string {
	cmd := exec.Command("go", "env", "GOCACHE")
	cmd.Env = append(cmd.Environ(), "GOTOOLCHAIN=local") // all toolchains use the same cache
	dir, _ := run(cmd)
	return strings.TrimSpace(string(dir))
}

// collectLess holds the variables with which the go command, the compiler and the linker spend less time
// on garbage collection. The limit applies to each of these processes.
var collectLess = []string{"GOGC=800", "GOMEMLIMIT=2GiB"}

// goCommand returns a command that runs "go verb" for the package of s, where tool is the go
// executable. The given flags come after s.Flags, and so override them.
func goCommand(tool string, s Source, verb string, flags ...string) *exec.Cmd {
	cmd := exec.Command(tool, slices.Concat([]string{verb, "-buildvcs=false"}, s.Flags, flags, []string{"."})...)
	cmd.Dir = s.Path
	// If a name is repeated, package exec uses the last value. So the user's own settings win.
	cmd.Env = slices.Concat(collectLess, cmd.Environ(), []string{"GOWORK=" + s.workspace})
	return cmd
}

// run runs a go command and returns its standard output. An error includes its standard error.
func run(cmd *exec.Cmd) ([]byte, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s in %s: %w\n%s", cmd.Args[1], cmd.Dir, err, strings.TrimSpace(stderr.String()))
	}
	return out, nil
}

// linkDirectory creates link as a second path to the directory dir. On Windows it creates a
// junction, because a symbolic link needs a privilege there.
func linkDirectory(dir, link string) error {
	if runtime.GOOS != "windows" {
		return os.Symlink(dir, link)
	}
	if out, err := exec.Command("cmd", "/c", "mklink", "/J", link, dir).CombinedOutput(); err != nil {
		return fmt.Errorf("mklink: %w\n%s", err, out)
	}
	return nil
}

// Close removes the binaries that b has built, and any temporary directories that killed tests have
// left behind.
func (b *Builder) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	scratch.Sweep(os.TempDir())
	if b.dir == nil {
		return nil
	}
	return b.dir.Remove()
}
