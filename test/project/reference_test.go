package project

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// This file generates the pages of docs/reference that describe commands, settings, JSON and faults.

var update = flag.Bool("update", false, "write the generated pages of docs/reference")

// TestReference fails if a generated page differs from its source. With -update, it writes the page.
func TestReference(t *testing.T) {
	for _, page := range []struct {
		name, source string
		generate     func(*testing.T) string
	}{
		{"commands", "the help of the commands", commandsPage},
		{"settings", "docs/schema.json", settingsPage},
		{"json", "the types in internal/cli/report", jsonPage},
		{"faults", faultTable, faultsPage},
	} {
		t.Run(page.name, func(t *testing.T) {
			file := "docs/reference/" + page.name + ".md"
			want := "<!-- Generated from " + page.source + " by `make docs`. Do not edit. -->\n\n" + page.generate(t)
			if *update {
				if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if pages(t)[file] != want {
				t.Errorf("%s is stale: run make docs", file)
			}
		})
	}
}

func commandsPage(t *testing.T) string {
	var page strings.Builder
	page.WriteString("# Commands\n\nThis page shows the help of each command. " +
		"[Reading and fixing a finding](../linter/findings.md) explains the daily use.\n")
	transcript := func(topic string) {
		help, ok := runCommand(t, "help", topic)
		if !ok {
			t.Errorf("help %s: %s", topic, help)
		}
		fmt.Fprintf(&page, "\n```console\n$ deliverylint help %s\n%s```\n", topic, help)
	}
	transcript("commands")
	for _, command := range commandNames(t) {
		fmt.Fprintf(&page, "\n## %s\n", command)
		transcript(command)
	}
	return page.String()
}

// A setting is a node of the JSON Schema of the settings file.
type setting struct {
	Description          string
	Type                 json.RawMessage // a name, or a list of names
	Enum                 []string
	Properties           map[string]setting
	Items                *setting
	AdditionalProperties json.RawMessage // the schema of a map's values, or false
}

// guides names the page that explains each section of the settings file with examples.
var guides = map[string]string{
	"rules": suppressing, "paths": suppressing, "topics": suppressing, "publishers": suppressing, "tables": suppressing,
	"assume": describing, "outbox": describing, "inbox": describing, "messages": describing, "doubtful": describing, "guesses": describing,
	"require": advanced, "functions": advanced, "types": addingLibrary, "handlers": addingLibrary,
}

const (
	suppressing   = "[Suppressing findings](../linter/suppressing.md)"
	describing    = "[Describing code](../linter/describing-code.md)"
	advanced      = "[Advanced features](../linter/advanced.md)"
	addingLibrary = "[Adding a library](adding-a-library.md)"
)

func settingsPage(t *testing.T) string {
	data, err := os.ReadFile("docs/schema.json")
	if err != nil {
		t.Fatal(err)
	}
	var root setting
	if err := json.Unmarshal(data, &root); err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	page.WriteString("# Settings\n\nSettings are optional. They go into the file `.deliverylint.yml`, beside your `go.mod`:\n\n" +
		"```yaml\nrules:\n  assignstate: \"off\"\ntopics:\n  presence.*: {delivery: best-effort, reason: clients poll every minute}\n```\n\n" +
		"This page lists the keys. In a key, `NAME` stands for a name that you choose, such as `presence.*` above. " +
		"After an edit, `deliverylint config check` shows which results each setting changes.\n\n" +
		"For completion in an editor, save [the JSON Schema](../schema.json), " +
		"and start the settings file with `# yaml-language-server: $schema=PATH`.\n")
	for _, name := range slices.Sorted(maps.Keys(root.Properties)) {
		section := root.Properties[name]
		fmt.Fprintf(&page, "\n## %s\n\n%s", name, escapeStars(section.Description))
		if guide, ok := guides[name]; ok {
			fmt.Fprintf(&page, " %s has examples.", guide)
		}
		page.WriteString("\n")
		if rows := section.rows(t, name); len(rows) > 0 {
			page.WriteString("\n| Key | Value | Meaning |\n|---|---|---|\n" + strings.Join(rows, ""))
		}
	}
	return page.String()
}

// rows returns a table row for each key at or below s that has a description or a fixed set of values.
func (s setting) rows(t *testing.T, key string) []string {
	var rows []string
	isSection := !strings.Contains(key, ".")
	if len(s.Enum) > 0 || s.Description != "" && !isSection {
		meaning := s.Description
		if isSection || meaning == "" {
			meaning = "See above."
		}
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", key, s.values(), escapeStars(meaning)))
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		rows = append(rows, s.Properties[name].rows(t, key+"."+name)...)
	}
	if s.Items != nil {
		rows = append(rows, s.Items.rows(t, key+"[]")...)
	}
	if isMap := strings.HasPrefix(string(s.AdditionalProperties), "{"); isMap {
		var value setting
		if err := json.Unmarshal(s.AdditionalProperties, &value); err != nil {
			t.Fatal(err)
		}
		rows = append(rows, value.rows(t, key+".NAME")...)
	}
	return rows
}

func (s setting) values() string {
	switch kind := string(s.Type); {
	case len(s.Enum) > 0:
		return "`" + strings.Join(s.Enum, "`, `") + "`"
	case strings.Contains(kind, "array"):
		return "list"
	case strings.Contains(kind, "object"):
		return "map"
	case strings.Contains(kind, "boolean"):
		return "`true`, `false`"
	case kind == "":
		return "text or list"
	}
	return "text"
}

// escapeStars keeps Markdown from reading the wildcards of a plain text as emphasis.
func escapeStars(text string) string { return strings.ReplaceAll(text, "*", `\*`) }

// A jsonTypes holds the declarations of the structs that are written as JSON, by name.
type jsonTypes map[string]*ast.GenDecl

func jsonPage(t *testing.T) string {
	files, _ := filepath.Glob("internal/cli/report/*.go") // the pattern is valid
	types := jsonTypes{}
	for _, name := range append(files, "internal/cli/driver/handlers.go") {
		for _, decl := range declarations(t, name, token.TYPE) {
			types[decl.Specs[0].(*ast.TypeSpec).Name.Name] = decl
		}
	}
	var page strings.Builder
	page.WriteString("# JSON\n\n`deliverylint -f json` prints one object, [the document](#document). " +
		"The [compatibility policy](../about/compatibility.md) covers the fields on this page.\n\n" +
		"Paths use forward slashes. Lines and columns start at 1, and offsets start at 0. Columns and offsets count bytes. " +
		"A list is never null. A field that is marked as optional is left out if it has no value.\n\n" +
		"A command in a field repeats the flags of the run, such as `-C` and `-tags`. So run that command where you ran deliverylint.\n")

	// Each type is described once, in the order in which the fields first mention the types.
	queue := []string{"jsonDocument"}
	for i := 0; i < len(queue); i++ {
		queue = append(queue, types.describe(t, &page, queue[i], queue)...)
	}
	types.describe(t, &page, "handler", nil)
	return page.String()
}

// describe writes the section of one type. It returns the types of its fields that are not yet known.
func (types jsonTypes) describe(t *testing.T, page *strings.Builder, name string, known []string) (added []string) {
	title := jsonTitle(name)
	sentence := strings.TrimPrefix(oneLine(types[name].Doc), "A "+name)
	fmt.Fprintf(page, "\n## %s\n\nThe object `%s`%s\n\n| Field | Type | Contents |\n|---|---|---|\n", title, title, sentence)
	positions := map[string]string{"file": "The file.", "line": "The line.", "column": "The column."}
	for _, field := range types.fields(name) {
		tag, _ := strconv.Unquote(field.Tag.Value) // the parser has checked the literal
		key, options, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ",")
		contents := cmp.Or(oneLine(field.Doc), positions[key])
		if contents == "" {
			t.Errorf("the field %s of %s needs a comment", key, name)
		}
		kind, object := types.kind(field.Type)
		if options != "" {
			kind += ", optional"
		}
		if object != "" && !slices.Contains(known, object) && !slices.Contains(added, object) {
			added = append(added, object)
		}
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", key, kind, contents)
	}
	return added
}

