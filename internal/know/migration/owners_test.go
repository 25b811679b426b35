package migration

import (
	"fmt"
	"maps"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/repo"
)

func TestWhoseMigrationsApply(t *testing.T) {
	const bare, keyed, other = "CREATE TABLE t (k text);", "CREATE TABLE t (k text PRIMARY KEY);", "CREATE TABLE u (k text);"
	for name, test := range map[string]struct {
		files tree
		keys  string
	}{
		"own before another service's": {tree{"orders/schema.sql": bare, "billing/1.sql": keyed}, "[]"},
		"own before a shared module's": {tree{"orders/1.sql": bare, "kit/1.sql": keyed}, "[]"},
		"own before the repository's":  {tree{"orders/1.sql": bare, "db/init.sql": keyed}, "[]"},
		"a lone script is no history":  {tree{"orders/fixture.sql": bare, "db/1.sql": keyed}, "[[k]]"},
		"an index from outside":        {tree{"orders/1.sql": bare, "db/1.sql": "CREATE UNIQUE INDEX i ON t (k);"}, "[[k]]"},
		"a table of a shared module":   {tree{"orders/1.sql": other, "kit/1.sql": keyed}, "[[k]]"},
		"a table of another service":   {tree{"orders/1.sql": other, "billing/1.sql": keyed}, "unknown"},
		"no database of its own":       {tree{"billing/1.sql": keyed}, "[[k]]"},
		"shared before another's":      {tree{"kit/1.sql": bare, "billing/1.sql": keyed}, "[]"},
	} {
		maps.Copy(test.files, tree{"orders/go.mod": "", "billing/go.mod": "", "kit/go.mod": ""})
		root := test.files.write(t)
		s := New(nil, []string{root}, nil, nil)
		s.Scope = repo.Scope{Home: filepath.Join(root, "orders"), Shared: []string{filepath.Join(root, "kit")}}
		got := "unknown"
		if table := s.Table("t"); table != nil {
			got = fmt.Sprint(table.Keys)
		}
		if got != test.keys {
			t.Errorf("%s: the keys are %s, want %s", name, got, test.keys)
		}
	}
}
