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

	"github.com/deliverylint/deliverylint/internal/front/edits"
)

// A Digest holds hashes of a graph and the current contents of its files.
type Digest struct {
	// Layout covers the toolchain, the platform, the import graph and the dependencies. It omits
	// which main package imports a basic one, since an added function may need that.
	Layout string
	// Sources covers the files of the main packages. Build tags count through the files they select.
	Sources string
}

// Digest returns the hashes of g.
func (g Graph) Digest() Digest {
	l, layout, sources := g.loader, sha256.New(), sha256.New()
	fmt.Fprintf(layout, "%q\n", l.env)
	goMods, basic := map[string]bool{}, map[string]bool{}
	for _, n := range l.nodes {
		p := n.meta
		fmt.Fprintf(layout, "package %q %q %v %v %q\n", p.ID, p.Name, n.main, n.target, p.Errors)
		for _, path := range slices.Sorted(maps.Keys(p.Imports)) {
			if n.main && edits.IsBasic(path) {
				basic[path] = true
			} else {
				fmt.Fprintln(layout, "import", path, p.Imports[path].ID)
			}
		}
		if m := p.Module; m != nil {
			fmt.Fprintln(layout, "module", m.Path, m.Version, m.GoVersion, m.Dir)
			if m.Main && !goMods[m.GoMod] {
				goMods[m.GoMod] = true
				l.hashFile(layout, m.GoMod)
			}
		}
		if n.main {
			l.hashSources(sources, n)
		} else {
			l.hashSources(layout, n)
		}
	}
	fmt.Fprintln(layout, basic) // all their declarations are loaded
	return Digest{string(layout.Sum(nil)), string(sources.Sum(nil))}
}

// hashSources writes a description of the files of n that changes when they do.
func (l *loader) hashSources(w io.Writer, n *node) {
	released := l.isReleased(n)
	for _, name := range n.sources {
		if !released {
			l.hashFile(w, name)
		} else if info, err := os.Stat(name); err == nil {
			fmt.Fprintln(w, name, info.Size())
		}
	}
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
	switch {
	case n.main || n.target:
		return false
	case n.std:
		return version.IsValid(l.env.GOVERSION) && !strings.Contains(l.env.GOVERSION, "devel")
	}
	return l.env.GOMODCACHE != "" && strings.HasPrefix(n.meta.Dir, l.env.GOMODCACHE+string(filepath.Separator))
}
