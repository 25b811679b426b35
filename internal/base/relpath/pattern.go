package relpath

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A Pattern selects files and directories. It has a glob for each element of a path.
// A pattern that matches a directory also matches everything below it.
type Pattern []string

// anyElements is the glob that matches any number of path elements, including none.
const anyElements = "**"

// NewPattern parses a slash-separated pattern. Each element is a glob of [path.Match], or ** for any
// number of directories. As in the go command, ... is accepted too:
//
//	db/*.sql
//	**/mocks
//	./pay/...
func NewPattern(text string) Pattern {
	text = path.Clean(strings.Trim(text, "/"))
	elements := strings.Split(strings.ReplaceAll(text, "...", anyElements), "/")
	// **/** means the same as **, but is slower to match.
	return slices.CompactFunc(elements, func(a, b string) bool { return a == anyElements && b == anyElements })
}

// Matches reports whether p matches file relative to one of the roots. Empty roots are ignored,
// and a root itself never matches. A file outside a root is matched by its path with .., which ** matches too.
func (p Pattern) Matches(file string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool {
		if root == "" {
			return false
		}
		rel, err := filepath.Rel(root, file)
		if err != nil || rel == "." {
			return false
		}
		return matchPath(p, strings.Split(filepath.ToSlash(rel), "/"))
	})
}

// matchPath reports whether pattern matches the elements of a path, or a prefix of them.
func matchPath(pattern, elements []string) bool {
	switch {
	case len(pattern) == 0:
		return true
	case pattern[0] == anyElements:
		if matchPath(pattern[1:], elements) { // ** matches no further element
			return true
		}
		return len(elements) > 0 && matchPath(pattern, elements[1:])
	case len(elements) == 0:
		return false
	}
	ok, err := path.Match(pattern[0], elements[0])
	return err == nil && ok && matchPath(pattern[1:], elements[1:])
}
