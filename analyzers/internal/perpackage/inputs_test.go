package perpackage_test

import (
	"encoding/base64"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/nogo"
)

func loadLibrary(t *testing.T) *load.Result {
	archive, err := os.ReadFile("testdata/library.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return loadModule(t, string(archive))
}

// defaultRules returns the analyzers of the rules that are on by default.
func defaultRules() []*analysis.Analyzer {
	return slices.DeleteFunc(allRules(), func(a *analysis.Analyzer) bool {
		return slices.Contains([]string{"publishunkeyed", "effectunkeyed", "poisonretry"}, a.Name)
	})
}

// places returns the sorted places and categories of diagnostics.
func places(diagnostics []string) (list []string) {
	for _, d := range diagnostics {
		list = append(list, strings.Join(strings.Fields(d)[:2], " "))
	}
	slices.Sort(list)
	return list
}

const (
	fine      = "fines.go:12 missinginbox/no-dedupe"
	loan      = "loans.go:12 missinginbox/no-dedupe"
	refund    = "refunds.go:16 missinginbox/no-dedupe"
	notice    = "notices.go:11 publishoutsidetx/before-write"
	enrolment = "desk.go:16 publishoutsidetx/dual-write"
	comment   = "desk.go:21 deliverylint/directive"
)

// TestNogoReadsOnlyGoFiles checks that a sandbox changes no result, and that the command has each of them.
func TestNogoReadsOnlyGoFiles(t *testing.T) {
	res := loadLibrary(t)
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{})
	if err != nil {
		t.Fatal(err)
	}
	var ofCommand []string
	for _, f := range report.Findings {
		ofCommand = append(ofCommand, fmt.Sprintf("%s:%d %s/%s", filepath.Base(f.Pos.Filename), f.Pos.Line, f.Rule, f.Category))
	}
	if slices.Sort(ofCommand); !slices.Equal(ofCommand, []string{comment, fine, loan, refund}) {
		t.Errorf("the command reports %q", ofCommand)
	}
	if got := places(lint(t, res, asVet, defaultRules()...)); !slices.Equal(got, []string{fine, loan, refund}) {
		t.Errorf("a driver with access to files reports %q", got)
	}

	run := func() [][]string {
		return [][]string{lint(t, res, asNogo, defaultRules()...), lint(t, res, asNogo, nogo.Analyzer), lint(t, res, asVet, nogo.Analyzer)}
	}
	inTree := run()
	for i, want := range [][]string{{fine}, {comment, fine}, {comment, fine}} {
		if got := places(inTree[i]); !slices.Equal(got, want) {
			t.Errorf("run %d reports %q, want %q", i, got, want)
		}
	}
	err = filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) == ".go" {
			return err
		}
		return os.Remove(name)
	})
	if err != nil {
		t.Fatal(err)
	}
	if inSandbox := run(); !slices.EqualFunc(inTree, inSandbox, slices.Equal) {
		t.Errorf("in the tree:\n%q\nwith only the Go files:\n%q", inTree, inSandbox)
	}
}

func TestFlagAddsCategories(t *testing.T) {
	res := loadLibrary(t)
	for also, want := range map[string][]string{
		"": nil, "dual-write": nil, "before-write": {notice}, "dual-write, publishoutsidetx/before-write": {notice}, "all": {notice},
	} {
		a := publishoutsidetx.New(publishoutsidetx.Analyzer.Requires[0])
		if err := a.Flags.Set("also", also); err != nil {
			t.Fatal(err)
		}
		if got := places(lint(t, res, asNogo, a)); !slices.Equal(got, want) {
			t.Errorf("also=%s: got %q, want %q", also, got, want)
		}
		if a.Flags.Set("also", "no-dedupe") == nil {
			t.Error("the flag takes a category of another rule")
		}
	}
}

func TestListedRuleReports(t *testing.T) {
	const parcels = `-- parcels/parcels.go --
package parcels

import (
	"encoding/json"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Consume(ch *amqp.Channel) {
	ch.QueueDeclare("parcels", true, false, false, false, nil)
	deliveries, _ := ch.Consume("parcels", "", false, false, false, false, nil)
	for d := range deliveries {
		var weight int
		if err := json.Unmarshal(d.Body, &weight); err != nil {
			d.Reject(true)
			continue
		}
		d.Ack(false)
	}
}
`
	isOptional := func(d string) bool { return strings.Contains(d, " poisonretry/") }
	if got := lint(t, loadModule(t, parcels), asVet, allRules()...); !slices.ContainsFunc(got, isOptional) {
		t.Errorf("a rule that is off by default is silent although it is listed: %q", got)
	}
}

