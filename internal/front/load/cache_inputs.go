package load

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"go/version"
	"hash"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file computes the cache key of a listing, by reading what the go command would read:
//
//  1. go.work, and the go.mod and go.sum of each module that is taken from a directory.
//  2. The directories that the patterns match.
//  3. The directories in which such a module could have a package that those import, and so on.
//     Following the imports finds the packages behind links and in testdata, which no pattern matches.
//
// Of a Go file, only the name and the text up to its last import count. Files that embed directives
// name do not: the go command looks for them only if it is asked to list them.
//
// All other packages must belong to a release, which the module files and the version of Go identify.
// [listInputs.determine] checks that, and that the listing agrees with the files, before it is stored.

// listInputs describes the inputs of one run of go list.
type listInputs struct {
	key string

	loader   *loader
	overlay  textfile.Overlay
	overlaid map[string][]string // the base names in the overlay, by directory
	hash     hash.Hash
	modules  []localModule
	goFiles  goFiles
	queue    []string        // the directories to describe
	dirs     map[string]bool // those that have been in the queue
	parents  map[string]bool // the directories that were searched for a go.mod file
}

// A localModule is a main module, or one that a directory replaces.
type localModule struct{ path, dir string }

// readListInputs returns the inputs for the patterns, or nil if their listing is not to be cached.
func (l *loader) readListInputs(patterns []string) *listInputs {
	if l.cfg.Cache == nil || l.env.GOMOD == "" { // modules are off
		return nil
	}
	in := &listInputs{
		loader: l, overlay: l.cfg.Overlay, overlaid: map[string][]string{},
		hash: sha256.New(), goFiles: goFiles{}, dirs: map[string]bool{}, parents: map[string]bool{},
	}
	for name := range l.cfg.Overlay {
		in.overlaid[filepath.Dir(name)] = append(in.overlaid[filepath.Dir(name)], filepath.Base(name))
	}
	// The module files come first: the keys of results need them in the journal before any listing.
	// After an error, the go command says what is wrong, if anything.
	if in.readModules() != nil || !l.mayCacheListing(patterns) || in.read(patterns) != nil {
		return nil
	}
	in.key = string(in.hash.Sum(nil))
	return in
}

// mayCacheListing reports whether [listInputs] describes all that a listing of the patterns depends on.
func (l *loader) mayCacheListing(patterns []string) bool {
	namesDirectories := func(pattern string) bool {
		return isLocal(pattern) && !strings.HasSuffix(pattern, ".go") && !strings.Contains(pattern, "=")
	}
	switch {
	case l.cfg.Tests: // the go command parses whole test files, to write their main package
		return false
	case l.cfg.modFile != "": // it is a temporary file
		return false
	case !l.env.isRelease(), version.Compare(l.env.GOVERSION, "go1.22") < 0: // an older one may look for embedded files
		return false
	case !filepath.IsAbs(l.cfg.Dir): // the key would not say where it ran
		return false
	}
	for name := range l.cfg.Overlay {
		if relpath.Within(l.env.GOROOT, name) || relpath.Within(l.env.GOMODCACHE, name) { // it edits a release
			return false
		}
	}
	return !slices.ContainsFunc(patterns, func(pattern string) bool { return !namesDirectories(pattern) })
}

func (in *listInputs) read(patterns []string) error {
	cfg := in.loader.cfg
	fmt.Fprintf(in.hash, "%q %q %q %q\n", in.loader.env, cfg.Dir, patterns, cfg.buildFlags())
	for _, pattern := range patterns {
		if err := in.addPattern(pattern); err != nil {
			return err
		}
	}
	for i := 0; i < len(in.queue); i++ { // the queue grows
		if err := in.readDir(in.queue[i]); err != nil {
			return err
		}
	}
	return nil
}

// readModules finds the local modules. Only the workspace and the main modules can replace others.
func (in *listInputs) readModules() error {
	env := in.loader.env
	if !env.isWorkspace() {
		return errors.Join(in.refuseVendor(filepath.Dir(env.GOMOD)), in.readMainModule(filepath.Dir(env.GOMOD)))
	}
	root := filepath.Dir(env.GOWORK)
	data, err := in.readModuleFile(env.GOWORK)
	_, errSums := in.readModuleFile(env.GOWORK + ".sum")
	work, errParse := modfile.ParseWork(env.GOWORK, data, nil)
	if err := errors.Join(err, errSums, errParse); err != nil {
		return err
	}
	for _, use := range work.Use {
		if err := in.readMainModule(relpath.Resolve(root, use.Path)); err != nil {
			return err
		}
	}
	return errors.Join(in.readReplacements(root, work.Replace), in.refuseVendor(root))
}

