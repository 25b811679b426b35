package scaffold

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// This file protects a wired outbox: a generated package that wraps the module's broker clients.
// Nothing generates one any more, and only its own relay can send its rows.

// LeavingWired names the instructions for replacing a wired outbox.
const LeavingWired = `"Leaving a wired outbox" in deliverylint's CHANGELOG.md`

// IsWired reports whether t holds a wired outbox.
func (t Target) IsWired() bool { return isWired(t.Dir) }

// isWired reports whether dir holds a wired outbox. It looks for a function that every
// such package declares, since its owner may have removed the comments that mark it.
func isWired(dir string) bool {
	entries, _ := os.ReadDir(dir) // none if the package is new
	declares := func(text string) bool {
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
			return isSource(e.Name()) && strings.Contains(readText(filepath.Join(dir, e.Name())), text)
		})
	}
	return declares("\nfunc recorderOf(") && declares("insertMessage")
}

// checkReplaceable returns an error if t holds a wired outbox, or the package dbtx that one needs.
func (t Target) checkReplaceable() error {
	switch {
	case t.IsWired():
		return fmt.Errorf("%s holds a wired outbox, which not even -force replaces, since only its relay can send its waiting rows: keep it, or see %s", t.Dir, LeavingWired)
	case strings.Contains(readText(filepath.Join(t.Dir, "dbtx.go")), "\ntype Unit struct"):
		return fmt.Errorf("%s holds the generated package dbtx: name another folder with -dir", t.Dir)
	}
	return nil
}

// wiredTables returns the directory of each wired outbox in the module of t, by its table.
func (t Target) wiredTables() map[string]string {
	dirs := map[string]string{}
	for _, dir := range generatedDirs(t.Root, "outbox") {
		if other := (Target{Dir: filepath.Join(t.Root, dir)}); other.IsWired() {
			dirs[other.Table("outbox")] = other.Dir
		}
	}
	return dirs
}
