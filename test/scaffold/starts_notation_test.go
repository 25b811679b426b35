package scaffold_test

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file reads the notation of testdata/starts. A file there is a list of sections, each below a
// line "-- HEADING --". The text before the first section, and the lines that start with #, are comments.
//
// In service.txt and in the file of a form, a section defines a macro, and the form's takes precedence.
// $NAME<a, b> stands for the section NAME<x, y>, with a for $x and b for $y.
//
// A case, like the macros BEFORE and BY_HAND, is a list of edits. Its first lines, if any, replace main.go.
// The lines after "== FILE" replace that file, which is deleted if there are none. Those after
// "== FILE: OLD" replace the only occurrence of OLD. Package clauses and imports are added.

type section struct{ heading, body string }

var (
	sectionHeading = regexp.MustCompile(`(?m)^-- (.*) --$`)
	sectionComment = regexp.MustCompile(`(?m)^#.*\n`)
	editHeading    = regexp.MustCompile(`(?m)^== (.*)$`)
	macroUse       = regexp.MustCompile(`\$([A-Z_]+)(?:<([^<>\n]*)>)?`)
	fileHeader     = regexp.MustCompile(`(?s)\Apackage \w+\s+import (\(.*?\)|"[^"]*")`)
)

// splitAt returns the text before the first heading, and the sections.
func splitAt(heading *regexp.Regexp, text string) (first string, sections []section) {
	bodies := heading.Split(text, -1)
	for i, match := range heading.FindAllStringSubmatch(text, -1) {
		sections = append(sections, section{match[1], strings.TrimSpace(bodies[i+1])})
	}
	return strings.TrimSpace(bodies[0]), sections
}

func readSections(t *testing.T, name string) []section {
	t.Helper()
	text := read(t, filepath.Join("testdata", "starts", name+".txt"))
	_, sections := splitAt(sectionHeading, sectionComment.ReplaceAllString(text, ""))
	return sections
}

type definition struct {
	params []string
	body   string
}

type macros map[string]definition

// readMacros reads the named files, of which a later one takes precedence.
func readMacros(t *testing.T, names ...string) macros {
	t.Helper()
	all := macros{}
	for _, name := range names {
		for _, s := range readSections(t, name) {
			use := macroUse.FindStringSubmatch("$" + s.heading)
			all[use[1]] = definition{macroArgs(use[2]), s.body}
		}
	}
	return all
}

func macroArgs(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ", ")
}

func (all macros) expand(t *testing.T, text string) string {
	t.Helper()
	return macroUse.ReplaceAllStringFunc(text, func(text string) string {
		use := macroUse.FindStringSubmatch(text)
		m, ok := all[use[1]]
		args := macroArgs(use[2])
		if !ok || len(args) != len(m.params) {
			t.Fatalf("no macro fits %s", text)
		}
		var pairs []string
		for i, param := range m.params {
			pairs = append(pairs, "$"+param, args[i])
		}
		return all.expand(t, strings.NewReplacer(pairs...).Replace(m.body))
	})
}

// apply makes a list of edits in dir.
func (all macros) apply(t *testing.T, dir, list string) {
	t.Helper()
	main, edits := splitAt(editHeading, all.expand(t, list))
	if main != "" {
		edits = slices.Insert(edits, 0, section{"main.go", main})
	}
	for _, edit := range edits {
		name, old, isPartial := strings.Cut(edit.heading, ": ")
		file, text := filepath.Join(dir, name), edit.body
		if isPartial {
			text = fileHeader.ReplaceAllString(read(t, file), "")
			if n := strings.Count(text, old); n != 1 {
				t.Fatalf("%s has %q %d times:\n%s", name, old, n, text)
			}
			text = strings.Replace(text, old, edit.body, 1)
		}
		switch {
		case text == "":
			must(t, os.Remove(file))
		case path.Base(name) == "main.go":
			write(t, file, completeFile(t, "main", text))
		case path.Ext(name) == ".go":
			write(t, file, completeFile(t, path.Dir(name), text))
		default:
			write(t, file, text+"\n")
		}
	}
}

var importable = []string{
	"context", "database/sql", "errors", "flag", "fmt", "log", "net", "net/http", "os", "os/signal", "sync/atomic", "time",
	"example.com/written/dbtx", "example.com/written/outbox", "example.com/written/shop",
	"github.com/nats-io/nats.go", "github.com/nats-io/nats.go/jetstream", "golang.org/x/sync/errgroup",
	"go.mongodb.org/mongo-driver/v2/bson", "go.mongodb.org/mongo-driver/v2/mongo", "go.mongodb.org/mongo-driver/v2/mongo/options",
}

// completeFile makes a formatted file of declarations.
func completeFile(t *testing.T, pkg, decls string) string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", "package "+pkg+"\n"+decls, 0)
	if err != nil {
		t.Fatalf("%v in:\n%s", err, decls)
	}
	var imports strings.Builder
	for _, imported := range importable {
		name := strings.TrimSuffix(path.Base(imported), ".go")
		if slices.ContainsFunc(file.Unresolved, func(id *ast.Ident) bool { return id.Name == name }) {
			fmt.Fprintf(&imports, "%q\n", imported)
		}
	}
	source, err := format.Source(fmt.Appendf(nil, "package %s\n\nimport (\n%s)\n\n%s\n", pkg, &imports, decls))
	must(t, err)
	return string(source)
}