// refuseVendor fails if the go command may take dependencies from a vendor directory in root.
// They can be edited, and to read them all would take as long as to list them.
func (in *listInputs) refuseVendor(root string) error {
	vendor := filepath.Join(root, "vendor")
	if _, err := os.Lstat(vendor); !errors.Is(err, fs.ErrNotExist) {
		_, err := in.readModuleFile(filepath.Join(vendor, "modules.txt"))
		return errors.Join(errVendored, err)
	}
	for dir := range in.overlaid {
		if relpath.Within(vendor, dir) {
			return errVendored
		}
	}
	return nil
}

var errVendored = errors.New("the dependencies may be vendored")

func (in *listInputs) readMainModule(dir string) error {
	data, err := in.readModuleFile(filepath.Join(dir, "go.mod"))
	_, errSums := in.readModuleFile(filepath.Join(dir, "go.sum"))
	file, errParse := modfile.Parse("go.mod", data, nil)
	if err := errors.Join(err, errSums, errParse); err != nil {
		return err
	}
	if file.Module == nil {
		return errors.New("there is no main module")
	}
	in.modules = append(in.modules, localModule{file.Module.Mod.Path, dir})
	return in.readReplacements(dir, file.Replace)
}

// readReplacements adds the modules that the directives of a file in dir take from directories.
func (in *listInputs) readReplacements(dir string, directives []*modfile.Replace) error {
	for _, r := range directives {
		m := localModule{r.Old.Path, relpath.Resolve(dir, r.New.Path)}
		if r.New.Version != "" || slices.Contains(in.modules, m) {
			continue
		}
		in.modules = append(in.modules, m)
		if _, err := in.readModuleFile(filepath.Join(m.dir, "go.mod")); err != nil {
			return err
		}
	}
	return nil
}

// readModuleFile describes a file that need not exist, and returns its text under the overlay.
// The text on disk counts too, since the go command does not always heed the overlay for these files.
func (in *listInputs) readModuleFile(name string) ([]byte, error) {
	journal := in.loader.cfg.journal
	journal.watch(filepath.Dir(name)) // the file may be moved away and back
	onDisk, err := journal.read(name)
	if err != nil && !isMissing(err) {
		return nil, err
	}
	data, isOverlaid := in.overlay[name]
	if !isOverlaid {
		data = onDisk
	}
	fmt.Fprintf(in.hash, "module file %q %v %x %x\n", name, err == nil, sha256.Sum256(onDisk), sha256.Sum256(data))
	return data, nil
}

// addPattern queues the directories that a pattern may match.
func (in *listInputs) addPattern(pattern string) error {
	start, _, isTree := strings.Cut(pattern, "...")
	if isTree {
		start, _ = filepath.Split(start) // ./a... also matches ./ab
	}
	root := relpath.Resolve(in.loader.cfg.Dir, start)
	target, _ := filepath.EvalSymlinks(root) // the go command may find the module of root through it
	fmt.Fprintf(in.hash, "pattern %q %q\n", root, target)
	if in.add(root); !isTree {
		return nil
	}
	dirs, err := in.goDirsBelow(root)
	if err != nil {
		return err
	}
	for dir, names := range in.overlaid { // it may exist only there
		if relpath.Within(root, dir) && slices.ContainsFunc(names, relpath.IsGoFile) {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		fmt.Fprintf(in.hash, "matches %q\n", dir)
		in.add(dir)
	}
	return nil
}

// goDirsBelow returns the directories with Go files that "..." reaches from dir. Like the go command,
// it follows no link. It may return some that an ignore directive excludes.
func (in *listInputs) goDirsBelow(dir string) (dirs []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return relpath.IsGoFile(e.Name()) }) {
		dirs = append(dirs, dir)
	}
	for _, e := range entries {
		sub := filepath.Join(dir, e.Name())
		if !e.IsDir() || hasSkippedElement(e.Name()) || repo.IsModule(sub) {
			continue
		}
		below, err := in.goDirsBelow(sub)
		if err != nil {
			return nil, err
		}
		dirs = append(dirs, below...)
	}
	return dirs, nil
}

