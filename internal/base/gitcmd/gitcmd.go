// Package gitcmd prepares the git commands with which deliverylint reads a repository.
package gitcmd

import (
	"context"
	"os/exec"
	"slices"
	"strings"
)

// New returns a command that runs git in dir, with the environment environ.
func New(ctx context.Context, dir string, environ []string, args ...string) *exec.Cmd {
	config := []string{
		"-c", "core.fsmonitor=false", // do not start a monitor program that the repository configures
		"-c", "core.quotePath=false", // do not escape non-ASCII file names
	}
	cmd := exec.CommandContext(ctx, "git", append(config, args...)...)
	cmd.Dir = dir
	cmd.Env = append(withoutHookVariables(environ),
		"GIT_OPTIONAL_LOCKS=0", // do not get in the way of the user's own git commands
		"LC_ALL=C",             // print messages in English
	)
	return cmd
}

// withoutHookVariables returns environ without the variables that git sets when it runs a hook.
// If they were inherited, git would take its working directory for the root of the work tree.
func withoutHookVariables(environ []string) []string {
	return slices.DeleteFunc(slices.Clone(environ), func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX"}, name)
	})
}
