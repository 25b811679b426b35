package catalog

import (
	"slices"
	"testing"
)

func TestTraitsNameLibraries(t *testing.T) {
	c, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	entries := c.Entries()
	for name := range traits() {
		if name != SQLBoilerModels && !slices.ContainsFunc(entries, func(e Entry) bool { return e.Library == name }) {
			t.Errorf("traits.yaml describes %s, which no library file names", name)
		}
	}
}

func TestMissingRowOf(t *testing.T) {
	if m := MissingRowOf("github.com/jackc/pgx/v5/pgxpool"); m == nil || m.Error != "github.com/jackc/pgx/v5.ErrNoRows" {
		t.Errorf("got %v for pgxpool", m)
	}
	if m := MissingRowOf("github.com/jinzhu/gorm"); m != nil {
		t.Errorf("got %v for a library that is not listed", m)
	}
}
