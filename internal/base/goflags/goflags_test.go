package goflags

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
)

func TestClean(t *testing.T) {
	for _, test := range []struct{ environment, stored, want string }{
		{"-mod=mod  -tags=json", "", "-mod=mod  -tags=json"},
		{"-json", "", " "},
		{"--json=Dir -mod=vendor\t-u=patch", "", " -mod=vendor"},
		{`'-f={{.Dir}} {{.Name}}' "-tags=a b" "-x"`, "", ` "-tags=a b"`},
		{`'-ldflags=-s -w' -w`, "", ` '-ldflags=-s -w'`},
		{"json -m", "", " json"}, // the go command reports it
		{"", "-race -changed", " -race"},
		{"", "-race", ""},
		{"-race", "-json -tags=a", "-race"},
		{"-json", "-tags=a", " "},
	} {
		file := filepath.Join(t.TempDir(), "env")
		if err := os.WriteFile(file, []byte("GOPROXY=off\nGOFLAGS="+test.stored+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := envvar.Get(Clean([]string{"GOENV=" + file, "GOFLAGS=" + test.environment}), "GOFLAGS"); got != test.want {
			t.Errorf("GOFLAGS=%q, and %q stored: got %q, want %q", test.environment, test.stored, got, test.want)
		}
	}
}

func TestEnvFile(t *testing.T) {
	home := t.TempDir()
	for _, vars := range [][]string{nil, {"GOENV=off"}, {"XDG_CONFIG_HOME=", "HOME=" + home}, {"XDG_CONFIG_HOME=" + home}} {
		cmd := exec.Command("go", "env", "GOENV")
		cmd.Env = slices.Concat(os.Environ(), vars, []string{"GOFLAGS= ", "GOTOOLCHAIN=local", "TEST_TELEMETRY_DIR=" + os.DevNull})
		out, err := cmd.Output()
		if got, want := envFile(cmd.Env), strings.TrimSpace(string(out)); err != nil || got != want {
			t.Errorf("%q: got %q, but go env says %q, %v", vars, got, want, err)
		}
	}
}
