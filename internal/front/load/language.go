package load

import (
	"fmt"
	"go/build"
	"go/version"
	"runtime"
	"strings"
)

// This file handles modules that declare a newer Go version than deliverylint was built with.
// For a main module that is an error. A dependency is read as if it declared the known version.

// knownLanguage is the newest version of the language that the parser and the type checker
// of this build accept, such as "go1.26".
var knownLanguage = build.Default.ReleaseTags[len(build.Default.ReleaseTags)-1]

// isTooNew reports whether a Go version has a newer language than this build knows.
// A patch release does not change the language.
func isTooNew(v string) bool { return version.Compare(version.Lang(v), knownLanguage) > 0 }

// checkLanguage returns an error if a main module is written in too new a language.
// Reading it would give errors in valid code.
func (l *loader) checkLanguage() error {
	for _, n := range l.nodes {
		if m := n.meta.Module; n.main && m != nil && isTooNew("go"+m.GoVersion) {
			return fmt.Errorf("module %s needs %s, but deliverylint was built with %s; reinstall it from its clone: %s",
				m.Path, version.Lang("go"+m.GoVersion), knownLanguage, installCommand(l.env.GOVERSION))
		}
	}
	return nil
}

// installCommand returns the command that installs deliverylint with the Go release of goVersion.
func installCommand(goVersion string) string {
	const install = "go install ./cmd/deliverylint"
	toolchain := goVersion
	if i := strings.IndexAny(goVersion, " -"); i >= 0 { // as in "go1.26.0 X:jsonv2", or with a vendor's suffix
		toolchain = goVersion[:i]
	}
	if !version.IsValid(toolchain) { // a development build has no release to ask for
		return install
	}
	if runtime.GOOS == "windows" { // this works in PowerShell too
		return fmt.Sprintf(`cmd /c "set GOTOOLCHAIN=%s&& %s"`, toolchain, install)
	}
	return "GOTOOLCHAIN=" + toolchain + " " + install
}

// goVersion returns the language version with which to type-check the package n. It is no newer than
// knownLanguage, and "" if the package's module declares none.
func (n *node) goVersion() string {
	switch m := n.meta.Module; {
	case m == nil, m.GoVersion == "":
		return ""
	case isTooNew("go" + m.GoVersion):
		return knownLanguage
	default:
		return "go" + m.GoVersion
	}
}
