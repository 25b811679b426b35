package driver

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// currentRelease is the release that this source is, or is to become. The changelog
// describes it first.
const currentRelease = "v0.18.0"

const versionUsage = `Usage: deliverylint version

Version prints the release of deliverylint, the commit that it was built from
unless that has a tag, and the version of Go that built it.
`

func runVersion(_ context.Context, env Env, args []string) (int, error) {
	if slices.ContainsFunc(args, isHelpFlag) {
		fmt.Fprint(env.Stdout, versionUsage)
		return exitClean, nil
	}
	text := release()
	if info, ok := debug.ReadBuildInfo(); ok {
		text += " " + info.GoVersion
	}
	fmt.Fprintln(env.Stdout, "deliverylint", text)
	return exitClean, nil
}

// release returns the version of this build.
func release() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return currentRelease
	}
	return releaseOf(info.Main.Version)
}

// releaseOf returns the version of a build, given the one that the go command has stamped.
func releaseOf(stamped string) string {
	if commit, err := module.PseudoVersionRev(stamped); err == nil && module.IsPseudoVersion(stamped) {
		if semver.Build(stamped) == "+dirty" {
			commit += ".dirty"
		}
		return currentRelease + "+" + commit
	}
	if semver.IsValid(stamped) { // a tag
		return stamped
	}
	return currentRelease
}
