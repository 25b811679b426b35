// Package sandbox isolates a program under test from the network, so that the program can connect
// only to servers that its test provides.
//
// The program is built with an overlay (see "go help build") that replaces a few functions of the
// standard library by hooks. Before each dial, listen or name lookup, a hook asks the test's
// [Network], which holds the whole policy.
package sandbox

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// hooks holds the source code that is added to the packages net and crypto/x509 of a program.
//
//go:embed hook
var hooks embed.FS

// A Package holds the fields of the output of "go list -json" that are needed to build a program
// with network isolation.
type Package struct {
	// ImportPath is the package's import path, such as "crypto/x509".
	ImportPath string
	// Dir is the directory that contains the package's source files.
	Dir string
	// GoFiles holds the names of the package's Go files that do not use cgo.
	GoFiles []string
	// CgoFiles holds the names of the package's Go files that import "C".
	CgoFiles []string
	// SwigFiles holds the names of the package's SWIG files.
	SwigFiles []string
	// Standard is true if the package belongs to the standard library.
	Standard bool
}

// Overlay writes patched source files of net and crypto/x509 into dir, and returns the name of a
// file to pass to "go build -overlay". The slice packages lists the packages that the program uses.
func Overlay(dir string, packages []Package) (string, error) {
	files := map[string][]byte{}
	for _, p := range packages {
		if p.ImportPath != "net" && p.ImportPath != "crypto/x509" {
			continue
		}
		if err := p.patch(files); err != nil {
			return "", err
		}
	}
	replace := map[string]string{}
	for name, text := range files {
		replace[name] = filepath.Join(dir, filepath.Base(filepath.Dir(name))+"-"+filepath.Base(name))
		if err := os.WriteFile(replace[name], text, 0o600); err != nil {
			return "", err
		}
	}
	name := filepath.Join(dir, "overlay.json")
	text, _ := json.Marshal(struct{ Replace map[string]string }{replace})
	return name, os.WriteFile(name, text, 0o600)
}

// declaration matches the start of a function or method declaration in a file that gofmt has
// formatted. Its groups are the receiver's type, if any, and the function's name.
var declaration = regexp.MustCompile(`(?m)^func (?:\((?:\w+ )?\*?(\w+)\) )?(\w+)\(`)

// patch adds the patched source of the standard package p to files, which maps paths to contents.
// It adds the hook file, and each file of p that declares a function which the hook replaces. The
// original function is renamed with the prefix "open_", which keeps the file's line numbers. The
// hook calls the renamed function, so the build fails if a Go release changes its signature.
func (p Package) patch(files map[string][]byte) error {
	hook, err := hooks.ReadFile("hook/" + path.Base(p.ImportPath) + ".go.txt")
	if err != nil {
		return err
	}
	files[filepath.Join(p.Dir, "deliverytest.go")] = hook
	var missing []string
	for _, m := range declaration.FindAllSubmatch(hook, -1) {
		if !bytes.HasPrefix(m[2], []byte("sandbox")) {
			missing = append(missing, string(m[1])+"."+string(m[2]))
		}
	}
	for _, name := range p.GoFiles {
		name = filepath.Join(p.Dir, name)
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		mayHave := func(method string) bool { return bytes.Contains(text, []byte(" "+path.Ext(method)[1:]+"(")) }
		if !slices.ContainsFunc(missing, mayHave) {
			// Skip the file early: a substring search is far faster than the regular expression.
			continue
		}
		matches := declaration.FindAllSubmatchIndex(text, -1)
		slices.Reverse(matches)
		for _, m := range matches {
			if i := slices.Index(missing, string(text[max(m[2], 0):max(m[3], 0)])+"."+string(text[m[4]:m[5]])); i >= 0 {
				text = slices.Insert(text, m[4], []byte("open_")...)
				missing = slices.Delete(missing, i, i+1)
				files[name] = text
			}
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s: its package %s lacks %s", Unsupported, p.ImportPath, strings.TrimPrefix(missing[0], "."))
	}
	return nil
}

// Unsupported is the start of the error message for a Go version whose standard library the sandbox
// cannot patch.
const Unsupported = "this release of deliverytest cannot isolate a program that this version of Go builds. " +
	"Update the library, or pass a binary and set Open"

// offlineCgo matches the import paths of packages whose C code is known to make no network
// connection. The Prometheus client and gopsutil have C code only on some systems.
var offlineCgo = regexp.MustCompile(`^github\.com/(?:prometheus/client_golang|shirou/gopsutil|mattn/go-sqlite3|DataDog/zstd)(?:/|$)`)

// HasForeignCode reports whether p contains C or SWIG code that may open network connections. Such
// code does not use package net, so the sandbox cannot isolate it.
func (p Package) HasForeignCode() bool {
	return !p.Standard && len(p.CgoFiles)+len(p.SwigFiles) > 0 && !offlineCgo.MatchString(p.ImportPath)
}
