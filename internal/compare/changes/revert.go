package changes

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/migration"
)

// A Revision is a commit, described by how it differs from the work tree.
type Revision struct {
	// Commit is the full hash, or "" before the first commit.
	Commit string
	// Files takes the tracked files of the work tree back to the revision.
	Files textfile.Overlay
	// Missing lists the changed files whose old contents the clone lacks. They count as unchanged.
	Missing []string
	// Links lists the submodules and symbolic links that now point elsewhere. They count as unchanged too.
	Links []string
	// Sparse lists the changed files that a sparse checkout leaves out. Neither side has them.
	Sparse []string
	// Lines are the lines that have changed since.
	Lines *Changes

	git git
}

// GoFiles returns the Go files that the revision has below dir.
func (r *Revision) GoFiles(ctx context.Context, dir string) []string {
	g := r.git
	g.dir = dir
	names, _ := g.files(ctx, "ls-tree", "-r", "-z", "--name-only", r.Commit) // it fails before the first commit
	return slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) != ".go" })
}

// IsHead reports whether the revision is the commit that is checked out.
func (r *Revision) IsHead(ctx context.Context) bool {
	return r.Commit != "" && r.Commit == r.git.resolve(ctx, "HEAD")
}

// Ignored returns the Go files of the work tree that git ignores, and whose history it thus lacks.
func (r *Revision) Ignored(ctx context.Context) ([]string, error) {
	return r.git.files(ctx, "ls-files", "--others", "--ignored", "--exclude-standard", "-z", "--", "*.go")
}

// InCommitHook reports whether environ is that of a hook which git or pre-commit runs.
func InCommitHook(environ []string) bool {
	return envvar.Get(environ, "GIT_INDEX_FILE") != "" || envvar.Get(environ, "PRE_COMMIT") != ""
}

// Revert reads a revision, which is written as for [Since]. Before the first commit, HEAD has no files.
func Revert(ctx context.Context, dir string, environ []string, rev string) (*Revision, error) {
	g, err := atTop(ctx, dir, environ)
	if err != nil {
		return nil, err
	}
	tree, err := g.commit(ctx, rev)
	if err != nil && rev == "HEAD" {
		tree, err = g.emptyTree(ctx)
	}
	if err != nil {
		return nil, err
	}
	raw, err := g.run(ctx, "diff-index", "--raw", "-z", "--no-abbrev", "--no-renames", "--ignore-submodules=dirty", tree, "--")
	if err != nil {
		return nil, err
	}
	r := &Revision{Commit: g.resolve(ctx, tree), Files: textfile.Overlay{}, git: g}
	pathspecs := []string{"*.go", ":(icase)*.sql", ":(icase)*.pgsql", ":(icase)*.psql", ":(glob)**/go.mod", ":(glob)**/.deliverylint*.y*ml"}
	var names, objects []string
	leftIndex := map[string]bool{}
	// An entry is ":OLDMODE NEWMODE OLDOBJECT NEWOBJECT STATUS", followed by the name.
	for entries := strings.Split(string(raw), "\x00"); len(entries) >= 2; entries = entries[2:] {
		fields := strings.Fields(entries[0])
		if _, err := os.Lstat(g.abs(entries[1])); err != nil && fields[4] != "D" {
			r.Sparse, pathspecs = append(r.Sparse, g.abs(entries[1])), append(pathspecs, ":(exclude,literal)"+entries[1])
			continue
		}
		switch fields[0] {
		case ":000000":
			if fields[1] == "160000" {
				r.Links = append(r.Links, g.abs(entries[1]))
			} else {
				r.Files[g.abs(entries[1])] = nil
			}
		case ":160000":
			r.Links = append(r.Links, g.abs(entries[1]))
		case ":120000":
			now, _ := os.Readlink(g.abs(entries[1])) // it may be a link no longer
			if filepath.ToSlash(now) != string(g.blobs(ctx, fields[2:3])[0]) {
				r.Links = append(r.Links, g.abs(entries[1]))
			}
		case ":100644", ":100755":
			names, objects = append(names, entries[1]), append(objects, fields[2])
			leftIndex[entries[1]] = fields[4] == "D"
		}
	}
	inRevision := map[string]bool{}
	for i, old := range g.blobs(ctx, objects) {
		file := g.abs(names[i])
		switch now, err := os.ReadFile(file); {
		case old == nil:
			r.Missing, pathspecs = append(r.Missing, file), append(pathspecs, ":(exclude,literal)"+names[i])
		case err != nil, !bytes.Equal(now, old): // diff-index also lists the files that were only touched
			r.Files[file] = old
		case leftIndex[names[i]] && migration.IsFileName(filepath.Base(file)): // if git ignores it now, only the revision has it
			r.Files[file] = old
		}
		inRevision[file] = true
	}
	if r.Lines, err = g.since(ctx, tree, pathspecs); err != nil {
		return nil, err
	}
	// A file that has only been taken out of the index is not new.
	r.Lines.Untracked = slices.DeleteFunc(r.Lines.Untracked, func(file string) bool { return inRevision[file] })
	return r, nil
}

func (g git) abs(name string) string { return filepath.Join(g.dir, filepath.FromSlash(name)) }

// MergeHead is the revision that an unfinished merge adds to HEAD.
const MergeHead = "MERGE_HEAD"

// IsMerging reports whether the work tree around dir has an unfinished merge.
func IsMerging(ctx context.Context, dir string, environ []string) bool {
	_, err := git{dir: dir, environ: environ}.word(ctx, "rev-parse", "--verify", "--quiet", MergeHead)
	return err == nil
}

// blobs returns the contents of the objects, with nil for those that git cannot read.
func (g git) blobs(ctx context.Context, objects []string) [][]byte {
	if len(objects) == 0 {
		return nil
	}
	g.input = strings.Join(objects, "\n") + "\n"
	out, err := g.run(ctx, "cat-file", "--batch=%(objectsize)")
	if half := len(objects) / 2; err != nil && half > 0 { // git stops at an object that a partial clone cannot fetch
		return append(g.blobs(ctx, objects[:half]), g.blobs(ctx, objects[half:])...)
	}
	contents := make([][]byte, len(objects))
	for i := range objects {
		var header []byte // the size, or "OBJECT missing"
		header, out, _ = bytes.Cut(out, []byte("\n"))
		if size, err := strconv.Atoi(string(header)); err == nil && size < len(out) {
			contents[i], out = out[:size:size], out[size+1:]
		}
	}
	return contents
}

// Title names r in a sentence.
func (r *Revision) Title() string { return fmt.Sprintf("commit %.7s", r.Commit) }
