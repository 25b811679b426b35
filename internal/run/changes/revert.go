package changes

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// Revert returns the overlay that takes the tracked files of the work tree around dir
// back to a revision, which is written as for [Since]. Before the first commit, HEAD has no files.
func Revert(ctx context.Context, dir string, environ []string, rev string) (textfile.Overlay, error) {
	g, err := atTop(ctx, dir, environ)
	if err != nil {
		return nil, err
	}
	tree, err := g.commit(ctx, rev)
	if err != nil && rev == "HEAD" {
		tree, err = g.word(ctx, "hash-object", "-t", "tree", "--stdin") // the empty tree
	}
	if err != nil {
		return nil, err
	}
	raw, err := g.run(ctx, "diff-index", "--raw", "-z", "--no-abbrev", "--no-renames", "--ignore-submodules", tree, "--")
	if err != nil {
		return nil, err
	}
	overlay := textfile.Overlay{}
	var names, objects []string
	// An entry is ":OLDMODE NEWMODE OLDOBJECT NEWOBJECT STATUS", followed by the name.
	for entries := strings.Split(string(raw), "\x00"); len(entries) >= 2; entries = entries[2:] {
		fields, name := strings.Fields(entries[0]), filepath.Join(g.dir, filepath.FromSlash(entries[1]))
		switch fields[0] {
		case ":000000":
			overlay[name] = nil
		case ":100644", ":100755": // not a symbolic link
			names, objects = append(names, name), append(objects, fields[2])
		}
	}
	contents, err := g.blobs(ctx, objects)
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		// diff-index also lists the files that were only touched.
		if now, err := os.ReadFile(name); err != nil || !bytes.Equal(now, contents[i]) {
			overlay[name] = contents[i]
		}
	}
	return overlay, nil
}

// MergeHead is the revision that an unfinished merge adds to HEAD.
const MergeHead = "MERGE_HEAD"

// IsMerging reports whether the work tree around dir has an unfinished merge.
func IsMerging(ctx context.Context, dir string, environ []string) bool {
	_, err := git{dir: dir, environ: environ}.commit(ctx, MergeHead)
	return err == nil
}

// blobs returns the contents of the objects, none of which is nil.
func (g git) blobs(ctx context.Context, objects []string) ([][]byte, error) {
	if len(objects) == 0 {
		return nil, nil
	}
	g.input = strings.Join(objects, "\n") + "\n"
	out, err := g.run(ctx, "cat-file", "--batch=%(objectsize)")
	if err != nil {
		return nil, err
	}
	var contents [][]byte
	for _, object := range objects {
		header, rest, _ := bytes.Cut(out, []byte("\n"))
		size, err := strconv.Atoi(string(header))
		if err != nil || size >= len(rest) {
			return nil, fmt.Errorf("git cannot read the object %s", object)
		}
		contents, out = append(contents, rest[:size:size]), rest[size+1:]
	}
	return contents, nil
}
