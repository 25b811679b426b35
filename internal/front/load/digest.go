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

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// Digest returns a hash of the toolchain, the platform, the import graph and the contents of its files,
// as they were first read. Build tags count through the files they select.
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
		fmt.Fprintln(w, l.moduleSum(n.meta.Module))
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
// and there are thousands of such files. The parser notices if one changes during a run.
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

// moduleSum is [goEnv.readModuleSum] for a module that was listed, which may be nil.
func (l *loader) moduleSum(m *packages.Module) string {
	if m == nil {
		return ""
	}
	sum := memo.Get(&l.moduleSums, m.Dir, l.env.readModuleSum)
	if sum == notUnpacked { // it is being removed
		l.cfg.journal.spoil()
	}
	return sum
}

const notUnpacked = "not unpacked"

// readModuleSum returns the checksum of the download that is unpacked in dir, since a version can be
// published again. It returns "" for a directory outside the module cache.
func (env goEnv) readModuleSum(dir string) string {
	below, isCached := strings.CutPrefix(dir, env.GOMODCACHE+string(filepath.Separator))
	path, version, hasVersion := strings.Cut(below, "@")
	if !isCached || !hasVersion {
		return ""
	}
	download := filepath.Join(env.GOMODCACHE, "cache", "download", path, "@v", version)
	sum, err := os.ReadFile(download + ".ziphash")
	if _, errMark := os.Stat(download + ".partial"); err != nil || errMark == nil { // the go command's own test
		return notUnpacked
	}
	return string(sum)
}

func (l *loader) hashFile(w io.Writer, name string) {
	sum, isRead := l.cfg.journal.firstSum(name)
	if text, isOverlaid := l.cfg.Overlay[name]; isOverlaid {
		sum = sha256.Sum256(text)
	} else if !isRead {
		_, _ = l.cfg.journal.read(name) // after an error, the sum is zero
		sum, _ = l.cfg.journal.firstSum(name)
	}
	fmt.Fprintf(w, "%q %x\n", name, sum)
}

func (l *loader) contents(name string) ([]byte, error) {
	if data, ok := l.cfg.Overlay[name]; ok {
		return data, nil
	}
	return l.cfg.journal.read(name)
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
