package compat

import (
	"fmt"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/deliverylint/deliverylint"

// TestDeclarations checks that the public packages still have each declaration
// in the api.list of the last release, with the same type.
func TestDeclarations(t *testing.T) {
	got := loadDeclarations(t, packages.Config{}, module, module+"/analyzers/...", module+"/analysistest", module+"/plugin", module+"/nogo")
	checkDeclared(t, current+"/api.list", got)
}

// TestLibraryDeclarations does the same for the modules of the test library. They are not in go.work,
// since their requirements would raise those with which the other tests build.
func TestLibraryDeclarations(t *testing.T) {
	var got []string
	for _, dir := range []string{"", "/kafkatest", "/natstest", "/rabbitmqtest", "/mysqltest", "/redistest", "/smtptest", "/sqstest"} {
		config := packages.Config{Dir: "../../deliverytest" + dir, Env: append(os.Environ(), "GOWORK=off")}
		got = append(got, loadDeclarations(t, config, ".")...)
	}
	checkDeclared(t, current+"/library.list", got)
}

func loadDeclarations(t *testing.T, config packages.Config, patterns ...string) (lines []string) {
	config.Mode = packages.NeedName | packages.NeedTypes
	pkgs, err := packages.Load(&config, patterns...)
	if err != nil || packages.PrintErrors(pkgs) > 0 {
		t.Fatalf("loading the public packages: %v", err)
	}
	for _, pkg := range pkgs {
		lines = append(lines, declarations(pkg.Types)...)
	}
	return lines
}

// renamedInternals maps the name that an internal type had in the last release to its present name.
// A user's code cannot import such a type, and so cannot depend on its name.
var renamedInternals = strings.NewReplacer("*step.Database", "*op.Database")

// checkDeclared checks that got has each line of the file list.
func checkDeclared(t *testing.T, list string, got []string) {
	want, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(want)) {
		if line = renamedInternals.Replace(strings.TrimSuffix(line, "\n")); !slices.Contains(got, line) {
			t.Errorf("%s: missing or changed: %s", list, line)
		}
	}
}

// declarations returns a line for each exported name, field and method of pkg.
// Types are qualified by package name, because internal packages may move.
func declarations(pkg *types.Package) []string {
	var lines []string
	add := func(prefix string, obj types.Object) {
		if obj.Exported() {
			typ := types.TypeString(withoutNames(obj.Type()), (*types.Package).Name)
			lines = append(lines, fmt.Sprintf("%s.%s %s", prefix, obj.Name(), typ))
		}
	}
	for _, name := range pkg.Scope().Names() {
		obj := pkg.Scope().Lookup(name)
		add(pkg.Name(), obj)
		if _, isType := obj.(*types.TypeName); !isType || !obj.Exported() {
			continue
		}
		if fields, ok := obj.Type().Underlying().(*types.Struct); ok {
			for field := range fields.Fields() {
				add(pkg.Name()+"."+name, field)
			}
		}
		for method := range types.NewMethodSet(types.NewPointer(obj.Type())).Methods() {
			add(pkg.Name()+"."+name, method.Obj())
		}
	}
	return lines
}

// withoutNames removes the names of parameters and results from a function type.
func withoutNames(t types.Type) types.Type {
	sig, ok := t.(*types.Signature)
	if !ok {
		return t
	}
	strip := func(tuple *types.Tuple) *types.Tuple {
		var vars []*types.Var
		for v := range tuple.Variables() {
			vars = append(vars, types.NewParam(v.Pos(), nil, "", v.Type()))
		}
		return types.NewTuple(vars...)
	}
	return types.NewSignatureType(nil, nil, nil, strip(sig.Params()), strip(sig.Results()), sig.Variadic())
}
