package textfile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestReaderWithOverlay(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"changed.sql", "hidden.sql", "same.sql"} {
		if err := os.WriteFile(at(name), []byte("disk"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r := Reader{Overlay: Overlay{
		at("changed.sql"): []byte("overlay"), at("hidden.sql"): nil, at("added.sql"): []byte("overlay"), at("vendor/skipped.sql"): {},
	}}
	var walked []string
	r.Walk(dir, Search{Include: []string{"*.sql"}, FileSize: MiB, TotalSize: MiB, Files: 9, Dirs: 9}, func(path, text string) {
		walked = append(walked, filepath.Base(path)+" "+text)
	})
	if want := []string{"changed.sql overlay", "same.sql disk", "added.sql overlay"}; !slices.Equal(walked, want) {
		t.Errorf("Walk visited %q, want %q", walked, want)
	}
	if got, want := r.Glob(dir, "*.sql"), []string{"added.sql", "changed.sql", "same.sql"}; !slices.Equal(got, want) {
		t.Errorf("Glob = %q, want %q", got, want)
	}
	if _, err := r.ReadFile(at("hidden.sql"), MiB); !os.IsNotExist(err) || !r.Exists(at("added.sql")) {
		t.Errorf("reading a hidden file: %v; an added one must exist", err)
	}
	for _, a := range r.Accesses() {
		if r.Overlay.IsStale(a) || !Overlay(nil).IsStale(a) {
			t.Errorf("%+v must hold under the overlay, and only there", a)
		}
	}
}
