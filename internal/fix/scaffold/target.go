package scaffold

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
)

// minGo is the language version that the written code needs.
const minGo = "go1.22"

// Target is where code is written to.
type Target struct {
	// Dir is the folder, which need not exist.
	Dir string
	// ImportPath and Package are what the folder is called in Go.
	ImportPath, Package string
	// Root is the folder of the module.
	Root string

	modFile *modfile.File
}

// Locate finds the module that dir lies in and names the package.
func Locate(dir string) (Target, error) {
	t := Target{Dir: dir, Package: filepath.Base(dir)}
	root, err := ModuleRoot(dir)
	if err != nil {
		return t, err
	}
	t.Root = root
	t.modFile, err = readModule(filepath.Join(root, "go.mod"))
	if err != nil {
		return t, err
	}
	rel, err := filepath.Rel(root, dir)
	if err != nil {
		return t, err
	}
	if rel == "." {
		return t, errors.New("scaffold writes a package of its own: name a folder with -dir")
	}
	t.ImportPath = t.modFile.Module.Mod.Path + "/" + filepath.ToSlash(rel)
	if !token.IsIdentifier(t.Package) || t.Package == "main" || t.Package == "_" {
		return t, fmt.Errorf("%q is no name for a package: name another folder with -dir", t.Package)
	}
	return t, t.checkNeighbours()
}

// copiesInternal matches an instruction of a Dockerfile that has the directory internal as a source.
var copiesInternal = regexp.MustCompile(`(?m)^(COPY|ADD)\s+(\S+ +)*?(\./)?internal/? +\S`)

// DefaultDir returns the directory for a package of the kind, relative to base. That is the directory of
// the package that an earlier run or a fix has generated, if there is one. With force, which asks to
// replace that package, it fails rather than leave another one out of date.
func DefaultDir(base, kind string, force bool) (string, error) {
	if kind == "inbox" && !force { // a module may want one for each driver, whereas two relays would share a table
		return newDir(base, kind), nil
	}
	existing := generatedDirs(base, kind)
	// While a module leaves a wired outbox, the one beside it is meant.
	if called := slices.DeleteFunc(slices.Clone(existing), func(dir string) bool { return isWired(filepath.Join(base, dir)) }); len(called) > 0 {
		existing = called
	}
	switch {
	case len(existing) == 1 && filepath.IsLocal(existing[0]):
		return existing[0], nil
	case len(existing) > 0 && force:
		return "", fmt.Errorf("scaffold: name the generated %s to replace with -dir: %s", kind, filepath.ToSlash(list(existing)))
	}
	return newDir(base, kind), nil
}

// generatedDirs returns the generated packages of the kind in the module of base, relative to base.
func generatedDirs(base, kind string) (dirs []string) {
	root, err := ModuleRoot(base)
	if err != nil {
		return nil // Locate reports it
	}
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		dir := filepath.Join(root, name)
		switch {
		case err != nil, name == ".", !d.IsDir():
		case isExcludedDir(dir):
			return fs.SkipDir
		case isOwnPackage(dir, kind):
			rel, _ := filepath.Rel(base, dir) // both are absolute
			dirs = append(dirs, rel)
		}
		return nil
	})
	return dirs
}

// isOwnPackage reports whether dir holds a generated package of the kind. It asks for more than
// generatedSource does, since a package that is found by a search may be replaced without being named.
func isOwnPackage(dir, kind string) bool {
	return generatedInsert[kind] != nil && generatedInsert[kind].MatchString(generatedSource(dir, kind))
}

// generatedInsert matches the statement with which any generated package stores a row.
var generatedInsert = map[string]*regexp.Regexp{
	"outbox": regexp.MustCompile(`const insertMessage = .\s*INSERT INTO \S+ \(id, [^)]*aggregatetype, aggregateid`),
	"inbox":  regexp.MustCompile(`const insertRecord = .\s*INSERT [^(]*\(consumer, message_id`),
}

