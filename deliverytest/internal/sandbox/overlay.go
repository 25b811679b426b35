// Package sandbox lets a program reach only what its test provides.
//
// An overlay replaces a few functions of the standard library as the program is built.
// Each of them asks the [Network] of the test, which has the whole policy.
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

//go:embed hook
var hooks embed.FS

// A Package is the part of the output of go list that the overlay needs.
type Package struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	CgoFiles   []string
	SwigFiles  []string
	Standard   bool
}

// Overlay writes the file for the flag -overlay into dir, and returns its name. packages are those of a program.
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

// declaration matches the start of a function or method in a file that gofmt has formatted.
var declaration = regexp.MustCompile(`(?m)^func (?:\((?:\w+ )?\*?(\w+)\) )?(\w+)\(`)

// patch adds the hook of p to files, and each file that has a function which the hook declares too.
// That gets the prefix open_, so no line moves, and the compiler checks that the signatures still fit.
func (p Package) patch(files map[string][]byte) error {
	hook, err := hooks.ReadFile("hook/" + path.Base(p.ImportPath) + ".go.txt")
	if err != nil {
		return err
	}
	files[filepath.Join(p.Dir, "deliverytest.go")] = hook
	var missing []string
	for _, m := range declaration.FindAllSubmatch(hook, -1) {
		if !bytes.HasPrefix(m[2], []byte("closed")) {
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
		if !slices.ContainsFunc(missing, mayHave) { // the pattern takes far longer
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

// Unsupported starts the error for a standard library that the hooks do not fit.
const Unsupported = "this release of deliverytest cannot close a program that this version of Go builds. Update the library, or pass a binary and set Open"

// offlineCgo matches packages whose C code makes no connection. The first two have it only on some systems.
var offlineCgo = regexp.MustCompile(`^github\.com/(?:prometheus/client_golang|shirou/gopsutil|mattn/go-sqlite3|DataDog/zstd)(?:/|$)`)

// HasForeignCode reports whether p may make connections that the hooks do not see.
func (p Package) HasForeignCode() bool {
	return !p.Standard && len(p.CgoFiles)+len(p.SwigFiles) > 0 && !offlineCgo.MatchString(p.ImportPath)
}
