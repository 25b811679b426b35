package main

import (
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"
)

// libraries makes the current directory the module example.org/testdata, which requires the
// real client libraries that the rules are tested with. The go command may download them.
func libraries(ts *testscript.TestScript, _ bool, _ []string) {
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join("..", "..", "analysistest", "testdata", name))
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(name), data, 0o666))
	}
	ts.Setenv("GOPROXY", os.Getenv("GOPROXY"))
}