// fields returns the JSON fields of a struct, including the fields of its embedded structs.
func (types jsonTypes) fields(name string) (list []*ast.Field) {
	for _, field := range types[name].Specs[0].(*ast.TypeSpec).Type.(*ast.StructType).Fields.List {
		switch {
		case len(field.Names) == 0:
			list = append(list, types.fields(field.Type.(*ast.Ident).Name)...)
		case field.Tag != nil:
			list = append(list, field)
		}
	}
	return list
}

// kind returns the JSON type of a Go type, and the name of the struct in it if that has a section.
func (types jsonTypes) kind(typ ast.Expr) (kind, object string) {
	switch typ := typ.(type) {
	case *ast.StarExpr:
		return types.kind(typ.X)
	case *ast.ArrayType:
		kind, object = types.kind(typ.Elt)
		return "list of " + kind, object
	case *ast.SelectorExpr:
		if typ.Sel.Name == "Totals" {
			return "object", ""
		}
	case *ast.Ident:
		switch title := jsonTitle(typ.Name); {
		case types[typ.Name] != nil:
			return fmt.Sprintf("[%s](#%s)", title, strings.ToLower(title)), typ.Name
		case typ.Name == "int":
			return "number", ""
		case typ.Name == "bool":
			return "boolean", ""
		}
	}
	return "string", ""
}

