package engine

import (
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// This file tells whose code a package is. Bazel's nogo does not set Pass.Module, so there the
// place of the source decides. It runs in a directory that holds the files of the user's
// repository, and those of other repositories below external:
//
//	orders/place.go
//	external/gazelle++go_deps+com_github_segmentio_kafka_go/writer.go
//	bazel-out/k8-fastbuild/bin/orders/orders.pb.go

// moduleOf returns the path of the package's module, or "" if it is not known.
func moduleOf(pass *analysis.Pass) string {
	if pass.Module != nil {
		return pass.Module.Path
	}
	// Gazelle forms an import path from a prefix, which is the module's path, and the directory.
	dir, ok := bazelDir(pass)
	module, followsDir := strings.CutSuffix(pass.Pkg.Path(), "/"+dir)
	if ok && (followsDir || dir == ".") {
		return module
	}
	return ""
}

// IsOwn reports whether the package is in one of the user's modules.
func IsOwn(pass *analysis.Pass) bool {
	if pass.Module != nil {
		return pass.Module.Version == ""
	}
	dir, _ := bazelDir(pass)
	return !strings.HasPrefix(dir, "external/") && !strings.HasPrefix(dir, "vendor/")
}

// bazelDir returns the directory of the package, with slashes, relative to the working directory
// or to Bazel's tree of generated files. It reports false if the package is elsewhere.
func bazelDir(pass *analysis.Pass) (string, bool) {
	cwd, err := os.Getwd()
	if err != nil {
		return "", false
	}
	for _, file := range pass.Files { // those that cgo has written are in a temporary directory
		dir := filepath.Dir(pass.Fset.PositionFor(file.FileStart, false).Filename)
		if rel, err := filepath.Rel(cwd, dir); err == nil {
			dir = rel
		}
		if !filepath.IsLocal(dir) {
			continue
		}
		dir, _ = CutBazelOutput(dir)
		return dir, true
	}
	return "", false
}

// CutBazelOutput returns a relative path with slashes. If the path is in Bazel's tree of generated
// files, it returns the corresponding path in the repository, and true.
func CutBazelOutput(path string) (_ string, isOutput bool) {
	path = filepath.ToSlash(path)
	if parts := strings.SplitN(path, "/", 4); len(parts) == 4 && parts[0] == "bazel-out" {
		return parts[3], true
	}
	return path, false
}