func (in *listInputs) add(dir string) {
	if !in.dirs[dir] {
		in.dirs[dir], in.queue = true, append(in.queue, dir)
	}
}

// placesOf returns the directories in which a local module would have a package. The go command
// looks in all of them, since an import that two modules provide is an error.
func (in *listInputs) placesOf(importPath string) (dirs []string) {
	for _, m := range in.modules {
		if repo.Contains(m.path, importPath) {
			dirs = append(dirs, filepath.Join(m.dir, filepath.FromSlash(importPath[len(m.path):])))
		}
	}
	return dirs
}

// readDir describes the package in dir, which need not exist, and queues those that it imports.
func (in *listInputs) readDir(dir string) error {
	// A go.mod file on the way up moves the package into another module.
	for d := dir; !in.parents[d]; d = filepath.Dir(d) {
		in.parents[d] = true
		fmt.Fprintf(in.hash, "root %q %v %v\n", d, repo.IsModule(d), in.overlay.IsFile(filepath.Join(d, "go.mod")))
	}
	in.loader.cfg.journal.watch(dir)
	entries, err := os.ReadDir(dir)
	if err != nil && !isMissing(err) {
		return err
	}
	isFile := map[string]bool{}
	for _, e := range entries {
		isFile[e.Name()] = !e.IsDir()
	}
	for _, name := range in.overlaid[dir] {
		isFile[name] = true
	}
	for _, name := range slices.Sorted(maps.Keys(isFile)) {
		if isFile[name] && isSource(name) {
			if err := in.readSource(filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (in *listInputs) readSource(name string) error {
	if base := filepath.Base(name); base[0] == '.' || base[0] == '_' { // it is not opened, and may be an editor's lock
		fmt.Fprintf(in.hash, "skipped %q %v\n", name, in.overlay.IsFile(name))
		return nil
	}
	h := in.loader.headerOf(name)
	if h.err != nil {
		return h.err
	}
	in.goFiles.add(name)
	fmt.Fprintf(in.hash, "file %q %d\n%s", name, len(h.text), h.text)
	if !strings.HasSuffix(name, "_test.go") { // the imports of a test are not listed
		for _, path := range h.imports {
			for _, dir := range in.placesOf(path) {
				in.add(dir)
			}
		}
	}
	return nil
}

// determine reports whether the inputs leave only one result, and the listed roots are that result.
func (in *listInputs) determine(roots []*packages.Package, patterns []string) bool {
	isUnread := func(dir string) bool { return !in.dirs[dir] }
	listed := slices.Collect(packages.Postorder(roots))
	for _, p := range listed {
		switch {
		case len(p.Errors) > 0: // a download or the network may end it
			return false
		case isUnread(p.Dir) && !in.loader.isInRelease(p):
			return false
		case slices.ContainsFunc(in.placesOf(p.PkgPath), isUnread): // only a dependency imports it
			return false
		}
	}
	return in.loader.agrees(listed, patterns, in.goFiles)
}

// A header is the part of a source file that the go command reads. Of a Go file that is well-formed,
// that is the text up to its last import, and otherwise all of it.
type header struct {
	text    []byte
	pkg     string
	imports []string
	err     error // of reading the file
}

func (l *loader) headerOf(name string) header {
	return memo.Get(&l.headers, name, func(name string) (h header) {
		if h.text, h.err = l.contents(name); h.err != nil || !relpath.IsGoFile(name) {
			return h
		}
		f, err := parser.ParseFile(token.NewFileSet(), "", h.text, parser.ImportsOnly|parser.SkipObjectResolution)
		h.pkg = f.Name.Name
		for _, spec := range f.Imports {
			h.imports = append(h.imports, importPath(spec))
		}
		if err == nil && bytes.IndexByte(h.text, 0) < 0 {
			h.text = bytes.Clone(h.text[:f.End()-f.FileStart]) // the rest is not kept in memory
		}
		return h
	})
}

// isSource reports whether the go command takes a file with this name for a part of a package.
func isSource(name string) bool {
	switch filepath.Ext(name) {
	case ".go", ".c", ".cc", ".cpp", ".cxx", ".m", ".h", ".hh", ".hpp", ".hxx",
		".f", ".F", ".for", ".f90", ".s", ".S", ".sx", ".swig", ".swigcxx", ".syso":
		return true
	}
	return false
}

// isMissing reports whether err says that a path does not exist, or leads through a file.
func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}