// newDir returns the directory for a new package. It is in internal if an image is built from named
// directories, which would not include a new one.
func newDir(base, kind string) string {
	if isScaffolded(filepath.Join(base, kind)) || readText(filepath.Join(base, "dbtx", "dbtx.go")) != "" {
		return kind
	}
	if slices.ContainsFunc(dockerfiles(base), copiesInternal.MatchString) {
		return filepath.Join("internal", kind)
	}
	return kind
}

// dockerfiles returns the text of each Dockerfile in base, and up to two levels below it.
func dockerfiles(base string) (texts []string) {
	for _, pattern := range []string{"*Dockerfile*", "*/*Dockerfile*", "*/*/*Dockerfile*"} {
		names, _ := fs.Glob(os.DirFS(base), pattern) // the patterns are well formed
		for _, name := range names {
			texts = append(texts, readText(filepath.Join(base, name)))
		}
	}
	return texts
}

var (
	// copiesAll matches an instruction of a Dockerfile that has the whole context as a source.
	copiesAll = regexp.MustCompile(`(?m)^(COPY|ADD)\s+(--\S+\s+)*\./?\s`)
	compiles  = regexp.MustCompile(`\bgo (build|install)\b`)
)

// CopiesFoldersByName reports whether a Dockerfile near base compiles Go code without copying all of it.
func CopiesFoldersByName(base string) bool {
	return slices.ContainsFunc(dockerfiles(base), func(text string) bool { return compiles.MatchString(text) && !copiesAll.MatchString(text) })
}

// ModuleRoot is the folder at or above dir that has a go.mod.
func ModuleRoot(dir string) (string, error) {
	for at := dir; ; at = filepath.Dir(at) {
		if info, err := os.Stat(filepath.Join(at, "go.mod")); err == nil && info.Mode().IsRegular() {
			return at, nil
		}
		if readText(filepath.Join(at, "go.work")) != "" {
			return "", fmt.Errorf("%s lies in a workspace, but in none of its modules: choose one with -C", dir)
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s lies in no module: there is no go.mod in it or above (name a module with -C, or make one with go mod init)", dir)
		}
	}
}

func readModule(name string) (*modfile.File, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := modfile.ParseLax(name, data, nil)
	if err != nil {
		return nil, err
	}
	if file.Module == nil {
		return nil, fmt.Errorf("%s names no module", name)
	}
	if file.Go == nil {
		return nil, fmt.Errorf("%s has no go line", name)
	}
	return file, nil
}

// checkNeighbours refuses a folder that has another package in it.
func (t Target) checkNeighbours() error {
	entries, err := os.ReadDir(t.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.IsDir() || filepath.Ext(e.Name()) != ".go" || strings.HasPrefix(e.Name(), ".") || strings.HasPrefix(e.Name(), "_") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(t.Dir, e.Name()), nil, parser.PackageClauseOnly)
		if err != nil {
			return err
		}
		name := file.Name.Name
		if strings.HasSuffix(e.Name(), "_test.go") {
			name = strings.TrimSuffix(name, "_test")
		}
		if name != t.Package {
			return fmt.Errorf("%s has package %s in it: name another folder with -dir", t.Dir, name)
		}
	}
	return nil
}

// These match the declarations in which an outbox names the rows that are its own.
var (
	generatedOwner  = regexp.MustCompile(`(?m)^var Owner = ("(?:[^"\\]|\\.)*")`)
	generatedRoutes = regexp.MustCompile(`(?m)^const moduleRoutes = ("[^"]*")`)
)

// owner returns the owner of the rows of an outbox in t.
func (t Target) owner() string { return t.kept(generatedOwner, t.ImportPath) }

// routes returns [Spec.Routes] for an outbox in t.
func (t Target) routes() string {
	return t.kept(generatedRoutes, "outbox-call:"+strings.ReplaceAll(t.modFile.Module.Mod.Path, ".", "/")+"/")
}

// kept returns the string that an existing package has in the given declaration, or else initial.
// A package keeps such a name also after it has moved, or its waiting rows would lose their relay.
func (t Target) kept(declaration *regexp.Regexp, initial string) string {
	if declared := declaration.FindStringSubmatch(readText(filepath.Join(t.Dir, "outbox.go"))); declared != nil {
		if name, err := strconv.Unquote(declared[1]); err == nil {
			return name
		}
	}
	return initial
}
