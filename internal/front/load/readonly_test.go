package load

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/cache"
)

// texts returns the text of each regular file of the module and its neighbors.
func (lab *cacheLab) texts() map[string]string {
	texts := map[string]string{}
	lab.check(filepath.WalkDir(lab.dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(name)
		texts[name] = string(data)
		return err
	}))
	return texts
}

func TestLoadWritesNoFile(t *testing.T) {
	lab := newCacheLab(t)
	var (
		workspace = change{file: "go.work", to: "go 1.24\n\nuse ./app\n\nuse (\n\t\"./shared\" // quoted\n)\n\nreplace fork.org/fork => ./fork\n"}
		usesFork  = change{file: "app/forked.go", to: "package app\n\nimport _ \"fork.org/fork\"\n"}
		noSums    = change{remove: "app/go.sum"}
		updates   = change{env: "GOFLAGS=-mod=mod"}
	)
	for name, test := range map[string]struct {
		changes []change
		overlay string // a file that is empty in it
	}{
		"no go.work.sum":             {changes: []change{workspace, usesFork, noSums}},
		"incomplete go.work.sum":     {changes: []change{workspace, noSums, {file: "go.work.sum", to: "\n"}}},
		"go.work.sum of a revision":  {changes: []change{workspace, noSums}, overlay: "go.work.sum"},
		"one package of a workspace": {changes: []change{workspace, noSums, {pattern: "."}}},
		"one file of a workspace":    {changes: []change{workspace, noSums, {pattern: "app.go"}}},
		"no go.sum":                  {changes: []change{updates, noSums}},
		"no go.sum for one package":  {changes: []change{updates, noSums, {pattern: "."}}},
		"missing requirement":        {changes: []change{updates, {file: "app/go.mod", from: "example.com/shared v0.0.0"}}},
	} {
		cfg := lab.apply(test.changes...)
		if test.overlay != "" {
			cfg.Overlay = map[string][]byte{filepath.Join(lab.dir, test.overlay): {}}
		}
		before := lab.texts()
		for _, cfg.Cache = range []*cache.Cache{nil, cache.Open(t.TempDir())} {
			if res, err := Load(t.Context(), cfg); err != nil {
				t.Errorf("%s: %v", name, err)
			} else if len(res.Errors) > 0 || res.Types["lib.org/lib"] == nil {
				t.Errorf("%s: got the errors %v, and the library %v", name, res.Errors, res.Types["lib.org/lib"])
			}
		}
		if !maps.Equal(lab.texts(), before) {
			t.Errorf("%s: a file has changed", name)
		}
	}
}
