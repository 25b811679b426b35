package load

import (
	"bytes"
	"go/build"
	"go/version"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/goflags"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file checks a listing against the files of a key. The go command reads them at a moment of
// its own, and has an index that misses an edit which keeps the size and the time of a file.
// If the two disagree for another reason, such as a build tag that only the go command knows,
// that costs only time.

// goFiles holds the absolute names of Go files other than tests, by directory.
type goFiles map[string][]string

func (files goFiles) add(name string) {
	if relpath.IsGoFile(name) && !strings.HasSuffix(name, "_test.go") {
		files[filepath.Dir(name)] = append(files[filepath.Dir(name)], name)
	}
}

// agrees reports whether the patterns give the listed packages for these files. It leaves out the releases.
func (l *loader) agrees(listed []*packages.Package, patterns []string, files goFiles) bool {
	isListed := map[string]bool{}
	for _, p := range listed {
		if l.isInRelease(p) {
			continue
		}
		dir := p.Dir
		if len(p.GoFiles) > 0 { // p.Dir may have been pointed at the originals of a vendored package
			dir = filepath.Dir(p.GoFiles[0])
		}
		if isListed[dir] = true; !l.isMadeOf(p, l.built(files[dir])) {
			return false
		}
	}
	for dir, names := range files {
		isMatched := func(pattern string) bool { return l.reaches(pattern, dir) }
		if !isListed[dir] && slices.ContainsFunc(patterns, isMatched) && len(l.built(names)) > 0 {
			return false
		}
	}
	return true
}

// isMadeOf reports whether p has exactly the given sorted files, with their package name and imports.
func (l *loader) isMadeOf(p *packages.Package, names []string) bool {
	imports := map[string]bool{}
	for _, name := range names {
		h := l.headerOf(name)
		if h.pkg != p.Name {
			return false
		}
		for _, path := range h.imports {
			imports[path] = true
		}
	}
	delete(imports, "C")
	sameKeys := maps.EqualFunc(imports, p.Imports, func(bool, *packages.Package) bool { return true })
	return sameKeys && slices.Equal(names, slices.Sorted(slices.Values(p.GoFiles)))
}

// built returns those of some Go files that the build includes, sorted.
func (l *loader) built(names []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool {
		if !l.builds(name, func() []byte { return l.headerOf(name).text }) {
			return true
		}
		return l.env.CGO_ENABLED != "1" && slices.Contains(l.headerOf(name).imports, "C")
	})
}

// builds reports whether the build constraints of a file are met. It asks for the text unless the name decides.
func (l *loader) builds(name string, text func() []byte) bool {
	ctx := l.buildContext
	ctx.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(text())), nil }
	ok, err := ctx.MatchFile(filepath.Split(name))
	return ok || err != nil // parsing reports the error
}

// buildContext returns the settings by which the go command selects files. The given tags replace those of GOFLAGS.
func (env goEnv) buildContext(tags string) build.Context {
	ctx := build.Default
	ctx.GOOS, ctx.GOARCH, ctx.CgoEnabled = env.GOOS, env.GOARCH, env.CGO_ENABLED == "1"
	if tags == "" {
		tags = goflags.Value(env.GOFLAGS, "tags")
	}
	ctx.BuildTags = strings.Fields(strings.ReplaceAll(tags, ",", " "))
	if minor, err := strconv.Atoi(strings.TrimPrefix(version.Lang(env.GOVERSION), "go1.")); err == nil {
		ctx.ReleaseTags = nil
		for i := range minor {
			ctx.ReleaseTags = append(ctx.ReleaseTags, "go1."+strconv.Itoa(i+1))
		}
	}
	return ctx
}

// reaches reports whether a pattern such as ./... matches the package in dir, if there is one.
func (l *loader) reaches(pattern, dir string) bool {
	start, isTree := strings.CutSuffix(pattern, "/...")
	if !isTree || !isLocal(start) {
		return false
	}
	start = relpath.Resolve(l.cfg.Dir, start)
	if !relpath.Within(start, dir) {
		return false
	}
	below := filepath.ToSlash(strings.TrimPrefix(dir, start))
	if hasSkippedElement(below) || strings.Contains(below+"/", "/vendor/") {
		return false
	}
	root := textfile.ModuleRoot(start)
	return textfile.ModuleRoot(dir) == root && !l.isIgnored(root, dir)
}

// isIgnored reports whether an ignore directive of the module in root covers dir.
func (l *loader) isIgnored(root, dir string) bool {
	data, _ := l.contents(filepath.Join(root, "go.mod")) // the journal has the error
	file, err := modfile.ParseLax("go.mod", data, nil)
	below := filepath.ToSlash(strings.TrimPrefix(dir, root)) + "/"
	return err == nil && slices.ContainsFunc(file.Ignore, func(ignore *modfile.Ignore) bool {
		path, isRooted := strings.CutPrefix(ignore.Path, "./")
		at := strings.Index(below, "/"+strings.Trim(path, "/")+"/")
		return at == 0 || at > 0 && !isRooted
	})
}
