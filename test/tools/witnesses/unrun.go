package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/tools/cover"

	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/test/internal/build"
)

const modulePath = "github.com/deliverylint/deliverylint/"

// listUnrun prints the blocks that were added since a revision, and that the command runs for none
// of the modules. It builds the command with counters, and lints each module.
func listUnrun(ctx context.Context, w io.Writer, since string, modules []build.Module) error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	added, err := changes.Since(ctx, root, os.Environ(), since)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "witnesses-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary, profile := filepath.Join(dir, "deliverylint"), filepath.Join(dir, "profile")
	if err := goCommand("build", "-cover", "-o", binary, "./cmd/deliverylint"); err != nil {
		return err
	}
	for _, m := range modules {
		// JSON has the fixes and plans of all findings, and the text report has code of its own.
		for _, format := range []string{"json", "text"} {
			cmd := m.Command(binary, "-timeout", timeout.String(), "-f", format, "./...")
			cmd.Env = append(cmd.Env, "GOCOVERDIR="+dir, "DELIVERYLINT_CACHE="+filepath.Join(dir, "cache"))
			if err := cmd.Run(); cmd.ProcessState == nil { // findings and broken packages still count
				return err
			}
		}
	}
	if err := goCommand("tool", "covdata", "textfmt", "-i", dir, "-o", profile); err != nil {
		return err
	}
	profiles, err := cover.ParseProfiles(profile)
	if err != nil {
		return err
	}
	writeUnrun(w, profiles, root, added)
	return nil
}

// writeUnrun prints the blocks without a count whose lines are all new, and then their share.
// The names in added start with root.
func writeUnrun(w io.Writer, profiles []*cover.Profile, root string, added *changes.Changes) {
	all, unrun := 0, 0
	for _, p := range profiles {
		file := strings.TrimPrefix(p.FileName, modulePath)
		for _, b := range p.Blocks {
			if !isNew(added, filepath.Join(root, file), b) {
				continue
			}
			all += b.NumStmt
			if b.Count == 0 && b.NumStmt > 0 {
				unrun += b.NumStmt
				fmt.Fprintf(w, "%s:%d-%d\n", file, b.StartLine, b.EndLine)
			}
		}
	}
	fmt.Fprintf(w, "no service runs %d of the %d statements in new blocks\n", unrun, all)
}

// isNew reports whether the change has written the whole of b. A diff may take the last line,
// which is often a lone brace, from other code.
func isNew(added *changes.Changes, file string, b cover.ProfileBlock) bool {
	for line := b.StartLine; line <= max(b.StartLine, b.EndLine-1); line++ {
		if !added.Added(file, changes.Place{From: line, To: line}) {
			return false
		}
	}
	return true
}

var releaseHeading = regexp.MustCompile(`(?m)^## \S+ \(([0-9a-f]{7,})\)$`)

// lastRelease returns the commit of the newest release that a changelog names one for.
func lastRelease(changelog []byte) (string, error) {
	m := releaseHeading.FindSubmatch(changelog)
	if m == nil {
		return "", errors.New("the changelog names the commit of no release; use -since")
	}
	return string(m[1]), nil
}

func goCommand(args ...string) error {
	cmd := exec.Command("go", args...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return nil
}
