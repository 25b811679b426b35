package project

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/driver"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// pages returns the Markdown pages by file name.
func pages(t *testing.T) map[string]string {
	t.Helper()
	names, err := filepath.Glob("docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, name := range append(names, "README.md", "CHANGELOG.md", "CONTRIBUTING.md", "test/proof/README.md") {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		texts[name] = string(data)
	}
	return texts
}

var link = regexp.MustCompile(`\]\(([^)#]+)(#[^)]*)?\)`)

func TestLinksLeadSomewhere(t *testing.T) {
	for name, text := range pages(t) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			if _, err := os.Stat(filepath.Join(filepath.Dir(name), m[1])); err != nil {
				t.Errorf("%s: dead link %s", name, m[1])
			}
		}
	}
}

// TestContentsListEveryPage checks the page whose lists are the navigation of the site.
func TestContentsListEveryPage(t *testing.T) {
	const contents = "test/site/contents.md"
	list, err := os.ReadFile(contents)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(maps.Keys(pages(t))) {
		to, err := filepath.Rel(filepath.Dir(contents), name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(list), "]("+filepath.ToSlash(to)+")") {
			t.Errorf("%s doesn't list %s", contents, name)
		}
	}
}

var codeBlock = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")

// TestDocumentedSamples reads each yaml block as settings, and checks the syntax of
// the other configuration samples.
func TestDocumentedSamples(t *testing.T) {
	cat, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range pages(t) {
		for _, m := range codeBlock.FindAllStringSubmatch(text, -1) {
			var err error
			switch language, sample := m[1], []byte(m[2]); {
			case language == "yml" || strings.HasPrefix(m[2], "library:"):
				_, err = yaml.YAMLToJSON(sample)
			case language == "yaml":
				err = settings.New(cat, analyzers.All()).ReadText(sample, name)
			case language == "json":
				err = json.Unmarshal(sample, new(json.RawMessage))
			}
			if err != nil {
				t.Errorf("%s:\n%s%v", name, m[2], err)
			}
		}
	}
}

// commandHelp appends -h to a command line, so that it is parsed but not run.
// It returns the output and whether the arguments were accepted.
func commandHelp(t *testing.T, args ...string) (string, bool) {
	return runCommand(t, append(args, "-h")...)
}

// runCommand returns the output of a command line, and whether its exit code is 0.
func runCommand(t *testing.T, args ...string) (string, bool) {
	var out strings.Builder
	env := driver.Env{Dir: ".", Stdout: &out, Stderr: &out, Now: time.Now}
	code := driver.Main(t.Context(), env, args)
	return out.String(), code == 0
}

func TestDocumentedCommands(t *testing.T) {
	command := regexp.MustCompile("(?m)(?:^ {4,}(?:- |sh ')?|^\\$ |`|```sh\n)deliverylint ([^ `#|\n][^`#|>\n]*)")
	names := commandNames(t)
	checked := 0
	for name, text := range pages(t) {
		for _, m := range command.FindAllStringSubmatch(text, -1) {
			checked++
			args := strings.Fields(m[1])
			if !strings.ContainsAny(args[0], "-.") && !slices.Contains(names, args[0]) {
				t.Errorf("%s: unknown command %s", name, args[0])
			}
			if args[0] == "explain" && len(args) == 2 || args[0] == "help" {
				isPlaceholder := slices.Contains([]string{"RULE", "CODE", "COMMAND", "NAME"}, args[len(args)-1])
				if out, ok := runCommand(t, args...); !ok && !isPlaceholder {
					t.Errorf("%s: %s", name, out)
				}
			} else if out, ok := commandHelp(t, args...); !ok {
				t.Errorf("%s: deliverylint %s: %s", name, m[1], out)
			}
		}
	}
	if checked == 0 {
		t.Error("no commands found")
	}
}

