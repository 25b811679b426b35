package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// This file chooses the workspace in which a program is built.
//
// A test's module that lies below a go.work without being listed there runs only with GOWORK=off, or
// with a go.work of its own. That setting is meant for the test, and not for the program.

// workspacesFor returns the values of GOWORK with which to try to build the program in the directory
// dir, the best one first. test is the root of the test's module.
func workspacesFor(dir, test string) []string {
	inherited := os.Getenv("GOWORK")
	program := moduleOf(dir)
	for above := program; above != "" && above != filepath.Dir(above); above = filepath.Dir(above) {
		file := filepath.Join(above, "go.work")
		// Looking at the file also makes the cache of go test depend on it.
		if _, err := os.Stat(AsInput(file)); err != nil {
			continue
		}
		switch members := membersOf(file); {
		case !slices.ContainsFunc(members, isSameDir(program)):
		case inherited == "off" && !slices.ContainsFunc(members, isSameDir(test)):
			return []string{file, inherited}
		default: // the test could have run in that workspace, so its GOWORK is the user's choice
			return []string{inherited, file}
		}
	}
	return slices.Compact([]string{inherited, "off"})
}

// membersOf returns the root directories of the modules that a go.work file lists. It returns nil if
// the file cannot be read, which the build then reports.
func membersOf(file string) (dirs []string) {
	cmd := exec.Command("go", "work", "edit", "-json", file)
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	out, err := cmd.Output()
	var work struct {
		// Use holds the use directives of the file.
		Use []struct {
			// DiskPath is a module's directory, either absolute or relative to the file.
			DiskPath string
		}
	}
	if err != nil || json.Unmarshal(out, &work) != nil {
		return nil
	}
	for _, use := range work.Use {
		dir := use.DiskPath
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(file), dir)
		}
		dirs = append(dirs, dir)
	}
	return dirs
}

// isSameDir returns a function that reports whether a path names the directory dir.
func isSameDir(dir string) func(string) bool {
	want, err := os.Stat(dir)
	return func(path string) bool {
		got, otherErr := os.Stat(path)
		return err == nil && otherErr == nil && os.SameFile(want, got)
	}
}
