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

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// A Tree describes the local inputs of a load. Unlike a [Graph], it does not need go list.
type Tree struct {
	// Digest is a hash of the toolchain, its settings and the files.
	Digest [sha256.Size]byte
	files  map[string]bool
}

// ReadTree reads the Go and module files at or below the roots, as they are under overlay.
// It leaves out nested modules.
func ReadTree(ctx context.Context, cfg Config, roots []string, overlay textfile.Overlay) (Tree, error) {
	env, err := readGoEnv(ctx, cfg)
	if err != nil {
		return Tree{}, err
	}
	t := Tree{files: map[string]bool{}}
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
		fmt.Fprintf(h, "%q %x\n", path, sha256.Sum256(data))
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
	return filepath.Ext(name) == ".go" || slices.Contains([]string{"go.mod", "go.work", "modules.txt"}, name)
}

// Covers reports whether t determines g: it has every file that is not part of a release,
// and no package is missing that a download could supply.
func (t Tree) Covers(g Graph) bool {
	for _, n := range g.loader.nodes {
		if len(n.meta.Errors) > 0 && len(n.sources) == 0 && !n.main {
			return false
		}
		if n.linked { // t does not say where a link leads
			return false
		}
		if !g.loader.isReleased(n) && slices.ContainsFunc(n.sources, func(name string) bool { return !t.files[name] }) {
			return false
		}
	}
	return true
}
