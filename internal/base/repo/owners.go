package repo

import (
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// This file tells the team's own modules from those of others. A module that go.work lists is
// always the team's. A replace directive may also name a patched copy of a library.

// A Replacement is a module that is taken from a directory. Version is the required one, or "".
type Replacement struct {
	Path, Version, Dir string

	isRelative bool // whether the directive names Dir by a relative path
}

// Shares reports whether r is the team's own code, which is analyzed as a part of mod.
func (mod *Module) Shares(r Replacement) bool {
	if root := GitRoot(mod.Dir); root != "" && !relpath.Within(root, Respell(root, r.Dir)) && !relpath.Within(root, r.Dir) {
		return false // it belongs to another project
	}
	return !mod.isFork(r)
}

// forges are the hosts on which the next element of a path names the owner. Any other host has one owner.
var forges = []string{"github.com", "gitlab.com", "bitbucket.org", "codeberg.org", "gitee.com", "git.sr.ht", "gopkg.in"}

var licenses = []string{"LICENSE", "LICENSE.md", "LICENSE.txt", "LICENCE", "COPYING"}

// isFork reports whether r is a published module of someone else. If that were read as the team's
// code, its calls would no longer count as not understood.
func (mod *Module) isFork(r Replacement) bool {
	switch ours, theirs := host(mod.Path), host(r.Path); {
	case theirs == "", r.Version == "", r.Version == "v0.0.0", module.IsZeroPseudoVersion(r.Version):
		return false // it was never published
	case ours == "": // a path such as "orders" names no owner, but a copy of a library keeps its license
		return slices.ContainsFunc(licenses, func(name string) bool { return hasFile(r.Dir, name) })
	case ours != theirs:
		return true
	case slices.Contains(forges, ours):
		return Owner(mod.Path+"/") != Owner(r.Path+"/")
	}
	return false
}

// host returns the host of an import path in lower case, or "" if it has none.
func host(path string) string {
	if first, _, _ := strings.Cut(path, "/"); strings.Contains(first, ".") {
		return strings.ToLower(first)
	}
	return ""
}

// Owner returns the host and organization of an import path in lower case, or "" if it has none.
func Owner(path string) string {
	parts := strings.SplitN(path, "/", 3)
	if len(parts) < 3 || host(path) == "" {
		return ""
	}
	return strings.ToLower(parts[0] + "/" + parts[1])
}