func TestDocumentedMakeTargets(t *testing.T) {
	makefile, err := os.ReadFile("Makefile")
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile("(?m)(?:^ {4}|`)make ([\\w-]+)([^`#\n]*)")
	variable := regexp.MustCompile(` ([A-Z]+)=`)
	checked := 0
	for name, text := range pages(t) {
		for _, m := range command.FindAllStringSubmatch(text, -1) {
			checked++
			if !strings.Contains(string(makefile), "\n"+m[1]+":") {
				t.Errorf("%s: the Makefile has no target %s", name, m[1])
			}
			for _, v := range variable.FindAllStringSubmatch(m[2], -1) {
				if !strings.Contains(string(makefile), "$("+v[1]+")") {
					t.Errorf("%s: the Makefile does not use %s", name, v[1])
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no commands found")
	}
}

// TestDocumentedFlags checks that each command accepts the flags in its help, and that
// the pages mention no others, except where the changelog names a removed one.
func TestDocumentedFlags(t *testing.T) {
	listed, mentioned := regexp.MustCompile(`(?m)^  (-\w[\w-]*)`), regexp.MustCompile("\\s`(-[A-Za-z][\\w-]*)")
	known := map[string]bool{}
	for _, command := range []string{"lint", "review", "baseline", "declare", "scaffold"} {
		help, _ := commandHelp(t, command)
		for _, m := range listed.FindAllStringSubmatch(help, -1) {
			known[m[1]] = true
			// The extra -h is the value of a flag that takes one.
			if out, _ := commandHelp(t, command, m[1], "-h"); strings.Contains(out, "not defined") {
				t.Errorf("%s: %s", command, out)
			}
		}
	}
	for name, text := range pages(t) {
		for _, m := range mentioned.FindAllStringSubmatch(text, -1) {
			isRemoved := name == "CHANGELOG.md" && m[1] == "-wire"
			if !known[m[1]] && !isRemoved {
				t.Errorf("%s: no command has the flag %s", name, m[1])
			}
		}
	}
}

func TestDocumentedRules(t *testing.T) {
	texts := pages(t)
	for _, r := range analyzers.All() {
		if !strings.Contains(texts["README.md"], "["+r.Name+"](docs/rules/"+r.Name+".md)") {
			t.Errorf("README.md does not list %s", r.Name)
		}
		for category := range r.Tier {
			if !strings.Contains(texts["docs/rules/"+r.Name+".md"], "\n| "+category+" | ") {
				t.Errorf("the table on the page of %s does not list %s", r.Name, category)
			}
		}
	}
}

// TestKindsAreDocumented holds the table of kinds to the catalog's own list.
func TestKindsAreDocumented(t *testing.T) {
	page := pages(t)["docs/reference/adding-a-library.md"]
	for _, kind := range constants(t, "internal/know/catalog/model.go", "Kind") {
		row := regexp.MustCompile(`(?m)^\| ([a-z-]+, )*` + regexp.QuoteMeta(kind) + `(, [a-z-]+)* \|`)
		if !row.MatchString(page) {
			t.Errorf("docs/reference/adding-a-library.md doesn't tell of kind %s", kind)
		}
	}
	for _, class := range constants(t, "internal/know/catalog/model.go", "Class") {
		if !strings.Contains(page, "`"+class+"`") {
			t.Errorf("docs/reference/adding-a-library.md doesn't tell of class %s", class)
		}
	}
}

// constants are the string constants of a type in a file.
func constants(t *testing.T, name, typ string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok {
			return true
		}
		if id, ok := spec.Type.(*ast.Ident); !ok || id.Name != typ {
			return true
		}
		for _, v := range spec.Values {
			if lit, ok := v.(*ast.BasicLit); ok {
				text, err := strconv.Unquote(lit.Value)
				if err != nil {
					t.Fatal(err)
				}
				list = append(list, text)
			}
		}
		return true
	})
	if len(list) == 0 {
		t.Fatalf("%s has no constants of type %s", name, typ)
	}
	return list
}
