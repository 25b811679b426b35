package cache

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func paths(dir string) []string {
	names, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
	return names
}

func TestKeyIncludesTool(t *testing.T) {
	c := Open(t.TempDir())
	Put(c, "k", new("\xff"))
	if got := Get[string](c, "k"); got == nil || *got != "\xff" {
		t.Fatalf("Get = %v, want the stored value", got)
	}
	c.tool = []byte("another build")
	if Get[string](c, "k") != nil {
		t.Error("another build got the value")
	}
}

func TestEntriesArePrivate(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("modes mean nothing")
	}
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o755))
	Put(Open(dir), "k", new("source"))
	if len(paths(dir)) == 0 {
		t.Error("nothing was stored")
	}
	for _, name := range paths(dir) {
		info, err := os.Stat(filepath.Dir(name))
		if must(t, err); info.Mode().Perm() != 0o700 {
			t.Errorf("the folder of %s has the mode %v", name, info.Mode())
		}
	}
}

func TestCorruptEntry(t *testing.T) {
	c := Open(t.TempDir())
	Put(c, "k", new("value"))
	for _, name := range paths(c.dir) {
		data, err := os.ReadFile(name)
		must(t, err)
		for _, damaged := range []string{"", string(data[:5]), string(data) + "x", string(data[:len(data)-1]) + "x"} {
			must(t, os.WriteFile(name, []byte(damaged), 0o666))
			if Get[string](c, "k") != nil {
				t.Errorf("Get accepted %q", damaged)
			}
			if Put(c, "k", new("value")); Get[string](c, "k") == nil {
				t.Errorf("Put did not replace %q", damaged)
			}
		}
	}
}

func TestTrim(t *testing.T) {
	c := Open(t.TempDir())
	Put(c, "used", new(1))
	_, one := Usage(c.dir)
	Put(c, "unused", new(2))
	foreign := filepath.Join(c.dir, "ab", "notes-a")
	must(t, os.WriteFile(foreign, nil, 0o666))
	for _, name := range paths(c.dir) {
		must(t, os.Chtimes(name, time.Time{}, time.Now().Add(-48*time.Hour)))
	}
	Get[int](c, "used")
	must(t, Trim(c.dir, one))
	if Get[int](c, "used") == nil || Get[int](c, "unused") != nil {
		t.Error("Trim did not keep exactly the recently used entry")
	}
	must(t, Trim(c.dir, 0))
	if left := paths(c.dir); len(left) != 1 || left[0] != foreign {
		t.Errorf("Trim left %v, want only %s", left, foreign)
	}
}

// Separately opened caches share only the directory, as processes do.
func TestConcurrentUse(t *testing.T) {
	dir := t.TempDir()
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			c := Open(dir)
			for i := range 20 {
				key := fmt.Sprint(i % 3)
				want := strings.Repeat(key, 100_000)
				Put(c, key, &want)
				if got := Get[string](c, key); got != nil && *got != want {
					t.Errorf("wrong value for key %s", key)
				}
				if err := Trim(dir, 150_000); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
}
