package temporary

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// Find returns the absolute path of a program with one of the given names, or "" if there is none.
//
// It looks in the directories of PATH, and then in the directories that match the glob patterns in
// installed, such as "/usr/lib/postgresql/*/bin". Among the matches of a pattern it prefers the
// last in lexical order, which is usually the newest version. Find does not follow a symbolic link,
// because a program such as redis-server acts on the name by which it is called.
func Find(installed []string, names ...string) string {
	dirs := filepath.SplitList(os.Getenv("PATH"))
	for _, pattern := range installed {
		matches, _ := filepath.Glob(pattern) // a malformed pattern matches nothing
		slices.Reverse(matches)
		dirs = append(dirs, matches...)
	}
	for _, dir := range dirs {
		for _, name := range names {
			if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil && filepath.IsAbs(dir) {
				return path
			}
		}
	}
	return ""
}
