package load

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOverlayInGOFLAGSIsRefused(t *testing.T) {
	for flags, isRefused := range map[string]bool{"-overlay=o.json": true, `-race "--overlay=a b.json"`: true, "-overlay=o.json -overlay=": false} {
		err := CheckEnv(t.Context(), Config{Dir: write(t, "-- o.json --\n{}\n-- a b.json --\n{}\n"), Env: []string{"GOFLAGS=" + flags}})
		if got := err != nil && strings.Contains(err.Error(), "-overlay"); got != isRefused {
			t.Errorf("%s: got the error %v", flags, err)
		}
	}
}

func TestGOFLAGSOfOtherCommands(t *testing.T) {
	const flags = `-json=Dir '-f={{.Dir}} x' --m -e -deps -test -find -u=patch -n -x -v -w -changed -compiled -export ` +
		`-retracted -versions -reuse=none -C=none -cover -tags=wanted`
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/m\n\ngo 1.22\n",
		"a/a.go": "//go:build wanted\n\npackage a\n\nimport _ \"example.com/m/b\"\n",
		"b/b.go": "package b\n",
		"env":    "GOFLAGS=" + flags + "\n",
	} {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for source, env := range map[string][]string{
		"environment": {"GOFLAGS=" + flags},
		"go env -w":   {"GOFLAGS=", "GOENV=" + filepath.Join(dir, "env")},
	} {
		res, err := Load(t.Context(), Config{Dir: dir, Patterns: []string{"./a"}, Whole: true, Env: append(env, "GOWORK=off")})
		if err != nil {
			t.Fatalf("%s: %v", source, err)
		}
		if len(res.Errors) > 0 || len(res.Packages) != 2 || res.Packages[0].Target || !res.Packages[1].Target || res.GoVersion == "" {
			t.Errorf("%s: got %d packages, errors %v and version %q; want b and the target a", source, len(res.Packages), res.Errors, res.GoVersion)
		}
	}
}
