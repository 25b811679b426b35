package load

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// A Tree describes the local inputs of a load. Unlike a [Graph], it does not need go list.
type Tree struct {
	// Digest is a hash of the toolchain, its settings and the files.
	Digest [sha256.Size]byte

	env    goEnv
	files  map[string]bool
	onDisk map[string][sha256.Size]byte // the hashes of the files that are not in the overlay
}

// ReadTree reads the Go and module files at or below the roots, as they are under overlay.
// It leaves out nested modules.
func ReadTree(ctx context.Context, cfg Config, roots []string, overlay textfile.Overlay) (Tree, error) {
	env, err := readGoEnv(ctx, cfg)
	if err != nil {
		return Tree{}, err
	}
	t := Tree{env: env, files: map[string]bool{}, onDisk: map[string][sha256.Size]byte{}}
	for _, root := range roots {
		skips := func(dir string) bool { return dir != root && isOutsideModule(dir, overlay) }
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil: // Covers notices if the go command can read more
			case d.IsDir() && skips(path):
				return fs.SkipDir
			case !d.IsDir() && cfg.reads(d.Name()) && !overlay.Hides(path):
				t.files[path] = true
			}
			return nil
		})
		for path := range overlay {
			dir := filepath.Dir(path)
			for len(dir) > len(root) && !skips(dir) {
				dir = filepath.Dir(dir)
			}
			if dir == root && cfg.reads(filepath.Base(path)) && !overlay.Hides(path) {
				t.files[path] = true
			}
		}
	}
	h := sha256.New()
	fmt.Fprintf(h, "%q\n", env)
	for _, path := range slices.Sorted(maps.Keys(t.files)) {
		data, ok := overlay[path]
		if !ok {
			if data, err = os.ReadFile(path); err != nil {
				return Tree{}, err
			}
		}
		sum := sha256.Sum256(data)
		if !ok {
			t.onDisk[path] = sum
		}
		fmt.Fprintf(h, "%q %x\n", path, sum)
	}
	h.Sum(t.Digest[:0])
	return t, nil
}

// isOutsideModule reports whether dir is no part of the module above it, or unlikely to hold its code.
func isOutsideModule(dir string, overlay textfile.Overlay) bool {
	name := filepath.Base(dir)
	return strings.HasPrefix(name, ".") || name == "testdata" || name == "node_modules" || overlay.IsFile(filepath.Join(dir, "go.mod"))
}

// reads reports whether a load depends on the files with this base name.
func (cfg Config) reads(name string) bool {
	if strings.HasSuffix(name, "_test.go") {
		return cfg.Tests
	}
	return filepath.Ext(name) == ".go" || slices.Contains([]string{"go.mod", "go.sum", "go.work", "go.work.sum", "modules.txt"}, name)
}

// Covers reports whether t determines g: g is the listing of the files of t, and has read the same contents.
func (t Tree) Covers(g Graph) bool {
	l, files := g.loader, goFiles{}
	if l.cfg.Tests || t.env != l.env { // agrees does not look at tests
		return false
	}
	for name := range t.files {
		files.add(name)
	}
	var listed []*packages.Package
	for _, n := range l.nodes {
		switch {
		case len(n.meta.Errors) > 0: // a download may end it, or a file was unreadable
			return false
		case n.linked: // t does not say where a link leads
			return false
		case n.copies != nil && !slices.Equal(n.sources, l.built(files[n.meta.Dir])): // the originals of a vendored package
			return false
		}
		listed = append(listed, n.meta)
	}
	if !l.agrees(listed, slices.Concat(l.cfg.patterns(), l.cfg.modulePatterns()), files) {
		return false
	}
	for name, sum := range t.onDisk {
		if first, isRead := l.cfg.journal.firstSum(name); isRead && first != sum {
			return false
		}
	}
	return true
}
