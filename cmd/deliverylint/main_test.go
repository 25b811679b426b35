package main

import (
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/deliverylint/deliverylint/internal/base/slowtest"
)

func TestMain(m *testing.M) {
	if strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") == "git" {
		os.Exit(replayGit())
	}
	testscript.Main(shortAware{m}, map[string]func(){"deliverylint": main, "cacheprog": cacheprog})
}

// shortAware reads the flags of go test only when the binary runs tests, and not as a command of a script.
type shortAware struct{ *testing.M }

func (m shortAware) Run() int {
	slowtest.SkipIfShort()
	return m.M.Run()
}

// TestScripts runs the command as a user would, in a folder that holds the
// files of the script. The go command in it works offline on the caches of the
// machine.
func TestScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the command hundreds of times")
	}
	runScripts(t, "testdata", false)
}

// TestSlowScripts runs the scripts that call go vet, which analyzes
// the standard library again for each build of the command.
func TestSlowScripts(t *testing.T) { runScripts(t, "testdata", true) }

var callsVet = regexp.MustCompile(`(?m)^[^#\n]*\bgo vet `)

func runScripts(t *testing.T, dir string, withVet bool) {
	scripts, err := filepath.Glob(dir + "/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	scripts = slices.DeleteFunc(scripts, func(name string) bool {
		text, err := os.ReadFile(name)
		return err == nil && callsVet.Match(text) != withVet // testscript reports the error
	})
	caches := goEnv(t, "GOCACHE", "GOMODCACHE", "GOTOOLCHAIN")
	testscript.Run(t, testscript.Params{
		Files: scripts,
		Setup: func(env *testscript.Env) error {
			env.Vars = append(env.Vars, caches...)
			// The standard library has the Makefile's flags, so it is compiled already. The other packages
			// get a unique flag without effect, or go vet would replay the file names of an earlier script.
			env.Setenv("GOFLAGS", "-trimpath -gcflags=all=-D="+rand.Text()+" -gcflags=std=-dwarf=false")
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Setenv("GOWORK", "")
			env.Setenv("GOPROXY", "off")
			env.Setenv("GOSUMDB", "off")
			env.Setenv("DELIVERYLINT_CACHE", filepath.Join(env.WorkDir, ".cache"))
			env.Setenv("TERM", "dumb")
			tool, err := exec.LookPath("deliverylint")
			env.Setenv("VETTOOL", tool)
			return err
		},
		RequireExplicitExec: true,
		UpdateScripts:       os.Getenv("UPDATE") != "",
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits":     exits,
			"paste":     paste,
			"slashes":   slashes,
			"ids":       ids,
			"replace":   replace,
			"repeat":    repeat,
			"libraries": libraries,
			"wired":     wired,
		},
	})
}

// exits runs a program and checks its exit code: exits 2 deliverylint ./...
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARGS")
	}
	err := ts.Exec(args[1], args[2:]...)
	code := "0"
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		code = strings.TrimPrefix(exit.ProcessState.String(), "exit status ")
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if code != args[0] {
		ts.Fatalf("exit code %s, want %s", code, args[0])
	}
}

// paste gives a shell the command that the last program has printed, and checks its exit code.
// The command is the first group of the pattern: paste CODE PATTERN
func paste(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: paste CODE PATTERN")
	}
	m := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout") + ts.ReadFile("stderr"))
	if m == nil {
		ts.Fatalf("no command matches %s", args[1])
	}
	exits(ts, false, []string{args[0], "sh", "-c", m[1]})
}

// repeat puts copies of a line in place of the comment "// repeat": repeat FILE COUNT LINE
func repeat(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: repeat FILE COUNT LINE")
	}
	n, err := strconv.Atoi(args[1])
	ts.Check(err)
	text := strings.Replace(ts.ReadFile(args[0]), "// repeat", strings.Repeat(args[2]+"\n", n), 1)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o666))
}

// slashes fails if one of the files holds the script's folder as a path.
func slashes(ts *testscript.TestScript, neg bool, args []string) {
	for _, name := range args {
		if strings.Contains(ts.ReadFile(name), filepath.ToSlash(ts.Getenv("WORK"))) != neg {
			ts.Fatalf("%s holds absolute paths", name)
		}
	}
}

func goEnv(t *testing.T, names ...string) []string {
	t.Helper()
	out, err := exec.Command("go", append([]string{"env"}, names...)...).Output()
	if err != nil {
		t.Fatalf("go env: %v", err)
	}
	var vars []string
	for i, value := range strings.Split(strings.TrimSpace(string(out)), "\n") {
		vars = append(vars, names[i]+"="+value)
	}
	return vars
}
