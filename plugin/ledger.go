package plugin

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/lockedfile"
	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A ledger decides when the stamp must change.
//
// golangci-lint caches the issues of all linters together, by the sources of a package
// and its imports and by the analyzers' names. A new stamp thus discards every linter's
// results. It is needed only if a package has the same sources as in an earlier run but
// other findings, as after an edit to an importer or a migration. To tell, the ledger
// records the findings for all sources that were seen under the current stamp.
//
// The zero ledger records nothing. Its stamp changes with any finding.
type ledger struct{ file string }

// A ledgerPage is the content of a ledger's file.
type ledgerPage struct {
	Stamp  string
	Shares map[digest]digest // of the findings, by that of the sources
}

// A digest is a short hash in hexadecimal.
type digest string

func digestOf(text string) digest {
	sum := sha256.Sum256([]byte(text))
	return digest(fmt.Sprintf("%x", sum[:12]))
}

// maxOldShares bounds the size of a ledger.
const maxOldShares = 20000

// findLedger returns the ledger of the module at root. It is kept in golangci-lint's cache,
// so that the two are restored and cleaned together.
func findLedger(root, userCache string, args []string) ledger {
	dir := cmp.Or(os.Getenv("GOLANGCI_LINT_CACHE"), filepath.Join(userCache, "golangci-lint"))
	switch {
	case !filepath.IsAbs(dir):
		return ledger{}
	case os.Getenv("GOLANGCI_LINT_CACHEPROG") != "": // other machines fill the cache too
		return ledger{}
	case slices.ContainsFunc(args, func(arg string) bool { return strings.HasSuffix(arg, ".go") }):
		return ledger{} // the key of a file argument omits the rest of its package
	}
	goMod, _ := os.ReadFile(filepath.Join(root, "go.mod")) // a workspace may have none
	name := digestOf(cmp.Or(modfile.ModulePath(goMod), root))
	return ledger{filepath.Join(dir, "deliverylint", string(name))}
}

// stamp records the shares of this run, and returns a stamp under which none of their
// sources had other findings.
func (l ledger) stamp(current map[digest]digest) string {
	var page ledgerPage
	record := func(data []byte) ([]byte, error) {
		if json.Unmarshal(data, &page) != nil || !page.admits(current) {
			page = ledgerPage{Stamp: rand.Text(), Shares: map[digest]digest{}}
		}
		maps.Copy(page.Shares, current)
		return json.Marshal(page)
	}
	if l.file != "" && os.MkdirAll(filepath.Dir(l.file), 0o777) == nil && lockedfile.Transform(l.file, record) == nil {
		return page.Stamp
	}
	var all []string
	for _, share := range current {
		if share != "" {
			all = append(all, string(share))
		}
	}
	slices.Sort(all)
	return string(digestOf(strings.Join(all, " ")))
}

// admits reports whether the shares can be added to p.
func (p ledgerPage) admits(current map[digest]digest) bool {
	for sources, share := range current {
		if old, ok := p.Shares[sources]; ok && old != share {
			return false
		}
	}
	return p.Stamp != "" && p.Shares != nil && len(p.Shares) <= len(current)+maxOldShares
}

// discard makes the next run choose a new stamp.
func (l ledger) discard() {
	if l.file != "" {
		_ = os.Remove(l.file) // another pass may have removed it
	}
}

// shareDigests maps the digest of each package's sources to that of its findings, which is
// "" if it has none. The sources are a subset of those in golangci-lint's key: whenever their
// digest changes, that key does too.
func shareDigests(m *shares.Module) map[digest]digest {
	filesIn, byPath := map[string][]string{}, map[string]runner.Source{}
	for _, file := range slices.Sorted(maps.Keys(m.Sources)) {
		filesIn[filepath.Dir(file)] = append(filesIn[filepath.Dir(file)], file)
	}
	for _, p := range m.Packages {
		byPath[p.Path] = p
	}
	sources := map[string]digest{}
	var sourcesOf func(path string) digest
	sourcesOf = func(path string) digest {
		p, ok := byPath[path]
		if known, done := sources[path]; done || !ok {
			return known
		}
		sources[path] = "" // in case of an import cycle
		var text strings.Builder
		fmt.Fprintln(&text, path)
		for _, file := range filesIn[p.Dir] {
			fmt.Fprintf(&text, "%q %x\n", filepath.Base(file), m.Sources[file])
		}
		for _, imported := range p.Imports {
			text.WriteString(string(sourcesOf(imported)))
		}
		sources[path] = digestOf(text.String())
		return sources[path]
	}
	digests := map[digest]digest{}
	for _, path := range slices.Sorted(maps.Keys(byPath)) {
		digests[sourcesOf(path)] = findingsDigest(m, byPath[path])
	}
	return digests
}

// findingsDigest covers all that golangci-lint stores of the findings in p.
func findingsDigest(m *shares.Module, p runner.Source) digest {
	var text strings.Builder
	for _, file := range p.Files {
		for _, f := range m.Findings[file] {
			fmt.Fprintf(&text, "%q %d %d %s %q %q\n", filepath.Base(file), f.Pos.Line, f.Pos.Column, f.Name(), f.Message, f.Suggestion)
			for _, fix := range f.Fixes {
				fmt.Fprintf(&text, "%q\n", fix.Message)
				for _, e := range fix.Edits {
					fmt.Fprintf(&text, "%d %d %q\n", e.Start, e.End, e.NewText)
				}
			}
		}
	}
	if text.Len() == 0 {
		return ""
	}
	return digestOf(p.Path + "\n" + text.String())
}
