package catalog

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

//go:embed libraries/*.yaml
var libraries embed.FS

// shelf holds the files of the libraries. Of each the head is known from the
// start; the rest is read when it is asked for.
type shelf struct {
	volumes []*volume
	// packages are the listed packages of libraries with the files that list
	// them, modules are theirs.
	packages map[string][]*volume
	modules  map[string]bool
	// versions indexes both.
	versions *versionIndex
	// forks maps the import path of a fork to the listed package that it copies.
	forks map[string]string
	// sorted holds the results of [Catalog.EntriesOf], by listed package.
	sorted *memo.Map[string, []Entry]
}

// volume is the file of one library.
type volume struct {
	file     string
	packages []string
	data     []byte

	once sync.Once
	lib  *library
	got  *book
	err  error
}

func newShelf() *shelf {
	return &shelf{packages: map[string][]*volume{}, modules: map[string]bool{}, versions: new(versionIndex), sorted: new(memo.Map[string, []Entry])}
}

// openShelf finds libraries/*.yaml in a file system and reads their heads.
func openShelf(fsys fs.FS) (*shelf, error) {
	files, err := fs.Glob(fsys, "libraries/*.yaml")
	if err != nil {
		return nil, err
	}
	s := newShelf()
	for _, file := range files {
		data, err := fs.ReadFile(fsys, file)
		if err != nil {
			return nil, fmt.Errorf("reading a library: %w", err)
		}
		v := &volume{file: path.Base(file), data: data}
		modules, packages := readTitle(string(data))
		s.put(v, modules, packages)
	}
	return s, nil
}

func (s *shelf) put(v *volume, modules, packages []string) {
	s.volumes = append(s.volumes, v)
	v.packages = packages
	for _, p := range packages {
		s.packages[p] = append(s.packages[p], v)
		s.versions.add(p)
	}
	for _, m := range modules {
		s.modules[m] = true
		s.versions.add(m)
	}
}

// of returns the listed version of pkg that describes it, and the files that list it.
func (s *shelf) of(pkg string) (listed string, volumes []*volume) {
	listed = cmp.Or(s.forks[pkg], s.versions.closest(pkg))
	return listed, s.packages[listed]
}

// entries yields the entries that describe the functions of pkg.
func (s *shelf) entries(pkg string) iter.Seq[*Entry] {
	listed, volumes := s.of(pkg)
	return func(yield func(*Entry) bool) {
		for _, v := range volumes {
			v.book() // reads v.lib
			for i := range v.lib.functions {
				if e := &v.lib.functions[i]; e.Symbol.Package == listed && !yield(e) {
					return
				}
			}
		}
	}
}

func (s *shelf) has(importPath string) bool {
	if listed, volumes := s.of(importPath); len(volumes) > 0 || s.modules[listed] {
		return true
	}
	for i := strings.LastIndexByte(importPath, '/'); i > 0; i = strings.LastIndexByte(importPath[:i], '/') {
		if s.modules[s.versions.closest(importPath[:i])] {
			return true
		}
	}
	return false
}

// all is what the files say together, and what is wrong with them.
func (s *shelf) all() (*book, error) {
	b := newBook()
	var errs []error
	for _, v := range s.volumes {
		v.book()
		errs = append(errs, v.err, b.add(v.lib), v.checkTitle())
	}
	return b, errors.Join(errs...)
}

// book reads the file, of which only what is right counts. The tests hold that
// nothing is wrong in the program's own.
func (v *volume) book() *book {
	v.once.Do(func() {
		v.got = newBook()
		v.lib, v.err = readLibrary(v.file, v.data)
		_ = v.got.add(v.lib) // all repeats and reports it
	})
	return v.got
}