func jsonTitle(name string) string { return phrase.LowerFirst(strings.TrimPrefix(name, "json")) }

const faultTable = "deliverytest/internal/fault/table.go"

func faultsPage(t *testing.T) string {
	var page strings.Builder
	page.WriteString("# Names of faults\n\nThe test library uses these names in the names of subtests, and in the argument of `Accept`. " +
		"[Faults](../testing/faults.md) explains which bug each fault finds, and how to fix that bug.\n\n" +
		"In `Accept`, the words `fault` and `redelivery` each stand for a group of faults. The last column names the groups of each fault.\n\n" +
		"| Name | What the test does | Groups |\n|---|---|---|\n")
	groups := map[string]string{"": "", "AnyFault": "`fault`, `redelivery`", "Redelivery": "`redelivery`"}
	guide := pages(t)["docs/testing/faults.md"]
	for _, decl := range declarations(t, faultTable, token.VAR) {
		for _, spec := range decl.Specs {
			row := spec.(*ast.ValueSpec)
			name, class := faultFields(row)
			if name == "" {
				continue
			}
			if !strings.Contains(guide, "\n### "+name+"\n") {
				t.Errorf("docs/testing/faults.md does not explain the fault %s", name)
			}
			action := phrase.UpperFirst(strings.TrimPrefix(oneLine(row.Doc), row.Names[0].Name+" "))
			fmt.Fprintf(&page, "| [`%s`](../testing/faults.md#%s) | %s | %s |\n", name, strings.ReplaceAll(name, " ", "-"), action, groups[class])
		}
	}
	return page.String()
}

// faultFields returns the fields Name and Class of a row of the table of faults, or "" for those that it lacks.
func faultFields(row *ast.ValueSpec) (name, class string) {
	ast.Inspect(row, func(n ast.Node) bool {
		field, ok := n.(*ast.KeyValueExpr)
		if !ok {
			return true
		}
		switch field.Key.(*ast.Ident).Name {
		case "Name":
			name, _ = strconv.Unquote(field.Value.(*ast.BasicLit).Value) // the parser has checked the literal
		case "Class":
			class = field.Value.(*ast.Ident).Name
		}
		return false
	})
	return name, class
}

// declarations returns the declarations of a file that start with a keyword.
func declarations(t *testing.T, name string, keyword token.Token) []*ast.GenDecl {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	var list []*ast.GenDecl
	for _, decl := range file.Decls {
		if decl, ok := decl.(*ast.GenDecl); ok && decl.Tok == keyword {
			list = append(list, decl)
		}
	}
	return list
}

func oneLine(comment *ast.CommentGroup) string {
	return strings.Join(strings.Fields(comment.Text()), " ")
}
