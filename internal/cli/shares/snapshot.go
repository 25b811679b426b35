package shares

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// A Snapshot maps the names of Go files to the hashes of their contents.
type Snapshot map[string][sha256.Size]byte

// TakeSnapshot hashes the Go files that ./... can match in root, whatever their build
// constraints. It leaves out tests and unreadable files.
func TakeSnapshot(root string) Snapshot {
	s := Snapshot{}
	root += string(filepath.Separator) // follow root if it is a symbolic link
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil, path == root:
		case d.IsDir() && (isHidden(d.Name()) || d.Name() == "testdata" || textfile.HoldsDependencies(path)):
			return fs.SkipDir
		case strings.HasSuffix(path, ".go") && !isTest(path) && !isHidden(d.Name()):
			if data, err := os.ReadFile(path); err == nil {
				s[path] = sha256.Sum256(data)
			}
		}
		return nil
	})
	return s
}

// isHidden reports whether the go command ignores a file or directory for its name.
func isHidden(name string) bool { return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") }

func isTest(file string) bool { return strings.HasSuffix(file, "_test.go") }
