package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// setup changes to a folder with the files of testdata/corpus.txtar, in which
// each report has become a saved result, and returns the expected output.
func setup(t *testing.T) (want string) {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/corpus.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for i, f := range archive.Files {
		if strings.HasSuffix(f.Name, "/lint.json") {
			if archive.Files[i].Data, err = json.Marshal(build.Result{Output: string(f.Data)}); err != nil {
				t.Fatal(err)
			}
		}
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	return string(archive.Comment)
}

func TestScore(t *testing.T) {
	want := setup(t)
	var got strings.Builder
	if err := run(strings.Fields("-labels . -build saved -only shop -list"), &got); err != nil {
		t.Fatal(err)
	}
	if got.String() != want {
		t.Errorf("got:\n%s\nwant:\n%s", &got, want)
	}
}

func TestClear(t *testing.T) {
	setup(t)
	var got strings.Builder
	if err := run(strings.Fields("-labels . -build saved -only shop -clear"), &got); err != nil {
		t.Fatal(err)
	}
	if want := "100.0% (21-100)"; !strings.Contains(got.String(), want) {
		t.Errorf("the recall is not %s, for one bug of one:\n%s", want, &got)
	}
}

func TestErrors(t *testing.T) {
	setup(t)
	for args, want := range map[string]string{
		"":                   "o+absent: not scored: no saved result",
		"-only nothing":      "no module was scored",
		"-extra label.jsonl": `label.jsonl:2: label "maybe" is neither bug nor ok`,
		"-extra place.jsonl": `place.jsonl:1: "a.go" is not of the form file:line`,
	} {
		err := run(strings.Fields("-labels . -build saved "+args), t.Output())
		if err == nil || err.Error() != want {
			t.Errorf("%q: got error %v, want %s", args, err, want)
		}
	}
}

func TestProportion(t *testing.T) {
	for counts, want := range map[[2]int]string{
		{0, 0}: "-", {0, 10}: "0.0% (0-28)", {39, 50}: "78.0% (65-87)", {12, 12}: "100.0% (76-100)",
	} {
		if got := proportion(counts[0], counts[1]); got != want {
			t.Errorf("proportion of %v = %s, want %s", counts, got, want)
		}
	}
}

// TestCorpus checks that the labels of the repository are all scorable.
func TestCorpus(t *testing.T) {
	modules, err := readCorpus(filepath.Join("..", "..", "corpus", "labels"), "")
	if err != nil || len(modules) == 0 {
		t.Fatalf("%d modules, error %v", len(modules), err)
	}
	for _, m := range modules {
		for _, l := range m.labels {
			if l.Rule.analyzer() == "" {
				t.Errorf("%s %s: no analyzer for %s", m.Repo, l.Position, l.Rule)
			}
		}
	}
}
