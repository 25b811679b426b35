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
	root, _, _ := strings.Cut(importPath, "/")
	return inertStdPackages.Has(root) || inertStdPackages.Has(importPath)
}

// IsConnection reports whether a type of such a package is a connection or makes them.
func IsConnection(importPath, name string) bool {
	return ConnectingPackages.Has(importPath) && connectionTypes.Has(name)
}

var timeUnits = map[string]time.Duration{"Unix": time.Second, "UnixMilli": time.Millisecond, "UnixMicro": time.Microsecond, "UnixNano": time.Nanosecond}

// TimeUnit returns the unit of the count that a function of package time converts a time to or from, or 0.
func TimeUnit(name string) time.Duration { return timeUnits[name] }
