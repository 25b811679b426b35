package main

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// ids sets one variable to the ID of each question in the last output: ids FIRST SECOND
func ids(ts *testscript.TestScript, _ bool, names []string) {
	var doc struct{ Questions []struct{ ID string } }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &doc))
	if len(doc.Questions) != len(names) {
		ts.Fatalf("%d questions, want %d", len(doc.Questions), len(names))
	}
	for i, name := range names {
		ts.Setenv(name, doc.Questions[i].ID)
	}
}

// replace edits a file: replace FILE OLD NEW. NEW may have the escapes of a Go string.
func replace(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s does not contain %q", args[0], args[1])
	}
	with, err := strconv.Unquote(`"` + args[2] + `"`)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, args[1], with, 1)), 0o666))
}
