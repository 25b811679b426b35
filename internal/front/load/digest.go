package load

import (
	"crypto/sha256"
	"fmt"
	"go/version"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// Digest returns a hash of the toolchain, the platform, the import graph and the current contents
// of its files. Build tags count through the files they select.
func (g Graph) Digest() string {
	l, h := g.loader, sha256.New()
	fmt.Fprintf(h, "%q\n", l.env)
	goMods := map[string]bool{}
	for _, n := range l.nodes {
		p := n.meta
		fmt.Fprintf(h, "package %q %q %v %v %v %q\n", p.ID, p.Name, n.main, n.target, n.shared, p.Errors)
		for _, path := range slices.Sorted(maps.Keys(p.Imports)) {
			fmt.Fprintln(h, "import", path, p.Imports[path].ID)
		}
		if m := p.Module; m != nil {
			fmt.Fprintln(h, "module", m.Path, m.Version, m.GoVersion, m.Dir)
			if m.Main && !goMods[m.GoMod] {
				goMods[m.GoMod] = true
				l.hashFile(h, m.GoMod)
			}
		}
		l.hashSources(h, n)
	}
	return string(h.Sum(nil))
}

// hashSources writes a description of the files of n that changes when they do.
func (l *loader) hashSources(w io.Writer, n *node) {
	if l.isReleased(n) {
		for i, size := range n.releasedSizes() {
			fmt.Fprintln(w, n.sources[i], size)
		}
		return
	}
	for _, name := range slices.Concat(n.sources, n.copies) {
		l.hashFile(w, name)
	}
}

// releasedSizes is [sizeOnDisk] for each source of a released package. Several keys need the sizes,
// there are thousands of such files, and they do not change during a run.
func (n *node) releasedSizes() []int {
	n.sizesOnce.Do(func() { n.sizes = slicex.Map(n.sources, sizeOnDisk) })
	return n.sizes
}

// sizeOnDisk returns the size of a file, or -1 if it is missing.
func sizeOnDisk(name string) int {
	info, err := os.Stat(name)
	if err != nil {
		return -1
	}
	return int(info.Size())
}

func (l *loader) hashFile(w io.Writer, name string) {
	data, err := l.contents(name)
	fmt.Fprintf(w, "%q %x %v\n", name, sha256.Sum256(data), err)
}

func (l *loader) contents(name string) ([]byte, error) {
	if data, ok := l.cfg.Overlay[name]; ok {
		return data, nil
	}
	return os.ReadFile(name)
}

// isReleased reports whether n is a dependency whose version determines its
// contents: part of a Go release or of the read-only module cache.
func (l *loader) isReleased(n *node) bool {
	return !n.main && !n.target && l.isInRelease(n.meta)
}

func (l *loader) isInRelease(p *packages.Package) bool {
	switch {
	case p.Module == nil && l.inGoroot(p.Dir):
		return l.env.isRelease()
	case p.Module != nil && p.Module.Main:
		return false
	}
	return l.env.GOMODCACHE != "" && strings.HasPrefix(p.Dir, l.env.GOMODCACHE+string(filepath.Separator))
}

// isRelease reports whether the version of Go identifies its standard library.
func (env goEnv) isRelease() bool {
	return version.IsValid(env.GOVERSION) && !strings.Contains(env.GOVERSION, "devel")
}
