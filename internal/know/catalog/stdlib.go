package catalog

import "strings"

// IsInertStdlib reports whether a package is one of the standard library's that has no
// durable effects: it only computes values or logs.
func IsInertStdlib(importPath string) bool {
	switch root, _, _ := strings.Cut(importPath, "/"); root {
	case "bytes", "cmp", "context", "crypto", "encoding", "errors", "fmt", "hash", "html", "log", "maps", "math",
		"path", "regexp", "slices", "sort", "strconv", "strings", "text", "time", "unicode":
		return true
	}
	return importPath == "net/mail" || importPath == "net/url"
}
