package heuristic

import (
	"path/filepath"
	"strings"
)

// IsTestSupport: testing.go, testutil/queue.go.
func IsTestSupport(file string) bool {
	dir, name := filepath.Split(filepath.ToSlash(file))
	name = strings.TrimSuffix(name, ".go")
	for _, s := range []string{name, filepath.Base(dir)} {
		for _, word := range []string{"testing", "testutil", "testutils", "testhelper", "testhelpers"} {
			if s == word || strings.HasSuffix(s, "_"+word) {
				return true
			}
		}
	}
	return false
}
