package runner_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// An edit replaces the first occurrence of a text in a file of testdata/module.txtar. If that
// text is "", it appends to the file or creates it.
type edit struct{ file, from, to string }

// A tree is a copy of the test module.
type tree struct {
	dir, cache string
	files      map[string]string
}

func newTree(t *testing.T) *tree {
	tr := &tree{t.TempDir(), t.TempDir(), map[string]string{}}
	tr.add(t, "testdata/module.txtar")
	return tr
}

// add adds the files of an archive to the original.
func (tr *tree) add(t *testing.T, name string) {
	archive, err := txtar.ParseFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range archive.Files {
		tr.files[f.Name] = string(f.Data)
	}
}

// write replaces the module by the original with the given edits.
func (tr *tree) write(t *testing.T, list ...edit) {
	t.Helper()
	files := maps.Clone(tr.files)
	for _, e := range list {
		switch text := files[e.file]; {
		case e.from == "":
			files[e.file] += e.to
		case strings.Contains(text, e.from):
			files[e.file] = strings.Replace(text, e.from, e.to, 1)
		default:
			t.Fatalf("%s lacks %q", e.file, e.from)
		}
	}
	fsys := fstest.MapFS{}
	for name, text := range files {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := errors.Join(os.RemoveAll(tr.dir), os.CopyFS(tr.dir, fsys)); err != nil {
		t.Fatal(err)
	}
}

// analyze returns the exported fields of the result as text, and the name of its first phase.
func (tr *tree) analyze(t *testing.T, cache string) (result []byte, phase string) {
	t.Helper()
	res, err := runner.Analyze(t.Context(), runner.Config{Dir: tr.dir, Patterns: []string{"./..."}, CacheDir: cache})
	if err != nil {
		t.Fatal(err)
	}
	phase, res.Stats.Phases = res.Stats.Phases[0].Name, nil
	if result, err = json.MarshalIndent(res, "", "\t"); err != nil {
		t.Fatal(err)
	}
	return bytes.ReplaceAll(result, []byte("[]"), []byte("null")), phase // the cache does not tell them apart
}
