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

// checkNotWired returns an error if t holds a wired outbox.
func (t Target) checkNotWired() error {
	if !t.IsWired() {
		return nil
	}
	return fmt.Errorf("%s holds a wired outbox, which not even -force replaces, since only its relay can send its waiting rows: keep it, or see %s", t.Dir, LeavingWired)
}
