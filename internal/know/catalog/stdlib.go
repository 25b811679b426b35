package catalog

import (
	"strings"
	"time"
)

// HasStdlibForm reports whether an import path has no host, like those of the standard library.
func HasStdlibForm(importPath string) bool {
	root, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(root, ".")
}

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

// IsConnection reports whether a type of such a package is a connection or makes them.
func IsConnection(importPath, name string) bool {
	return ConnectingPackages.Has(importPath) && oneOf(name, "Conn", "Dialer", "Client", "RoundTripper", "Transport", "ClientConn", "ClientConnInterface")
}

var timeUnits = map[string]time.Duration{"Unix": time.Second, "UnixMilli": time.Millisecond, "UnixMicro": time.Microsecond, "UnixNano": time.Nanosecond}

// TimeUnit returns the unit of the count that a function of package time converts a time to or from, or 0.
func TimeUnit(name string) time.Duration { return timeUnits[name] }
