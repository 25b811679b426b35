package load

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/cache"
)

// A summary is the cached form of a dependency whose bodies are not needed. It
// is source text, so a cached and an uncached run type-check the same syntax.
type summary struct {
	Files [][]byte // the declarations in each of the package's sources
}

// parseDependency parses the declarations of n, and its bodies if Config.Bodies
// asks for them.
func (l *loader) parseDependency(n *node) {
	key := l.summaryKey(n)
	if s := cache.Get[summary](l.cfg.Cache, key); s != nil {
		for i, src := range s.Files {
			n.addDeclarations(n.sources[i], src)
		}
		return
	}
	var s summary
	add := func(name string, src []byte) {
		s.Files = append(s.Files, declarations(src))
		n.addDeclarations(name, s.Files[len(s.Files)-1])
	}
	if l.mayHaveBodies(n) {
		l.parseCandidate(n, add)
	} else {
		l.readSources(n, add)
	}
	failed := len(n.errors) > 0 || slices.ContainsFunc(n.files, func(f *file) bool { return len(f.errors) > 0 })
	if !n.bodies && !failed && l.cfg.journal.isConsistent() {
		cache.Put(l.cfg.Cache, key, &s)
	}
}

// addDeclarations parses a file of a summary.
func (n *node) addDeclarations(name string, src []byte) {
	n.addFile(name, src, 0)
	n.files[len(n.files)-1].src = src
}

// parseCandidate parses n with its bodies if Config.Bodies asks for them. Otherwise, it passes each
// file to addDeclarations.
func (l *loader) parseCandidate(n *node, addDeclarations func(name string, src []byte)) {
	var names []string
	var sources [][]byte
	l.readSources(n, func(name string, src []byte) {
		names, sources = append(names, name), append(sources, slices.Clone(src))
	})
	if l.cfg.Bodies(n.meta.PkgPath, n.metaImports(), sources) {
		for i, src := range sources {
			n.addFile(names[i], src, 0)
		}
		if n.bodies = !n.importsC(); n.bodies {
			return
		}
		n.files = nil
	}
	for i, src := range sources {
		addDeclarations(names[i], src)
	}
}

func (l *loader) summaryKey(n *node) string {
	if l.cfg.Cache == nil {
		return ""
	}
	var key strings.Builder
	fmt.Fprintln(&key, l.env.GOVERSION, n.meta.PkgPath, len(n.sources))
	if l.mayHaveBodies(n) {
		fmt.Fprintf(&key, "bodies %q\n", l.cfg.BodiesKey)
	}
	l.hashSources(&key, n)
	return key.String()
}
