package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	sitter "github.com/smacker/go-tree-sitter"
	"github.com/smacker/go-tree-sitter/python"
	shell "mvdan.cc/sh/v3/syntax"
)

// A sampleParser checks the syntax of the samples in one language.
type sampleParser struct {
	parse func(text string) error
	// invalid is a text that parse must reject.
	invalid string
}

var sampleParsers = map[string]sampleParser{
	"sh":       {parseShell, "go vet $(which\n"},
	"starlark": {parseWith(python.GetLanguage()), "nogo(name = \n"}, // its syntax is a subset of Python's
}

// otherLanguages are not configuration, or are tested by test/project, test/tools/editors or
// test/scaffold.
var otherLanguages = []string{"console", "diff", "go", "json", "lua", "markdown", "sql", "text", "vim", "yaml", "yml"}

var (
	fencedSample    = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	indentedCommand = regexp.MustCompile(`(?m)^ {4}(?:\w+=\S+ )*(?:cp|deliverylint|export|git|go|make|npm) .*`)
)

func TestSamples(t *testing.T) {
	top, _ := filepath.Glob("../../*.md") // the patterns are valid
	docs, _ := filepath.Glob("../../docs/*/*.md")
	parsed := map[string]bool{}
	for _, page := range append(top, docs...) {
		data, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		check := func(language, text string) {
			if p, ok := sampleParsers[language]; ok {
				parsed[language] = true
				if err := p.parse(text); err != nil {
					t.Errorf("%s: %v\n%s", page, err, text)
				}
			} else if !slices.Contains(otherLanguages, language) {
				t.Errorf("%s: no test reads samples in the language %q", page, language)
			}
		}
		for _, m := range fencedSample.FindAllStringSubmatch(string(data), -1) {
			check(m[1], m[2])
		}
		for _, command := range indentedCommand.FindAllString(fencedSample.ReplaceAllString(string(data), ""), -1) {
			check("sh", command)
		}
	}
	for language, p := range sampleParsers {
		if !parsed[language] {
			t.Errorf("found no %s sample", language)
		}
		if p.parse(p.invalid) == nil {
			t.Errorf("the %s parser accepts %q", language, p.invalid)
		}
	}
}

// parseWith returns a parser for the language of a grammar.
func parseWith(grammar *sitter.Language) func(string) error {
	return func(text string) error {
		root, err := sitter.ParseCtx(context.Background(), []byte(text), grammar)
		if err == nil && root.HasError() {
			return errors.New(root.String())
		}
		return err
	}
}

func parseShell(text string) error {
	_, err := shell.NewParser().Parse(strings.NewReader(text), "")
	return err
}
