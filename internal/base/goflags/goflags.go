// Package goflags keeps the user's GOFLAGS from changing the output of the go commands that the linter runs.
package goflags

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
)

// interfering names the flags of go list and go env that select no file or module, but change what those
// commands print or do. GOFLAGS may hold them for another command, as -json for go test or -u for go get.
var interfering = []string{
	"C", "n", "v", "work", "x", "json", // both, or all build commands
	"changed", "u", "w", // go env
	"compiled", "deps", "e", "export", "f", "find", "m", "retracted", "reuse", "test", "versions", // go list
	"cover", "covermode", "coverpkg", // go list, where they add imports
}

// word matches one flag as the go command splits them: only a quote at its start counts.
var word = regexp.MustCompile(`"[^"]*"|'[^']*'|[^ \t\r\n]+`)

// Clean returns environ with a GOFLAGS that lacks the interfering flags, whether they come from the
// environment or from go env -w. If there are none, it returns environ itself.
func Clean(environ []string) []string {
	value := envvar.Get(environ, "GOFLAGS")
	if value == "" {
		value = stored(environ)
	}
	all := word.FindAllString(value, -1)
	kept := slices.DeleteFunc(slices.Clone(all), interferes)
	if len(kept) == len(all) {
		return environ
	}
	// The space keeps the value from being empty, which would bring back the stored one.
	return append(slices.Clip(environ), "GOFLAGS= "+strings.Join(kept, " "))
}

func interferes(word string) bool {
	name, _ := parse(word)
	return slices.Contains(interfering, name)
}

// Value returns the value that the text of GOFLAGS gives to a flag, or "". The last one counts.
func Value(goflags, flag string) (value string) {
	for _, w := range word.FindAllString(goflags, -1) {
		if name, v := parse(w); name == flag {
			value = v
		}
	}
	return value
}

// parse splits a word such as -tags=a. The name is "" if it is no flag.
func parse(word string) (name, value string) {
	if flag, isFlag := strings.CutPrefix(strings.Trim(word, `"'`), "-"); isFlag {
		name, value, _ = strings.Cut(strings.TrimPrefix(flag, "-"), "=")
	}
	return name, value
}

// stored returns the GOFLAGS that go env -w has written. It does not ask go env, which fails under
// some of them, such as -u=patch.
func stored(environ []string) string {
	data, _ := os.ReadFile(envFile(environ)) // the go command, too, ignores a file that it cannot read
	return envvar.Get(strings.Split(string(data), "\n"), "GOFLAGS")
}

// envFile returns the name of the file of go env -w, or "". The default is below [os.UserConfigDir], as
// a process with the given environment sees it.
func envFile(environ []string) string {
	get := func(name string) string { return envvar.Get(environ, name) }
	var base, below string
	switch {
	case get("GOENV") == "off":
		return ""
	case get("GOENV") != "":
		return get("GOENV")
	case runtime.GOOS == "windows": // where the names of variables have no fixed case
		base, _ = os.UserConfigDir()
	case runtime.GOOS == "darwin":
		base, below = get("HOME"), "Library/Application Support"
	case get("XDG_CONFIG_HOME") != "":
		base = get("XDG_CONFIG_HOME")
	default:
		base, below = get("HOME"), ".config"
	}
	if base == "" {
		return ""
	}
	return filepath.Join(base, below, "go", "env")
}
