package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A source is a module of a repository at one commit.
type source struct {
	Repo, Commit, Module string
	// Workspace reports whether all modules of the repository's go.work are analyzed.
	Workspace bool
}

func (s source) in() source { return s }

// A clone is a temporary checkout of a source.
type clone struct {
	source
	root, binary string
}

func (r replay) withClone(s source, use func(*clone) error) error {
	checkout, errAbs := filepath.Abs(filepath.Join(r.repos, strings.ReplaceAll(s.Repo, "/", "+")))
	root, err := os.MkdirTemp("", "replay")
	if err := errors.Join(errAbs, err); err != nil {
		return err
	}
	defer os.RemoveAll(root)
	c := &clone{s, root, r.binary}
	if err := c.git("clone", "--shared", "--no-checkout", checkout, "."); err != nil {
		return err
	}
	if err := errors.Join(c.git("update-ref", "--no-deref", "HEAD", s.Commit), c.git("read-tree", s.Commit)); err != nil {
		return err
	}
	// A partial clone may lack large files, and many services an entry of go.sum. The linter reports what matters of that.
	_ = c.git("checkout-index", "--all", "--index")
	_ = c.command("go", "list", "-e", "-deps", "./...").Run()
	if err := c.git("commit", "--quiet", "--all", "--allow-empty", "--message", "Tidy"); err != nil {
		return err
	}
	return use(c)
}

func (c *clone) git(args ...string) error {
	options := []string{"-C", c.root, "-c", "user.name=replay", "-c", "user.email=replay@example.com", "-c", "commit.gpgSign=false"}
	if out, err := exec.Command("git", append(options, args...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("git %s: %w: %s", args[0], err, out)
	}
	return nil
}

func (c *clone) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir = filepath.Join(c.root, c.Module)
	if !c.Workspace {
		cmd.Env = append(cmd.Environ(), "GOWORK=off", "GOFLAGS=-mod=mod")
	}
	return cmd
}

// run runs the linter, and returns its output. It fails unless the exit code is 0 or 1.
func (c *clone) run(args ...string) (out []byte, passes bool, err error) {
	out, err = c.command(c.binary, args...).Output()
	exit, isExit := errors.AsType[*exec.ExitError](err)
	switch {
	case isExit && exit.ExitCode() == 1:
		return out, false, nil
	case isExit:
		return out, false, fmt.Errorf("%w: %s", err, exit.Stderr)
	}
	return out, err == nil, err
}

// report returns the report on the module, also if a part of it does not load.
func (c *clone) report(flags ...string) (*build.Report, error) {
	out, _, err := c.run(slices.Concat(flags, []string{"-f", "json", "./..."})...)
	if len(out) == 0 && err != nil {
		return nil, err
	}
	return build.ParseReport(string(out))
}

// An edit replaces the bytes from Start to End of a file, which need not exist. They become Text, followed
// by the bytes of the same file in the range Copy. So the inputs quote none of a repository's code.
type edit struct {
	File       string
	Start, End int
	Text       string
	Copy       [2]int
}

// apply makes the edits, whose offsets are those of the present files, and stages all changes.
func (c *clone) apply(edits []edit) error {
	byFile := map[string][]edit{}
	for _, e := range edits {
		byFile[e.File] = append(byFile[e.File], e)
	}
	for file, edits := range byFile {
		name := filepath.Join(c.root, file)
		old, err := os.ReadFile(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		text, err := edited(old, edits)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, text, 0o666)); err != nil {
			return err
		}
	}
	return c.git("add", "--all")
}

func edited(old []byte, edits []edit) (text []byte, err error) {
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Or(a.Start-b.Start, a.End-b.End) })
	at := 0
	for _, e := range edits {
		if !slices.IsSorted([]int{at, e.Start, e.End, len(old)}) || !slices.IsSorted([]int{0, e.Copy[0], e.Copy[1], len(old)}) {
			return nil, fmt.Errorf("the edit at offset %d does not fit the file", e.Start)
		}
		text, at = slices.Concat(text, old[at:e.Start], []byte(e.Text), old[e.Copy[0]:e.Copy[1]]), e.End
	}
	return append(text, old[at:]...), nil
}

// reset undoes all staged changes.
func (c *clone) reset() error { return c.git("read-tree", "--reset", "-u", "HEAD") }
