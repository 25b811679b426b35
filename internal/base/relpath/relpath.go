// Package relpath compares and matches file names, and formats them for reports.
//
// Inside the program, a file has the name that the go command gives it: absolute, and with the
// system's separators. Names get forward slashes only where they are printed or stored.
package relpath

import (
	"path/filepath"
	"strings"
)

// Paths turns absolute file names into printed ones.
type Paths struct {
	// Dir is the working directory, which printed names are relative to.
	Dir string
	// Root is the folder that holds the code under analysis (the module's or
	// workspace's root). Files outside it, such as those of dependencies, keep
	// their absolute names.
	Root string
}

// Show is the printed name of a file: relative to the working directory, with
// forward slashes.
func (p Paths) Show(name string) string {
	if !filepath.IsAbs(name) {
		return filepath.ToSlash(name)
	}
	if !Within(p.Dir, name) && !Within(p.Root, name) {
		return filepath.ToSlash(name)
	}
	rel, err := filepath.Rel(p.Dir, name)
	if err != nil {
		return filepath.ToSlash(name)
	}
	return filepath.ToSlash(rel)
}

// Resolve returns the file that name denotes in the directory dir. An absolute name ignores dir.
// The result is clean, and has the system's separators.
func Resolve(dir, name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(dir, name)
}

// Compare orders file names in the same way on every system. A slash sorts before digits
// and capitals, but a backslash after them.
func Compare(a, b string) int {
	if a == b {
		return 0
	}
	return strings.Compare(filepath.ToSlash(a), filepath.ToSlash(b))
}

// Within reports whether name is dir or lies below it; both are absolute.
func Within(dir, name string) bool {
	if dir == "" {
		return false
	}
	rel, err := filepath.Rel(dir, name)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

// IsGoFile reports whether name is that of a Go source file.
func IsGoFile(name string) bool { return filepath.Ext(name) == ".go" }
