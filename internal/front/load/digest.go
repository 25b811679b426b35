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
	released := l.isReleased(n)
	for _, name := range slices.Concat(n.sources, n.copies) {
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
