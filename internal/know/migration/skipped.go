package migration

import (
	"path/filepath"
	"regexp"
	"strings"
)

// This file finds the files that a migration tool passes over without an error. Both tools that do so
// read one directory, without its subdirectories, and only the files with their form of name.

var (
	golangMigrateName = regexp.MustCompile(`^\d+_.*\.up\.\w+$`)
	gooseName         = regexp.MustCompile(`^\d+_`)
)

// toolDirs maps each directory of such a tool to the names that it applies.
type toolDirs map[string]*regexp.Regexp

// findTools recognizes the tools by the files, which are given as text by path.
func findTools(files map[string]string) toolDirs {
	dirs := toolDirs{}
	for path, text := range files {
		switch dir, name := filepath.Dir(path), filepath.Base(path); {
		case gooseName.MatchString(name) && strings.Contains(text, "+goose "):
			dirs[dir] = gooseName
		case golangMigrateName.MatchString(name) && dirs[dir] == nil: // goose applies these names too
			dirs[dir] = golangMigrateName
		}
	}
	return dirs
}

// maySkip reports whether a file is in or below the directory of a tool that does not apply it.
func (dirs toolDirs) maySkip(file string) bool {
	dir := filepath.Dir(file)
	if applied := dirs[dir]; applied != nil && !applied.MatchString(filepath.Base(file)) {
		return true
	}
	for dir != filepath.Dir(dir) {
		if dir = filepath.Dir(dir); dirs[dir] != nil {
			return true
		}
	}
	return false
}
