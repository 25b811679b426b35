package atomicfile

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// contents returns the content of each file in dir, and "-> name" for a link.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	out := map[string]string{}
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		if link, err := os.Readlink(name); err == nil {
			out[e.Name()] = "-> " + link
			continue
		}
		data, err := os.ReadFile(name)
		must(t, err)
		out[e.Name()] = string(data)
	}
	return out
}

func TestAllOrNone(t *testing.T) {
	before := map[string]string{"a": "old", "b": "old", "c": "old", "followed": "-> b", "replaced": "-> c"}
	after := map[string]string{"a": "new", "b": "new", "c": "old", "followed": "-> b", "replaced": "new", "created": "new"}
	for _, test := range []struct {
		name                        string
		old                         string
		early, late, failLastRename bool
		ok                          bool
	}{
		{name: "success", old: "old", ok: true},
		{name: "changed on disk", old: "older"},
		{name: "signal while staging", old: "old", early: true},
		{name: "signal while renaming", old: "old", late: true, ok: true},
		{name: "failed rename", old: "old", failLastRename: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for _, name := range []string{"a", "b", "c"} {
				must(t, os.WriteFile(name, []byte("old"), 0o640))
			}
			if err := errors.Join(os.Symlink("b", "followed"), os.Symlink("c", "replaced")); err != nil {
				t.Skip(err)
			}
			data := []byte("new")
			files := []File{
				{Name: "created", Data: data},
				{Name: "followed", Data: data},
				{Name: "replaced", Data: data, NoFollow: true},
				{Name: "a", Data: data, Old: []byte(test.old)},
			}
			signals := make(chan os.Signal, len(files))
			if test.early {
				signals <- os.Interrupt
			}
			err := writeAll(files, signals, func(from, to string) error {
				if test.late {
					signals <- os.Interrupt
				}
				if test.failLastRename && to == "a" {
					return os.ErrPermission
				}
				return os.Rename(from, to)
			})
			want := before
			if test.ok {
				want = after
			}
			if got := contents(t, "."); (err == nil) != test.ok || !maps.Equal(got, want) {
				t.Errorf("error %v, files %v, want %v", err, got, want)
			}
		})
	}
}

func TestWriteFileToDevice(t *testing.T) {
	must(t, Check(os.DevNull))
	must(t, WriteFile(os.DevNull, []byte("x")))
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode().IsRegular() {
		t.Errorf("%s was replaced", os.DevNull)
	}
}

// TestSignal signals a child process as soon as its first temporary file appears.
func TestSignal(t *testing.T) {
	const count, variable = 200, "ATOMICFILE_TEST_DIR"
	if dir := os.Getenv(variable); dir != "" {
		var files []File
		for i := range count {
			files = append(files, File{Name: filepath.Join(dir, fmt.Sprint(i)), Data: []byte("new")})
		}
		must(t, WriteAll(files))
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("cannot send signals")
	}
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		dir := t.TempDir()
		cmd := exec.Command(os.Args[0], "-test.run=^TestSignal$")
		cmd.Env = append(os.Environ(), variable+"="+dir)
		must(t, cmd.Start())
		done := make(chan error, 1)
		go func() { done <- cmd.Wait() }()
		for len(done) == 0 {
			if entries, _ := os.ReadDir(dir); len(entries) > 0 {
				break
			}
		}
		_ = cmd.Process.Signal(sig) // the child may have finished
		<-done
		names := slices.Sorted(maps.Keys(contents(t, dir)))
		if len(names) > 0 && (len(names) != count || names[0] != "0") {
			t.Errorf("%v left %v", sig, names)
		}
	}
}
