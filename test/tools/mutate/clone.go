package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A service is a module of a repository at a commit.
type service struct {
	Repo   string `json:"repo"`
	Commit string `json:"commit"`
	Module string `json:"module"`
}

func (s service) name() string { return path.Join(s.Repo, s.Module) }

func findServices(repos string) ([]service, error) {
	modules, err := build.FindModules(repos)
	if err != nil {
		return nil, err
	}
	var services []service
	for _, m := range modules {
		if m.Checkout == repos {
			return nil, fmt.Errorf("%s is a module, not a folder of checkouts", repos)
		}
		commit, err := git(m.Checkout, "rev-parse", "HEAD")
		if err != nil {
			return nil, err
		}
		repo := strings.Replace(filepath.Base(m.Checkout), "+", "/", 1)
		services = append(services, service{repo, strings.TrimSpace(commit), cmp.Or(m.Path, ".")})
	}
	return services, nil
}

// A clone is a copy of a service that may be edited.
type clone struct{ build.Module }

func (s service) cloneInto(dir, repos string) (clone, error) {
	if !filepath.IsLocal(s.Module) {
		return clone{}, fmt.Errorf("module %q is not a folder of the repository", s.Module)
	}
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return clone{}, err
	}
	for _, args := range [][]string{
		{"clone", "--shared", "--no-checkout", filepath.Join(repos, strings.Replace(s.Repo, "/", "+", 1)), "."},
		{"update-ref", "--no-deref", "--", "HEAD", s.Commit},
		{"read-tree", "HEAD"},
	} {
		if _, err := git(dir, args...); err != nil {
			return clone{}, err
		}
	}
	// A checkout may lack large blobs, and go.mod may be untidy. Commit both differences,
	// so that HEAD is the unmutated code. If they matter, loading fails later.
	c := clone{build.Module{Checkout: dir, Path: s.Module}}
	_, _ = git(dir, "checkout-index", "--all", "--index")
	_ = c.Command("go", "list", "-e", "./...").Run()
	return c, commitAll(dir)
}

func commitAll(dir string) error {
	if _, err := git(dir, "add", "--all"); err != nil {
		return err
	}
	// Without --quiet, git reads the deleted blobs to print a summary.
	_, err := git(dir, "-c", "user.name=mutate", "-c", "user.email=mutate@example.org", "commit", "--quiet", "--no-gpg-sign", "--allow-empty", "-m", "Prepare")
	return err
}

func (c clone) read(file string) ([]byte, error) { return os.ReadFile(filepath.Join(c.Checkout, file)) }

// contents holds files by name. A nil value means that the file does not exist.
type contents map[string][]byte

// preview returns the files that edits touch, before and after them.
func (c clone) preview(edits []edit) (before, after contents, err error) {
	before, after = contents{}, contents{}
	for file, p := range byFile(edits) {
		target := file
		for _, e := range p {
			target = cmp.Or(e.MoveTo, target)
		}
		for _, name := range []string{file, target} {
			if !filepath.IsLocal(name) {
				return nil, nil, fmt.Errorf("%q is not a file of the repository", name)
			}
			if before[name], err = c.read(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, nil, err
			}
		}
		after[file] = nil
		if after[target], err = p.apply(before[file]); err != nil {
			return nil, nil, err
		}
	}
	return before, after, nil
}

// stage writes the files and adds them to the index, where git diff sees new ones too.
func (c clone) stage(files contents) error {
	root, err := os.OpenRoot(c.Checkout)
	if err != nil {
		return err
	}
	defer root.Close()
	for name, data := range files {
		if data == nil {
			err = errors.Join(err, root.Remove(name))
		} else {
			err = errors.Join(err, root.MkdirAll(path.Dir(name), 0o777), root.WriteFile(name, data, 0o666))
		}
	}
	if err == nil {
		_, err = git(c.Checkout, slices.AppendSeq([]string{"update-index", "--add", "--remove", "--"}, maps.Keys(files))...)
	}
	return err
}

func git(dir string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("git", append([]string{"-C", dir}, args...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", cmd, err, strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
