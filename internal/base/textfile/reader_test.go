package textfile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestAccessIsStale(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "a.sql")
	write := func(name, text string) func() error {
		return func() error { return os.WriteFile(name, []byte(text), 0o666) }
	}
	for _, step := range []struct {
		name string
		do   func() error
		want []operation
	}{
		{"create", write(name, ""), []operation{opExists, opGlob, opRead, opWalk}},
		{"edit", write(name, "x"), []operation{opRead, opWalk}},
		{"touch", write(name, "x"), nil},
		{"create another kind", write(name+".txt", "x"), nil},
		{"outgrow the limit", write(name, "xxxxx"), []operation{opRead, opWalk}},
		{"rename", func() error { return os.Rename(name, name+".sql") }, []operation{opExists, opGlob, opRead, opWalk}},
	} {
		var r Reader
		r.Exists(name)
		r.Glob(dir, "*.sql")
		_, _ = r.ReadFile(name, 4)
		r.Walk(dir, Search{Include: []string{"*.sql"}, FileSize: 4, TotalSize: MiB, Files: 9, Dirs: 9}, func(_, _ string) {})
		if err := step.do(); err != nil {
			t.Fatal(err)
		}
		var stale []operation
		for _, a := range r.Accesses() {
			if Overlay(nil).IsStale(a) {
				stale = append(stale, a.Op)
			}
		}
		if !slices.Equal(stale, step.want) {
			t.Errorf("%s: stale operations are %v, want %v", step.name, stale, step.want)
		}
	}
}
