package scaffold

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the recipe for MongoDB")

// TestRecipe checks that the recipe is what the command writes.
func TestRecipe(t *testing.T) {
	const recipe = "../../../recipes/mongooutbox/outbox.go"
	o := tree{}.options(t, Options{Spec: Spec{Driver: "mongo2"}})
	o.Dir = filepath.Join(filepath.Dir(o.Dir), "mongooutbox")
	p, err := NewMongoPlan(o)
	if err == nil && *update {
		err = os.WriteFile(recipe, p.Files[0].Data, 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
	if strings.ReplaceAll(readText(recipe), "\r\n", "\n") != string(p.Files[0].Data) {
		t.Errorf("%s is out of date: edit templates/mongo, and run make docs", recipe)
	}
}

func TestMongoPlan(t *testing.T) {
	const (
		v1, v2  = mongo1 + "/mongo", mongo2 + "/mongo"
		pq      = "github.com/lib/pq"
		needsV1 = "require " + mongo1 + " v1.17.0\n"
		needsV2 = "require " + mongo2 + " v2.1.0\n"
		forSQL  = "not for MongoDB"
	)
	earlier := importing(v1) + `func Open() { messages := db.Collection("outbox2", options.Collection()) }`
	earlier = strings.Replace(earlier, "package shop", "package outbox", 1)
	sqlOutbox := "package outbox\nconst insertMessage = ``"
	for name, c := range map[string]struct {
		files tree
		flags Options
		want  string // part of the error, or of the file
	}{
		"version 1":       {files: tree{"go.mod": needsV1, "a.go": importing(v1)}, want: "mongo.SessionContext"},
		"version 2":       {files: tree{"go.mod": needsV2 + needsV1, "a.go": importing(v2)}, want: `"` + v2 + `"`},
		"old version":     {files: tree{"go.mod": "require " + mongo1 + " v1.7.5\n"}, want: "WMajority"},
		"only its IDs":    {files: tree{"go.mod": "require " + mongo1 + " v1.17.0 // indirect\n", "a.go": importing(mongo1 + "/bson")}, want: forSQL},
		"beside SQL":      {files: tree{"go.mod": needsV1, "a.go": importing(v1, pq)}, want: forSQL},
		"named":           {files: tree{"a.go": importing(v1, pq)}, flags: Options{Spec: Spec{DB: MongoDB, Broker: "custom"}}, want: `"` + v1 + `"`},
		"SQL named":       {files: tree{"go.mod": needsV1}, flags: Options{Spec: Spec{DB: "mysql"}}, want: forSQL},
		"earlier for SQL": {files: tree{"go.mod": needsV1, "outbox/outbox.go": sqlOutbox}, want: forSQL},
		"earlier":         {files: tree{"go.mod": needsV1, "a.go": importing(v2, pq), "outbox/outbox.go": earlier}, want: `Collection("outbox2"`},
		"name taken":      {files: tree{"go.mod": needsV1, "a.go": importing(v1) + `const name = "outbox"`}, want: `Collection("outbox2"`},
		"folder taken":    {files: tree{"outbox/outbox.go": sqlOutbox}, flags: Options{Spec: Spec{DB: MongoDB}}, want: "holds an outbox for SQL"},
		"inbox":           {files: tree{"go.mod": needsV1}, flags: Options{Spec: Spec{Kind: "inbox"}}, want: "name it with -db"},
		"broker":          {files: tree{"go.mod": needsV1}, flags: Options{Spec: Spec{Broker: "nats"}}, want: "no generated publisher"},
		"tests":           {files: tree{"go.mod": needsV1}, flags: Options{Tests: true}, want: "no generated tests"},
		"migration":       {files: tree{"go.mod": needsV1}, flags: Options{MigrationsDir: "db"}, want: "leave out -migrations"},
		"other database":  {files: tree{}, flags: Options{Spec: Spec{DB: "mysql", Driver: "mongo"}}, want: "not for mysql"},
		"other driver":    {files: tree{}, flags: Options{Spec: Spec{DB: MongoDB, Driver: "gorm"}}, want: "not gorm"},
	} {
		got := forSQL
		if p, err := NewMongoPlan(c.files.options(t, c.flags)); err != nil {
			got = fmt.Sprint(err)
		} else if p != nil {
			got = string(p.Files[0].Data)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
