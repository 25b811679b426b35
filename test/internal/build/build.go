// Package build runs a build of deliverylint on modules and saves the output,
// so that a module is analyzed again only when it or the binary has changed.
package build

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Forms describes the values that [Open] accepts, for the help text of a flag.
const Forms = "a binary, a source tree, a git revision or a folder of saved results"

// cacheDir holds compiled binaries and, by default, their results.
const cacheDir = "bin/builds"

// A Build is a version of deliverylint and the folder of its saved results.
type Build struct {
	results  string
	binary   string // empty if there are only saved results
	digest   string // of the binary
	hasSites bool   // whether the binary has the -sites flag
}

// Open returns the build that spec names in one of the [Forms]. New results are
// saved in saveDir, or below bin/builds if saveDir is empty.
func Open(spec, saveDir string) (*Build, error) {
	binary := spec
	info, err := os.Stat(spec)
	switch {
	case err != nil:
		binary, err = compileRevision(spec)
	case info.IsDir() && exists(filepath.Join(spec, "go.mod")):
		binary, err = compile(spec, fmt.Sprintf("tree-%.8x", sha256.Sum256([]byte(spec))))
	case info.IsDir():
		return &Build{results: spec}, nil
	}
	if err != nil {
		return nil, err
	}
	if binary, err = filepath.Abs(binary); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	if _, err := stdout(binary, "help"); err != nil {
		return nil, err
	}
	_, errSites := stdout(binary, "-sites", "-h") // the short help does not list every flag
	digest := fmt.Sprintf("%.8x", sha256.Sum256(data))
	return &Build{
		results:  cmp.Or(saveDir, filepath.Join(cacheDir, "results-"+digest)),
		binary:   binary,
		digest:   digest,
		hasSites: errSites == nil,
	}, nil
}

// CanRun reports whether b has a binary rather than only saved results.
func (b *Build) CanRun() bool { return b.binary != "" }

// Binary returns the path of the command, or "" if b has only saved results.
func (b *Build) Binary() string { return b.binary }

// compileRevision compiles a revision of the current repository, unless it has
// been compiled before, and returns the path of the binary.
func compileRevision(rev string) (string, error) {
	out, err := stdout("git", "rev-parse", "--verify", "--end-of-options", rev+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("%q is not %s", rev, Forms)
	}
	commit := strings.TrimSpace(string(out))
	if binary := filepath.Join(cacheDir, commit); exists(binary) {
		return binary, nil
	}
	archive, err := stdout("git", "archive", "--format=zip", commit)
	if err != nil {
		return "", err
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return "", err
	}
	tree, err := os.MkdirTemp("", "deliverylint-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tree)
	if err := os.CopyFS(tree, files); err != nil {
		return "", err
	}
	return compile(tree, commit)
}

// compile builds the command of a source tree and returns the path of the
// binary. It omits the VCS stamp, so a commit alone invalidates no results.
func compile(tree, name string) (string, error) {
	binary, err := filepath.Abs(filepath.Join(cacheDir, name))
	if err != nil {
		return "", err
	}
	_, err = stdout("go", "build", "-C", tree, "-buildvcs=false", "-o", binary, "./cmd/deliverylint")
	return binary, err
}

func stdout(name string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	return out, nil
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