func TestNogoSettings(t *testing.T) {
	res := loadLibrary(t)
	for text, want := range map[string][]string{
		"rules: {missinginbox: off, deliverylint: off}":                nil,
		"rules:\n  publishoutsidetx/before-write: on\n":                {comment, fine, notice},
		"paths: {exclude: [fines]}":                                    {comment},
		"paths: {disable: {missinginbox: ['**/fines.go']}}":            {comment},
		"functions: {example.org/testdata/desk.Ring: {kind: publish}}": {enrolment, comment, fine},
	} {
		setFlag(t, "settings", text)
		if got := places(lint(t, res, asNogo, nogo.Analyzer)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// setFlag sets a flag of the nogo analyzer for the rest of the test.
func setFlag(t *testing.T, name, value string) {
	t.Helper()
	if err := nogo.Analyzer.Flags.Set(name, value); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nogo.Analyzer.Flags.Set("settings", "") }) // the default cannot fail
}

// runOnFile runs the nogo analyzer on a package example.org/desk that consists of one file.
func runOnFile(t *testing.T, name, source string) (diagnostics []string, err error) {
	t.Helper()
	d := &driver{t: t, fset: token.NewFileSet(), complete: asNogo}
	file, err := parser.ParseFile(d.fset, name, "package desk\n"+source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	p := &load.Package{Files: []*ast.File{file}, Info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Scopes: map[ast.Node]*types.Scope{}, FileVersions: map[*ast.File]string{},
	}}
	if p.Types, err = new(types.Config).Check("example.org/desk", d.fset, p.Files, p.Info); err != nil {
		t.Fatal(err)
	}
	effects, results := nogo.Analyzer.Requires[0], map[*analysis.Analyzer]any{}
	d.run(effects, p, results)
	_, err = nogo.Analyzer.Run(&analysis.Pass{Fset: d.fset, Files: p.Files, Pkg: p.Types, TypesInfo: p.Info, ResultOf: results, Report: d.report})
	return d.diagnostics, err
}

const generated = "bazel-out/k8-fastbuild/bin/desk/desk.go"

func TestNogoFiles(t *testing.T) {
	for _, test := range []struct {
		settings, file string
		isReported     bool
	}{
		{"", "desk/desk.go", true},
		{"", "desk/desk_test.go", false},
		{"", generated, true},
		{"paths: {exclude: [./desk/...]}", generated, false},
		{"paths: {disable: {deliverylint: [desk]}}", generated, false},
		{"paths: {exclude: [bazel-out]}", generated, false},
		{"paths: {exclude: [fines]}", generated, true},
	} {
		setFlag(t, "settings", test.settings)
		got, err := runOnFile(t, test.file, "//deliverylint:ignore missinginbox\nfunc Ring() {}")
		if err != nil || len(got) > 0 != test.isReported {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
	}
}

func TestNogoSettingsErrors(t *testing.T) {
	const unknownRule, misspelled = "rules:\n  missing: off\n", "functions: {example.org/desk.Rong: {kind: publish}}"
	for _, test := range []struct{ settings, file, want string }{
		{unknownRule, "desk/desk.go", "settings:2: no rule missing"},
		{unknownRule, "external/org_example/desk/desk.go", ""},
		{"functions: {desk.Ring: {kind: publish}}", "desk/desk.go", "write example.org/desk.Ring"},
		{misspelled, "desk/desk.go", "there is no example.org/desk.Rong"},
		{misspelled, generated, ""}, // another target may have the rest of the package
		{misspelled, "desk/desk_test.go", ""},
		{"functions: {example.org/other.Rong: {kind: publish}}", "desk/desk.go", ""},
	} {
		setFlag(t, "settings", test.settings)
		_, err := runOnFile(t, test.file, "func Ring() {}")
		if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: got the error %v", test, err)
		}
	}
}

// TestNogoReadsBytes checks that encoded settings are read as the command reads a file.
func TestNogoReadsBytes(t *testing.T) {
	const text = "rules:\n  deliverylint: off\n"
	run := func(data string) ([]string, error) {
		setFlag(t, "settings-base64", base64.StdEncoding.EncodeToString([]byte(data)))
		return runOnFile(t, "desk/desk.go", "//deliverylint:ignore missinginbox\nfunc Ring() {}")
	}
	utf16 := "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"
	for _, data := range []string{text, utf16, "# \f\n" + text, strings.ReplaceAll(text, "\n", "\r")} {
		if got, err := run(data); len(got) > 0 || err != nil {
			t.Errorf("%q: got %q, %v", data, got, err)
		}
	}
	if _, err := run(strings.ReplaceAll(text, "  ", "\t")); err == nil || !strings.HasPrefix(err.Error(), ".deliverylint.yml:2") {
		t.Errorf("indentation by a tab gives the error %v", err)
	}
}
