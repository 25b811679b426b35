package scratch

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestSweep(t *testing.T) {
	parent := t.TempDir()
	made := func(isKilled bool) string {
		d, err := New(parent, "nats")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { d.Remove() })
		if isKilled {
			d.Lock.Close()
		}
		return d.Path
	}
	unlocked := func(name string, age time.Duration) string {
		path := filepath.Join(parent, name)
		if err := os.Mkdir(path, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	stays := map[string]bool{
		made(false):                           true,
		made(true):                            false,
		unlocked("deliverytest-program-1", 0): true,
		unlocked("deliverytest-program-2", 2*time.Hour):     false,
		unlocked("deliverytest-logs-1", 2*time.Hour):        true,
		unlocked("deliverytest-program-notes", 2*time.Hour): true,
	}
	Sweep(parent)
	for path, want := range stays {
		if _, err := os.Stat(path); (err == nil) != want {
			t.Errorf("%s stays: %t", path, !want)
		}
	}
}
